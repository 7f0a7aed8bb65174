package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.INVALID;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.controller.MachineSpecs;
import io.gantry.control.services.autoscaling.controller.UserDataText;
import io.gantry.control.services.autoscaling.core.LaunchData;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.autoscaling.core.UserData;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.InstancesDistribution;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplate;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.autoscaling.model.MixedInstancesPolicy;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Validates the configuration of a group, and fills in its defaults. */
final class GroupRules {
    private static final int MAX_SIZE = 10_000;
    private static final int MAX_OVERRIDES = 40;

    private GroupRules() {}

    /** Applies a request that creates or updates a group. */
    static AutoScalingGroup configure(State state, AutoScalingGroup before, SdkPojo request) {

        AutoScalingGroup given =
                ModelCopy.into(AutoScalingGroup.builder(), request).build();
        long sources = Stream.of(given.launchTemplate(), given.mixedInstancesPolicy(), given.launchConfigurationName())
                .filter(Objects::nonNull)
                .count();
        INVALID.unless(sources <= 1, "Specify either LaunchTemplate, LaunchConfigurationName or MixedInstancesPolicy.");
        INVALID.unless(
                given.desiredCapacityType() == null
                        || given.desiredCapacityType().equals("units"),
                "Gantry supports only the DesiredCapacityType units.");
        AutoScalingGroup.Builder next = ModelCopy.into(before.toBuilder(), request);
        try {
            if (sources == 1) {
                next.launchConfigurationName(given.launchConfigurationName())
                        .launchTemplate(given.launchTemplate() == null ? null : resolved(state, given.launchTemplate()))
                        .mixedInstancesPolicy(
                                given.mixedInstancesPolicy() == null
                                        ? null
                                        : mixed(state, before.mixedInstancesPolicy(), given.mixedInstancesPolicy()));
            }
            if (given.vpcZoneIdentifier() != null && !given.vpcZoneIdentifier().isBlank()) {
                next.availabilityZones(zones(state, given.vpcZoneIdentifier()));
            }
            AutoScalingGroup group = next.build();
            INVALID.unless(
                    group.launchTemplate() != null
                            || group.mixedInstancesPolicy() != null
                            || group.launchConfigurationName() != null,
                    "Valid requests must contain either LaunchTemplate, LaunchConfigurationName or MixedInstancesPolicy.");
            INVALID.unless(
                    !group.availabilityZones().isEmpty(), "At least one Availability Zone or VPC Subnet is required.");
            INVALID.unless(
                    group.availabilityZones().stream().allMatch(zone -> zone.matches("[A-Za-z0-9][A-Za-z0-9_.-]*")),
                    "An Availability Zone is invalid.");
            INVALID.unless(
                    group.minSize() >= 0 && group.minSize() <= group.maxSize() && group.maxSize() <= MAX_SIZE,
                    "The sizes must satisfy 0 <= MinSize <= MaxSize <= " + MAX_SIZE + '.');
            int desired = given.desiredCapacity() != null
                    ? given.desiredCapacity()
                    : Math.clamp(before.desiredCapacity(), group.minSize(), group.maxSize());
            validateDesired(group, desired);
            if (sources == 1) {
                boolean changed = !launchSources(group).equals(launchSources(before));
                MachineSpecs.choices(state, StoredGroup.created(group)).stream()
                        .filter(_ -> changed)
                        .map(spec -> LaunchData.of(state, spec.template(), spec.configuration(), ""))
                        .distinct()
                        .forEach(data -> UserData.validate(UserDataText.decode(data.userData())));
            }
            return next.desiredCapacity(desired).build();
        } catch (IllegalArgumentException rejected) {
            throw INVALID.apply(String.valueOf(rejected.getMessage()));
        }
    }

    static void validateDesired(AutoScalingGroup group, int desired) {
        INVALID.unless(
                desired >= group.minSize() && desired <= group.maxSize(),
                "Desired capacity:%d must be between the specified min size:%d and max size:%d"
                        .formatted(desired, group.minSize(), group.maxSize()));
    }

    private static List<String> zones(State state, String subnetIds) {
        View view = DefaultVpc.include(state);
        return Stream.of(subnetIds.split(",", -1))
                .map(String::strip)
                .map(id -> {
                    Resource<Subnet> subnet = Ec2State.SUBNETS.find(view, id);
                    if (subnet == null) {
                        throw INVALID.apply("The subnet ID '" + id + "' does not exist");
                    }
                    return subnet.model().availabilityZone();
                })
                .distinct()
                .sorted()
                .toList();
    }

    private static LaunchTemplateSpecification resolved(State state, LaunchTemplateSpecification given) {
        LaunchTemplateVersion version = MachineSpecs.version(state, given);
        return given.toBuilder()
                .launchTemplateId(version.launchTemplateId())
                .launchTemplateName(version.launchTemplateName())
                .version(Objects.requireNonNullElse(given.version(), "$Default"))
                .build();
    }

    private static MixedInstancesPolicy mixed(
            State state, @Nullable MixedInstancesPolicy before, MixedInstancesPolicy given) {
        var distribution = before != null
                ? before.instancesDistribution().toBuilder()
                : InstancesDistribution.builder()
                        .onDemandAllocationStrategy("prioritized")
                        .onDemandBaseCapacity(0)
                        .onDemandPercentageAboveBaseCapacity(100)
                        .spotAllocationStrategy("lowest-price");
        if (given.instancesDistribution() != null) {
            ModelCopy.into(distribution, given.instancesDistribution());
        }
        InstancesDistribution shares = distribution.build();
        INVALID.unless(
                shares.onDemandBaseCapacity() >= 0
                        && shares.onDemandBaseCapacity() <= MAX_SIZE
                        && shares.onDemandPercentageAboveBaseCapacity() >= 0
                        && shares.onDemandPercentageAboveBaseCapacity() <= 100,
                "OnDemandBaseCapacity or OnDemandPercentageAboveBaseCapacity is out of range.");
        LaunchTemplate.Builder merged = before == null ? LaunchTemplate.builder() : before.launchTemplate().toBuilder();
        LaunchTemplate template =
                (given.launchTemplate() == null ? merged : ModelCopy.into(merged, given.launchTemplate())).build();
        INVALID.unless(
                template.launchTemplateSpecification() != null,
                "A mixed instances policy needs a LaunchTemplateSpecification.");
        INVALID.unless(
                template.overrides().size() <= MAX_OVERRIDES,
                "A mixed instances policy has at most " + MAX_OVERRIDES + " overrides.");
        for (var override : template.overrides()) {
            String weight = Objects.requireNonNullElse(override.weightedCapacity(), "1");
            INVALID.unless(weight.matches("[1-9][0-9]{0,2}"), "WeightedCapacity must be from 1 to 999.");
            INVALID.unless(
                    weight.equals("1") || override.instanceType() != null,
                    "An override with a WeightedCapacity needs an InstanceType.");
        }
        return MixedInstancesPolicy.builder()
                .instancesDistribution(shares)
                .launchTemplate(template.toBuilder()
                        .launchTemplateSpecification(resolved(state, template.launchTemplateSpecification()))
                        .build())
                .build();
    }

    private static List<@Nullable Object> launchSources(AutoScalingGroup group) {
        return Arrays.asList(group.launchConfigurationName(), group.launchTemplate(), group.mixedInstancesPolicy());
    }
}
