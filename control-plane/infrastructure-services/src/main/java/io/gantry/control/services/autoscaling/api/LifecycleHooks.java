package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.GROUP;
import static io.gantry.control.services.autoscaling.api.Groups.INVALID;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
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
        restricted(
                        service.writeVoid(
                                PutLifecycleHookRequest.class,
                                (context, request) -> Groups.update(
                                        context,
                                        request.autoScalingGroupName(),
                                        group -> with(context, group, request))),
                        "")
                .on(GROUP)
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

    /** Rejects hooks that would wait for someone. The prefix is the path to their members. */
    static Operation<?> restricted(Operation<?> operation, String prefix) {
        return operation
                .rejectsIf(
                        prefix + "LifecycleTransition",
                        "termination",
                        "autoscaling:LaunchHooks",
                        (_, request) -> RequestMembers.texts(request, prefix + "LifecycleTransition")
                                        .contains("autoscaling:EC2_INSTANCE_LAUNCHING")
                                ? "Gantry does not hold a new machine back for a launch hook."
                                : null)
                .rejectsIf(
                        prefix + "NotificationTargetARN",
                        "none",
                        "autoscaling:NotificationTargetARN",
                        (_, request) -> RequestMembers.isSet(request, prefix + "NotificationTargetARN")
                                ? "Gantry drains a machine itself, and sends nothing to a hook's NotificationTargetARN."
                                : null);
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
