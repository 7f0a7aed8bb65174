package io.gantry.control.services.cloudformation.resource;

import io.gantry.common.model.Arn;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What one step of a {@link ResourceHandler} works with. A step may run again, on any node; its equal calls then take
 * effect once.
 */
public final class ResourceContext {
    /** Runs an operation as the stack's role or caller, and blocks. */
    public interface Operations {
        /** Throws an {@link AwsServiceException} with the code that a client would get. */
        SdkPojo call(SdkPojo request, String token);
    }

    /**
     * The resource's place.
     *
     * @param tags of the stack, which its resources inherit
     * @param previousTags the same when the resource was last configured
     */
    public record Stack(
            String id,
            String name,
            AccountRegion region,
            String logicalId,
            Map<String, String> tags,
            Map<String, String> previousTags) {}

    /**
     * One create, update or delete of a resource; equal for all its steps and their repetitions.
     *
     * @param token unique to it; at most 64 letters, digits and hyphens, so also a client token
     * @param previous null at creation; at deletion the same as {@code properties}
     * @param keepsSnapshot whether a deletion has the policy Snapshot
     */
    public record Change(
            String token,
            String type,
            Properties properties,
            @Nullable Properties previous,
            boolean keepsSnapshot) {
        public Change(String token, String type, Properties properties, @Nullable Properties previous) {
            this(token, type, properties, previous, false);
        }
    }

    /** The attribute that marks all attributes of a custom resource as secret. */
    public static final String NO_ECHO = "gantry:NoEcho";

    private final Operations operations;
    private final Providers providers;
    private final Stack stack;
    private final Change change;
    private final ObjectNode attributes;
    private final Map<Class<?>, Integer> callCounts = new HashMap<>();
    private String id;
    private @Nullable String waitReason;
    private Supplier<String> slowReason = () -> "Waiting for the resource to reach its state.";

    /** Takes properties from {@link ResourceHandler#prepare}, and an empty id before creation. */
    public ResourceContext(
            Operations operations, Providers providers, Stack stack, Change change, String id, ObjectNode attributes) {
        this.operations = operations;
        this.providers = providers;
        this.stack = stack;
        this.change = change;
        this.id = id;
        this.attributes = attributes.deepCopy();
    }

    public Stack stack() {
        return stack;
    }

    /** The resource's type as the template has it. */
    public String type() {
        return change.type();
    }

    public Providers providers() {
        return providers;
    }

    public String token() {
        return change.token();
    }

    public Properties properties() {
        return change.properties();
    }

    /** The properties before an update; empty at creation. */
    public Properties previous() {
        return Objects.requireNonNullElse(change.previous(), Properties.EMPTY);
    }

    public boolean keepsSnapshot() {
        return change.keepsSnapshot();
    }

    public boolean isUpdate() {
        return change.previous() != null;
    }

    /** Whether any of these properties differs from {@link #previous}. */
    public boolean changed(String... names) {
        return properties().differs(previous(), List.of(names));
    }

    /** The properties that changed, with the defaults of removed ones. */
    public Properties changes(Map<String, ?> defaults) {
        return properties().changesSince(previous(), defaults);
    }

    /** Removes the texts that a list property lost, and then adds its new ones. */
    public void updateList(String name, Consumer<String> add, Consumer<String> remove) {
        List<String> before = previous().texts(name);
        List<String> after = properties().texts(name);
        before.stream().filter(text -> !after.contains(text)).forEach(remove);
        after.stream().filter(text -> !before.contains(text)).forEach(add);
    }

    /** In the create step, a name for a resource whose replacement may keep its name. */
    public String generatedName(int maxLength) {
        return ResourceHandler.generatedName(maxLength, stack, token());
    }

    /** The physical id, which Ref returns. */
    public String id() {
        return id;
    }

    /** Sets the physical id. A step other than create rarely does. */
    public void setId(String physicalId) {
        id = physicalId;
    }

    /** The values for Fn::GetAtt, and what the handler keeps for its later steps. */
    public ObjectNode attributes() {
        return attributes;
    }

    /** Empty if it is not set. */
    public String attribute(String name) {
        return attributes.path(name).asString("");
    }

    /** Sets an attribute to text, a number or a list. */
    public void setAttribute(String name, @Nullable Object value) {
        attributes.set(name, JsonMapper.shared().valueToTree(value));
    }

    /** Sets the attribute that repeats the physical id, and returns the id. */
    public String identifiedBy(String attribute, String physicalId) {
        setAttribute(attribute, physicalId);
        return physicalId;
    }

    /** The ARN of a resource in the stack's account and region. */
    public String arn(String service, String resource) {
        return new Arn(service, stack.region().region(), stack.region().account(), resource).toString();
    }

    /** Says in the stack's events why the resource is not stable yet. */
    public void setWaitReason(@Nullable String reason) {
        waitReason = reason;
    }

    public @Nullable String waitReason() {
        return waitReason;
    }

    /** Returns {@code done}. If the wait gets long, the stack's events say the reason, which is computed only then. */
    public boolean until(boolean done, Supplier<String> reason) {
        slowReason = reason;
        return done;
    }

    public String slowReason() {
        return slowReason.get();
    }

    /** Fills a builder from the properties. */
    public <B extends SdkPojo> B request(B builder) {
        return properties().into(builder);
    }

    /** Calls the operation of a request or of its builder. */
    public <R extends SdkPojo> R call(SdkPojo request, Class<R> response) {
        var built = request instanceof Buildable builder ? (SdkPojo) builder.build() : request;
        int count = callCounts.merge(built.getClass(), 1, Integer::sum);
        return response.cast(operations.call(built, token() + '/' + count));
    }

    /** The same without the response. */
    public void call(SdkPojo request) {
        call(request, SdkPojo.class);
    }

    /** The same, and returns false instead of throwing one of these error codes. */
    public boolean callIgnoring(SdkPojo request, String... codes) {
        try {
            call(request);
            return true;
        } catch (AwsServiceException error) {
            if (List.of(codes).contains(error.awsErrorDetails().errorCode())) {
                return false;
            }
            throw error;
        }
    }

    /** If a property has changed, calls {@code put} with it, or {@code delete} if it is gone. */
    public void putOrDelete(String name, SdkPojo put, SdkPojo delete) {
        if (changed(name)) {
            call(properties().has(name) ? properties().only(name).into(put) : delete);
        }
    }

    /**
     * In an update, adds and removes the tags that differ.
     *
     * @param add makes the request from properties that hold the added tags under {@code name}
     * @param remove makes the request from the removed keys
     */
    public void updateTags(String name, Function<Properties, SdkPojo> add, Function<List<String>, SdkPojo> remove) {
        if (!isUpdate()) {
            return;
        }
        Map<String, String> before = previous().map(name);
        Map<String, String> after = properties().map(name);
        List<String> removed =
                before.keySet().stream().filter(key -> !after.containsKey(key)).toList();
        after.entrySet().removeAll(before.entrySet());
        if (!removed.isEmpty()) {
            call(remove.apply(removed));
        }
        if (!after.isEmpty()) {
            call(add.apply(Properties.EMPTY.with(name, after)));
        }
    }
}
