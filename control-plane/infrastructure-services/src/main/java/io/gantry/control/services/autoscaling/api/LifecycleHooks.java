package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.autoscaling.core.GroupAutomation;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.DeleteLifecycleHookRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLifecycleHooksRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLifecycleHooksResponse;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;
import software.amazon.awssdk.services.autoscaling.model.PutLifecycleHookRequest;

/**
 * Serves lifecycle hooks. Gantry completes them itself: a launch when the machine runs, a termination when it is
 * drained.
 */
public final class LifecycleHooks {
    private static final int MAX_HOOKS = 50;

    private LifecycleHooks() {}

    public static void declare(ServiceApi service) {
        service.writeVoid(
                        PutLifecycleHookRequest.class,
                        (context, request) -> Groups.update(
                                context, request.autoScalingGroupName(), group -> with(context, group, request)))
                .on(GROUP)
                .withoutEffectBecause("Gantry drains the instance itself, and notifies nobody", "NotificationTargetARN")
                .withoutEffect("RoleARN", "NotificationMetadata", "DefaultResult");
        service.writeVoid(DeleteLifecycleHookRequest.class, LifecycleHooks::delete)
                .on(GROUP);
        service.read(
                DescribeLifecycleHooksRequest.class,
                (context, request) -> DescribeLifecycleHooksResponse.builder()
                        .lifecycleHooks(GROUP.get(context, request).model().automation().hooks().stream()
                                .filter(hook ->
                                        GroupReads.includes(request.lifecycleHookNames(), hook.lifecycleHookName()))
                                .toList())
                        .build());
    }

    /** The group with a new or changed hook. */
    static StoredGroup with(RequestContext context, StoredGroup group, SdkPojo given) {
        Map<String, LifecycleHook> hooks = byName(group);
        String name = RequestMembers.text(given, "LifecycleHookName");
        LifecycleHook defaults = LifecycleHook.builder()
                .autoScalingGroupName(group.name())
                .heartbeatTimeout(3_600)
                .defaultResult("ABANDON")
                .build();
        LifecycleHook hook = ModelCopy.into(hooks.getOrDefault(name, defaults).toBuilder(), given)
                .build();
        INVALID.unless(
                String.valueOf(hook.lifecycleTransition()).matches("autoscaling:EC2_INSTANCE_(LAUNCH|TERMINAT)ING"),
                "LifecycleTransition must be autoscaling:EC2_INSTANCE_LAUNCHING or " + GroupAutomation.TERMINATING);
        INVALID.unless(
                hook.heartbeatTimeout() >= 30 && hook.heartbeatTimeout() <= 7_200,
                "HeartbeatTimeout must be from 30 to 7200.");
        INVALID.unless(hook.defaultResult().matches("CONTINUE|ABANDON"), "DefaultResult must be CONTINUE or ABANDON.");
        hooks.put(name, hook);
        Groups.LIMIT.unless(
                hooks.size() <= MAX_HOOKS, "A group can have at most %d lifecycle hooks.".formatted(MAX_HOOKS));
        return group.withAutomation(group.automation().withHooks(List.copyOf(hooks.values())));
    }

    private static void delete(RequestContext context, DeleteLifecycleHookRequest request) {
        Groups.update(context, request.autoScalingGroupName(), group -> {
            Map<String, LifecycleHook> hooks = byName(group);
            INVALID.unless(
                    hooks.remove(request.lifecycleHookName()) != null,
                    "No Lifecycle Hook found with name " + request.lifecycleHookName());
            return group.withAutomation(group.automation().withHooks(List.copyOf(hooks.values())));
        });
    }

    private static Map<String, LifecycleHook> byName(StoredGroup group) {
        var hooks = new TreeMap<String, LifecycleHook>();
        group.automation().hooks().forEach(hook -> hooks.put(hook.lifecycleHookName(), hook));
        return hooks;
    }
}
