package io.gantry.control.services.autoscaling.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.LaunchConfiguration;

/** Declares the state of EC2 Auto Scaling. A group's id is its name. */
public final class AutoScalingState {
    public static final ResourceType<StoredGroup> GROUPS = ResourceType.of(
                    "autoscaling.groups",
                    StoredGroup.class,
                    name -> new Rejected("ValidationError", "AutoScalingGroup name not found - " + name))
            .duplicate(name -> new Rejected("AlreadyExists", "AutoScalingGroup by this name already exists - " + name))
            .quota(500, "LimitExceeded")
            .build();

    /** By name. */
    public static final ResourceType<LaunchConfiguration> CONFIGURATIONS = ResourceType.of(
                    "autoscaling.launchConfigurations",
                    LaunchConfiguration.class,
                    name -> new Rejected("ValidationError", "Launch configuration name not found - " + name))
            .duplicate(
                    name -> new Rejected("AlreadyExists", "Launch Configuration by this name already exists - " + name))
            .quota(200, "LimitExceeded")
            .build();

    private static final String NAME_MARKER = ":autoScalingGroupName/";

    private AutoScalingState() {}

    public static void declare(Schema.Builder schema) {
        GROUPS.declare(schema);
        CONFIGURATIONS.declare(schema);
    }

    public static boolean hasGroups(View view) {
        return view.get(GROUPS.table()).size() > 0;
    }

    public static Stream<StoredGroup> groups(View view) {
        return GROUPS.list(view, "").map(Resource::model);
    }

    /** Without the groups of single instances. */
    public static Stream<StoredGroup> visibleGroups(View view) {
        return groups(view).filter(group -> !SingleInstances.owns(group));
    }

    /** The group of a name or ARN; null if it is none of this account and region. */
    public static @Nullable StoredGroup find(View view, String nameOrArn) {
        int marker = nameOrArn.indexOf(NAME_MARKER);
        Resource<StoredGroup> row =
                GROUPS.find(view, marker < 0 ? nameOrArn : nameOrArn.substring(marker + NAME_MARKER.length()));
        return row == null
                        || SingleInstances.owns(row.model())
                        || (marker >= 0
                                && !row.model().spec().autoScalingGroupARN().equals(nameOrArn))
                ? null
                : row.model();
    }

    /** Those of all accounts and regions. */
    public static long countMachines(State root) {
        return root.everywhere()
                .flatMap(AutoScalingState::groups)
                .mapToLong(group -> group.machines().size())
                .sum();
    }
}
