package io.gantry.control.services.autoscaling.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.LaunchConfiguration;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Finds what a machine is launched with. Throws an {@link IllegalArgumentException} if that is gone. */
public final class LaunchData {
    private LaunchData() {}

    public static ResponseLaunchTemplateData of(View view, Machine machine) {
        return of(view, machine.spec().template(), machine.spec().configuration(), machine.id());
    }

    /** That of the template, or else of the launch configuration, or else of the single instance. */
    public static ResponseLaunchTemplateData of(
            View view,
            @Nullable LaunchTemplateSpecification template,
            @Nullable String configuration,
            String instanceId) {
        if (template != null) {
            return LaunchTemplateRows.version(
                            view, template.launchTemplateId(), template.launchTemplateName(), template.version())
                    .launchTemplateData();
        }
        if (configuration == null) {
            return get(view, Ec2State.INSTANCES, instanceId).data();
        }
        LaunchConfiguration found = get(view, AutoScalingState.CONFIGURATIONS, configuration);
        var data = ResponseLaunchTemplateData.builder()
                .imageId(found.imageId())
                .instanceType(found.instanceType())
                .userData(found.userData())
                .securityGroupIds(found.securityGroups());
        return (found.spotPrice() == null ? data : data.instanceMarketOptions(market -> market.marketType("spot")))
                .build();
    }

    private static <M> M get(View view, ResourceType<M> type, String id) {
        Resource<M> row = type.find(view, id);
        if (row == null) {
            throw new IllegalArgumentException(type.notFound(id).message());
        }
        return row.model();
    }
}
