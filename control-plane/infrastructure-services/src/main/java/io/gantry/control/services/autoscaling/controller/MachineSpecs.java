package io.gantry.control.services.autoscaling.controller;

import io.gantry.common.model.Resources;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.LaunchData;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.MachineSpec;
import io.gantry.control.services.autoscaling.core.SingleInstances;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.autoscaling.core.UserData;
import io.gantry.control.services.ec2.core.InstanceTypes;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.InstancesDistribution;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateOverrides;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Derives a group's next machine from its launch data. Invalid input throws {@link IllegalArgumentException}. */
public final class MachineSpecs {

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
                        .map(each -> of(
                                view,
                                group,
                                Objects.requireNonNullElse(each.launchTemplateSpecification(), base),
                                instanceType(each)))
                        .toList();
    }

    private static @Nullable String instanceType(LaunchTemplateOverrides override) {
        return override.instanceRequirements() == null
                ? override.instanceType()
                : typeFor(override.instanceRequirements());
    }

    public static LaunchTemplateVersion version(View view, LaunchTemplateSpecification named) {
        return LaunchTemplateRows.version(view, named.launchTemplateId(), named.launchTemplateName(), named.version());
    }

    private static MachineSpec of(
            View view, StoredGroup group, @Nullable LaunchTemplateSpecification named, @Nullable String override) {
        String configuration = group.spec().launchConfigurationName();
        ResponseLaunchTemplateData data = LaunchData.of(
                view, named, configuration, SingleInstances.owns(group) ? SingleInstances.instanceId(group) : "");
        String type = override == null ? data.instanceTypeAsString() : override;
        if (type == null && data.instanceRequirements() != null) {
            type = typeFor(data.instanceRequirements());
        }
        if (type == null) {
            throw new IllegalArgumentException("The launch template must have an instance type.");
        }
        Resources size = InstanceTypes.get(type).size();
        UserData userData = UserData.parse(UserDataText.decode(data.userData()));
        List<Machine> active = group.activeMachines();
        String zone = nextZone(group);
        var mixed = group.spec().mixedInstancesPolicy();
        boolean spot = mixed == null
                ? data.instanceMarketOptions() != null
                        && "spot".equals(data.instanceMarketOptions().marketTypeAsString())
                : isNextSpot(mixed.instancesDistribution(), active);
        LaunchTemplateVersion version = named == null ? null : version(view, named);
        var template = version == null
                ? null
                : LaunchTemplateSpecification.builder()
                        .launchTemplateId(version.launchTemplateId())
                        .launchTemplateName(version.launchTemplateName())
                        .version(version.versionNumber().toString())
                        .build();
        return new MachineSpec(
                template, configuration, type, size, zone, spot, userData.cluster(), userData.attributes());
    }

    /**
     * The zone with the fewest machines. A zone that is down has none, so after a failed launch the zones with a
     * machine in service come first.
     */
    private static String nextZone(StoredGroup group) {
        List<Machine> active = group.activeMachines();
        Set<String> working = active.stream()
                .filter(machine -> machine.phase() == Machine.Phase.IN_SERVICE)
                .map(machine -> machine.spec().zone())
                .collect(Collectors.toSet());
        return Collections.min(
                group.spec().availabilityZones(),
                Comparator.comparing((String zone) -> group.failures() > 0 && !working.contains(zone))
                        .thenComparingLong(zone -> active.stream()
                                .filter(machine -> machine.spec().zone().equals(zone))
                                .count()));
    }

    private static boolean isNextSpot(InstancesDistribution distribution, List<Machine> active) {
        int base = distribution.onDemandBaseCapacity();
        int aboveBase = Math.max(0, active.size() + 1 - base);
        int onDemand = base + Math.ceilDiv(aboveBase * distribution.onDemandPercentageAboveBaseCapacity(), 100);
        return active.stream().filter(machine -> !machine.spec().spot()).count() >= onDemand;
    }

    /** Of the requirements, only the minimum CPU and memory count. */
    private static String typeFor(SdkPojo requirements) {
        return InstanceTypes.atLeast(minimum(requirements, "VCpuCount"), minimum(requirements, "MemoryMiB"))
                .name();
    }

    private static int minimum(SdkPojo requirements, String member) {
        return (Integer) RequestMembers.values(requirements, member + ".Min").stream()
                .findFirst()
                .orElse(0);
    }
}
