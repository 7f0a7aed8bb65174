package io.gantry.control.services.autoscaling.controller;

import io.gantry.common.model.Resources;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.MachineSpec;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.autoscaling.core.UserData;
import io.gantry.control.services.ec2.core.InstanceTypes;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.InstancesDistribution;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateOverrides;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.ec2.model.LaunchTemplate;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/**
 * Derives a group's next machine from its launch template. Invalid input throws {@link
 * IllegalArgumentException}.
 */
public final class MachineSpecs {
    private static final int MAX_UNCOMPRESSED_BYTES = 1 << 20;

    private MachineSpecs() {}

    /** After a failed launch, the next instance type of a mixed instances policy is tried. */
    public static MachineSpec next(View view, StoredGroup group) {
        List<MachineSpec> choices = choices(view, group);
        return choices.get(group.failures() % choices.size());
    }

    /** One for each instance type of the group, in their order. */
    public static List<MachineSpec> choices(View view, StoredGroup group) {
        AutoScalingGroup spec = group.spec();
        var mixed = spec.mixedInstancesPolicy();
        if (mixed == null) {
            return List.of(of(view, group, spec.launchTemplate(), null));
        }
        var base = mixed.launchTemplate().launchTemplateSpecification();
        List<LaunchTemplateOverrides> overrides = mixed.launchTemplate().overrides();
        return overrides.isEmpty()
                ? List.of(of(view, group, base, null))
                : overrides.stream()
                        .map(
                                each ->
                                        of(
                                                view,
                                                group,
                                                Objects.requireNonNullElse(
                                                        each.launchTemplateSpecification(), base),
                                                each.instanceType()))
                        .toList();
    }

    public static LaunchTemplateVersion version(View view, LaunchTemplateSpecification named) {
        Resource<LaunchTemplate> template =
                LaunchTemplateRows.find(view, named.launchTemplateId(), named.launchTemplateName());
        LaunchTemplateVersion version =
                template == null
                        ? null
                        : LaunchTemplateRows.version(view, template, named.version());
        if (version == null) {
            throw new IllegalArgumentException(
                    "The specified launch template or its version does not exist.");
        }
        return version;
    }

    private static MachineSpec of(
            View view,
            StoredGroup group,
            LaunchTemplateSpecification named,
            @Nullable String override) {
        LaunchTemplateVersion version = version(view, named);
        ResponseLaunchTemplateData data = version.launchTemplateData();
        String type = override == null ? data.instanceTypeAsString() : override;
        if (type == null) {
            throw new IllegalArgumentException("The launch template must have an instance type.");
        }
        Resources size = InstanceTypes.ALL.get(type);
        if (size == null) {
            throw new IllegalArgumentException(
                    "The instance type "
                            + type
                            + " is not supported; DescribeInstanceTypes lists those that are.");
        }
        UserData userData = UserData.parse(text(Objects.requireNonNullElse(data.userData(), "")));
        List<Machine> active = group.activeMachines();
        String zone = nextZone(group);
        var mixed = group.spec().mixedInstancesPolicy();
        boolean spot =
                mixed == null
                        ? data.instanceMarketOptions() != null
                                && "spot".equals(data.instanceMarketOptions().marketTypeAsString())
                        : isNextSpot(mixed.instancesDistribution(), active);
        var template =
                LaunchTemplateSpecification.builder()
                        .launchTemplateId(version.launchTemplateId())
                        .launchTemplateName(version.launchTemplateName())
                        .version(version.versionNumber().toString())
                        .build();
        return new MachineSpec(
                template, type, size, zone, spot, userData.cluster(), userData.attributes());
    }

    /**
     * The zone with the fewest machines. A zone that is down has none, so after a failed launch the
     * zones with a machine in service come first.
     */
    private static String nextZone(StoredGroup group) {
        List<Machine> active = group.activeMachines();
        Set<String> working =
                active.stream()
                        .filter(machine -> machine.phase() == Machine.Phase.IN_SERVICE)
                        .map(machine -> machine.spec().zone())
                        .collect(Collectors.toSet());
        return Collections.min(
                group.spec().availabilityZones(),
                Comparator.comparing(
                                (String zone) -> group.failures() > 0 && !working.contains(zone))
                        .thenComparingLong(
                                zone ->
                                        active.stream()
                                                .filter(
                                                        machine ->
                                                                machine.spec().zone().equals(zone))
                                                .count()));
    }

    private static boolean isNextSpot(InstancesDistribution distribution, List<Machine> active) {
        int base = distribution.onDemandBaseCapacity();
        int aboveBase = Math.max(0, active.size() + 1 - base);
        int onDemand =
                base
                        + Math.ceilDiv(
                                aboveBase * distribution.onDemandPercentageAboveBaseCapacity(),
                                100);
        return active.stream().filter(machine -> !machine.spec().spot()).count() >= onDemand;
    }

    private static String text(String base64) {
        byte[] bytes = Base64.getMimeDecoder().decode(base64);
        if (bytes.length > 1 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b) {
            try (var gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
                bytes = gzip.readNBytes(MAX_UNCOMPRESSED_BYTES + 1);
            } catch (IOException damaged) {
                throw new IllegalArgumentException("The user data is not valid gzip.", damaged);
            }
            if (bytes.length > MAX_UNCOMPRESSED_BYTES) {
                throw new IllegalArgumentException(
                        "The user data exceeds 1 MiB when it is decompressed.");
            }
        }
        boolean utf16 = bytes.length > 1 && (bytes[0] ^ bytes[1]) == 1 && (bytes[0] | 1) == -1;
        return new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    }
}
