package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.core.Signal;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.resource.CreationPolicy;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.Providers;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/** Wait conditions and their handles. */
public final class WaitTypes {
    private static final int MAX_TIMEOUT_SECONDS = 43_200;
    private static final String DEADLINE = "DeadlineMillis";

    private WaitTypes() {}

    static List<ResourceHandler> all() {
        return List.of(
                ResourceHandler.of(StackState.WAIT_HANDLE_TYPE)
                        .create(context -> context.identifiedBy(
                                "Id", context.providers().handleUrl(context.stack(), context.token())))
                        .build(),
                CreationPolicy.withoutSignals(ResourceHandler.of(StackState.WAIT_CONDITION_TYPE))
                        .properties("Count", "Handle", "Timeout")
                        .normalize(WaitTypes::validated)
                        .create(context -> context.identifiedBy("Id", context.token()))
                        .stable(WaitTypes::isSignalled)
                        .build());
    }

    /** Whether a resource is a wait condition whose handle the template gives to instances. */
    public static boolean isSignalledByUserData(BoundTemplate template, Resource condition) {
        if (!condition.type().equals(StackState.WAIT_CONDITION_TYPE)
                || condition.properties().path("Count").asInt(1) == 0) {
            return false;
        }
        String handle = template.template()
                .json()
                .path("Resources")
                .path(condition.logicalId())
                .at("/Properties/Handle/Ref")
                .asString("");
        return template.resources().values().stream()
                .anyMatch(each -> each.dependencies().contains(handle)
                        && each.type()
                                .matches("AWS::(EC2::(Instance|LaunchTemplate)|AutoScaling::LaunchConfiguration)"));
    }

    private static Properties validated(Properties condition) {
        Integer timeout = condition.integer("Timeout");
        Integer count = condition.integer("Count");
        if ((timeout != null && (timeout < 0 || timeout > MAX_TIMEOUT_SECONDS)) || (count != null && count < 0)) {
            throw new ResourceException("Timeout must be from 0 to 43200 seconds, and Count must not be negative.");
        }
        return condition;
    }

    /** As in AWS, only its creation waits. */
    private static boolean isSignalled(ResourceContext context) {
        Properties condition = context.properties();
        int count = Objects.requireNonNullElse(condition.integer("Count"), 1);
        if (context.isUpdate()) {
            return true;
        }
        ObjectNode data = context.attributes().objectNode();
        if (count > 0 && condition.has("Handle")) {
            Providers.Received received = context.providers().signals(condition.required("Handle"));
            for (Signal signal : received.signals()) {
                if (!signal.success()) {
                    throw new ResourceException("WaitCondition received failed message: '%s' for uniqueId: %s"
                            .formatted(signal.reason(), signal.uniqueId()));
                }
                data.put(signal.uniqueId(), signal.data());
            }
            if (data.size() < count) {
                return await(context, received, count);
            }
        }
        context.setAttribute("Data", data.toString());
        return true;
    }

    private static boolean await(ResourceContext context, Providers.Received received, int count) {
        if (!context.attributes().has(DEADLINE)) {
            int seconds = Objects.requireNonNullElse(context.properties().integer("Timeout"), MAX_TIMEOUT_SECONDS);
            context.setAttribute(DEADLINE, received.nowMillis() + seconds * 1_000L);
        }
        int arrived = received.signals().size();
        if (received.nowMillis() >= context.attributes().path(DEADLINE).asLong()) {
            throw new ResourceException(
                    "WaitCondition timed out. Received %d conditions when expecting %d".formatted(arrived, count));
        }
        return context.until(
                false,
                () -> "Waiting for signals at the URL of its handle: %d of %d have arrived.".formatted(arrived, count));
    }
}
