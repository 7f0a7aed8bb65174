package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.core.AutoScalingState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Declares Auto Scaling groups as a resource. A group's tags are stored in its model. */
public final class Groups {
    public static final ErrorType INVALID = new ErrorType("ValidationError");
    static final ErrorType LIMIT = new ErrorType("LimitExceeded");
    static final TagRules TAGS = new TagRules("autoscaling:CreateOrUpdateTags", INVALID).tooMany(LIMIT);
    static final ApiResource<StoredGroup> GROUP = new ApiResource<>(
                    "autoscaling:autoScalingGroup",
                    "autoScalingGroup:",
                    Groups::find,
                    scope -> AutoScalingState.visibleGroups(scope.state()).map(Groups::withTags),
                    name -> AwsErrors.of(GROUPS.notFound(name)))
            .namedBy("AutoScalingGroupName")
            .resolvedBy(Groups::find, row -> row.model().spec().autoScalingGroupARN())
            .normalizedBy(name -> "*:autoScalingGroupName/" + name)
            .tags(TAGS);

    private Groups() {}

    private static @Nullable Resource<StoredGroup> find(Scope scope, String nameOrArn) {
        StoredGroup group = AutoScalingState.find(scope.state(), nameOrArn);
        return group == null ? null : withTags(group);
    }

    private static Resource<StoredGroup> withTags(StoredGroup group) {
        return Resource.of(group.name(), group).withTags(group.tags());
    }

    /** The row as it is stored, from which a change derives. */
    static Resource<StoredGroup> stored(RequestContext context, String name) {
        return context.resources(GROUPS).get(GROUP.get(context.scope(), name).id());
    }

    /** Changes a group that is not being deleted. */
    static StoredGroup update(RequestContext context, String name, UnaryOperator<StoredGroup> change) {
        Supplier<Resource<StoredGroup>> next = () -> {
            Resource<StoredGroup> row = stored(context, name);
            INVALID.unless(!row.model().deleting(), "AutoScalingGroup " + name + " is pending delete.");
            return row.withModel(change.apply(row.model()));
        };
        return context.resources(GROUPS).put(next).model();
    }
}
