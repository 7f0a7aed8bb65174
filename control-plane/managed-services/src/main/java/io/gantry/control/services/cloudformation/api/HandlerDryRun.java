package io.gantry.control.services.cloudformation.api;

import io.gantry.common.wire.Shape;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.services.cloudformation.resource.Providers;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the requests that a resource's creation or update would make, and makes none. Each gets a response of
 * placeholders, so a step may take another course than in a deployment, or end early.
 */
final class HandlerDryRun implements Providers {
    /** Starts each text that stands for a value which only the deployment will know. */
    static final String PLACEHOLDER = "gantry-placeholder";

    private static final int MAX_CALLS = 100;
    private static final int MAX_DEPTH = 2;
    private static final Map<Class<?>, SdkPojo> RESPONSES = new ConcurrentHashMap<>();

    private final Predicate<String> hasWebhook;
    private final Predicate<String> unused;

    HandlerDryRun(Predicate<String> hasWebhook, Predicate<String> unused) {
        this.hasWebhook = hasWebhook;
        this.unused = unused;
    }

    /** A change without previous properties is a creation, and needs no id or attributes. */
    List<SdkPojo> requests(
            ResourceHandler handler,
            ResourceContext.Stack stack,
            ResourceContext.Change change,
            String id,
            ObjectNode attributes) {
        var requests = new ArrayList<SdkPojo>();
        ResourceContext.Operations operations = (request, _) -> {
            if (requests.size() == MAX_CALLS) {
                throw new ResourceException("The step does not end on placeholders.");
            }
            requests.add(request);
            return RESPONSES.computeIfAbsent(request.getClass(), HandlerDryRun::response);
        };
        var context = new ResourceContext(operations, this, stack, change, id, attributes);
        if (!context.isUpdate()) {
            attempt(() -> handler.create(context));
        }
        attempt(() -> handler.configure(context));
        return requests;
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException _) {
            // The step could not use a placeholder. Its requests so far count.
        }
    }

    private static SdkPojo response(Class<?> request) {
        return filled(
                Shape.Structure.of(SdkModels.response(request, Map.of()).getClass())
                        .newBuilder(),
                0);
    }

    private static SdkPojo filled(SdkPojo builder, int depth) {
        builder.sdkFields().stream()
                .filter(field -> !field.memberName().matches("(?i).*(token|marker)"))
                .forEach(field -> field.set(builder, placeholder(field, depth)));
        return (SdkPojo) ((Buildable) builder).build();
    }

    private static @Nullable Object placeholder(SdkField<?> field, int depth) {
        Class<?> type = field.marshallingType().getTargetClass();
        if (type == List.class) {
            Object item = placeholder(field.getRequiredTrait(ListTrait.class).memberFieldInfo(), depth);
            return item == null ? null : List.of(item);
        }
        if (type == SdkPojo.class) {
            return depth < MAX_DEPTH ? filled(field.constructor().get(), depth + 1) : null;
        }
        return Map.<Class<?>, Object>of(String.class, PLACEHOLDER, Integer.class, 0, Boolean.class, false)
                .get(type);
    }

    @Override
    public void validate(String functionArn) {}

    @Override
    public @Nullable String poll(String functionArn, ObjectNode request, Duration timeout) {
        return null;
    }

    @Override
    public boolean hasWebhook(String function) {
        return hasWebhook.test(function);
    }

    @Override
    public boolean isUnused(String logicalId) {
        return unused.test(logicalId);
    }
}
