package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.api.common.Placement;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Roles;
import io.gantry.control.services.ecs.api.common.Sizes;
import io.gantry.control.services.ecs.core.state.Footprint;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RuntimePlatform;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * Validates a task definition and fills in the same defaults as ECS, since tools compare the response with what they
 * sent.
 */
public final class TaskDefinitionRules {
    private static final int MAX_CONTAINERS = 10;
    private static final int MAX_BYTES = 65_536;

    private final RegisterTaskDefinitionRequest request;

    /**
     * A definition that may be registered.
     *
     * @param definition complete but for what registering adds
     */
    public record Checked(TaskDefinition definition, Footprint footprint) {}

    private TaskDefinitionRules(RegisterTaskDefinitionRequest request) {
        this.request = request;
    }

    /** Validates a request, with ECS's error messages where they are known. */
    public static Checked check(RegisterTaskDefinitionRequest request) {
        List<ContainerDefinition> containers = request.containerDefinitions().stream()
                .map(PortRules::withProtocols)
                .toList();
        var normalized = request.toBuilder().containerDefinitions(containers).build();
        return new TaskDefinitionRules(withUpperCasePlatform(normalized)).check();
    }

    /** Definitions in use say {@code x86_64} as well as {@code X86_64}. */
    private static RegisterTaskDefinitionRequest withUpperCasePlatform(RegisterTaskDefinitionRequest request) {
        RuntimePlatform platform = request.runtimePlatform();
        if (platform == null) {
            return request;
        }
        var normalized = RuntimePlatform.builder()
                .cpuArchitecture(upperCase(platform.cpuArchitectureAsString()))
                .operatingSystemFamily(upperCase(platform.operatingSystemFamilyAsString()));
        return request.toBuilder().runtimePlatform(normalized.build()).build();
    }

    private static @Nullable String upperCase(@Nullable String text) {
        return text == null ? null : text.toUpperCase(Locale.ROOT);
    }

    private Checked check() {
        family();
        containers();
        Placement.checkOwn(request.placementConstraints());
        ApiErrors.checkModel(request, ApiErrors::client);
        Members.reject(
                request,
                "",
                ApiErrors::client,
                "proxyConfiguration",
                "inferenceAccelerators",
                "trustedExecutionConfiguration");
        supportedValues();
        Roles.check(Roles.given(request.taskRoleArn()), ApiErrors::client);
        Roles.check(Roles.given(request.executionRoleArn()), ApiErrors::client);
        Set<String> volumes = VolumeRules.check(request.volumes());
        List<ContainerDefinition> containers = request.containerDefinitions().stream()
                .map(each -> new ContainerRules(each, request, volumes).check())
                .toList();
        DependencyRules.check(containers, request.networkModeAsString());
        FirelensRules.check(containers);
        TaskDefinition definition = definition(containers);
        Footprint footprint = Footprints.of(definition);
        Footprints.checkSizes(definition, TaskOverride.builder().build(), ApiErrors::client);
        int length = JsonForm.of(definition).length;
        if (length > MAX_BYTES) {
            throw ApiErrors.client("Actual length: '" + length + "'. Max allowed length is '" + MAX_BYTES + "' bytes.");
        }
        return new Checked(definition, footprint);
    }

    private void family() {
        String family = request.family();
        if (family == null || family.isBlank()) {
            throw ApiErrors.client("Family should not be null or empty.");
        }
        if (!Refs.NAME.matcher(family).matches()) {
            throw ApiErrors.client("Family contains invalid characters.");
        }
    }

    private void containers() {
        List<ContainerDefinition> containers = request.containerDefinitions();
        if (containers.isEmpty()) {
            throw ApiErrors.client("Container list cannot be empty.");
        }
        if (containers.size() > MAX_CONTAINERS) {
            throw ApiErrors.client("A task definition cannot have more than " + MAX_CONTAINERS + " containers.");
        }
        var names = new HashSet<String>();
        for (ContainerDefinition container : containers) {
            ContainerRules.name(container);
            if (!names.add(container.name())) {
                throw ApiErrors.client("Container name '" + container.name() + "' is not unique.");
            }
        }
        if (containers.stream().allMatch(each -> Boolean.FALSE.equals(each.essential()))) {
            throw ApiErrors.client("At least one container must be essential.");
        }
    }

    private void supportedValues() {
        only("networkMode", request.networkModeAsString(), Set.of("bridge", "host", "awsvpc", "none"));
        List<String> types = request.requiresCompatibilitiesAsStrings();
        Set<String> served = Set.of("EC2", "FARGATE", "EXTERNAL");
        // A definition for managed instances may also be meant for another launch type.
        if (types.stream().noneMatch(served::contains)) {
            types.forEach(type -> only("requiresCompatibilities", type, served));
        }
        RuntimePlatform platform = request.runtimePlatform();
        if (platform != null) {
            only("runtimePlatform.operatingSystemFamily", platform.operatingSystemFamilyAsString(), Set.of("LINUX"));
            only("runtimePlatform.cpuArchitecture", platform.cpuArchitectureAsString(), Set.of("X86_64", "ARM64"));
        }
    }

    private static void only(String member, @Nullable String value, Set<String> supported) {
        if (value != null && !supported.contains(value)) {
            throw Members.unsupported(member, value, ApiErrors::client);
        }
    }

    private TaskDefinition definition(List<ContainerDefinition> containers) {
        TaskDefinition.Builder builder = TaskDefinition.builder()
                .family(request.family())
                .containerDefinitions(containers)
                .taskRoleArn(Roles.given(request.taskRoleArn()))
                .executionRoleArn(Roles.given(request.executionRoleArn()))
                .networkMode(request.networkMode())
                .volumes(request.volumes().stream().map(VolumeRules::normal).toList())
                .placementConstraints(List.copyOf(request.placementConstraints()))
                .cpu(Sizes.cpu(request.cpu(), ApiErrors::client))
                .memory(Sizes.memory(request.memory(), ApiErrors::client))
                .pidMode(request.pidMode())
                .ipcMode(request.ipcMode())
                .runtimePlatform(request.runtimePlatform())
                .ephemeralStorage(FargateRules.checkStorage(request.ephemeralStorage(), ApiErrors::client))
                .enableFaultInjection(request.enableFaultInjection());
        if (request.hasRequiresCompatibilities()) {
            builder.requiresCompatibilities(request.requiresCompatibilities());
        }
        if (request.requiresCompatibilities().contains(Compatibility.FARGATE)) {
            FargateRules.check(builder.build(), ApiErrors::client);
        }
        TaskDefinition definition =
                builder.compatibilities(compatibilities(builder)).build();
        List<Attribute> attributes = Capabilities.required(definition).stream()
                .map(name -> Attribute.builder().name(name).build())
                .toList();
        return definition.toBuilder().requiresAttributes(attributes).build();
    }

    /** The launch types that the definition would be valid for. */
    private static List<Compatibility> compatibilities(TaskDefinition.Builder builder) {
        return FargateRules.violation(builder.build()) == null
                ? List.of(Compatibility.EXTERNAL, Compatibility.EC2, Compatibility.FARGATE)
                : List.of(Compatibility.EXTERNAL, Compatibility.EC2);
    }
}
