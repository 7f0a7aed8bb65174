package io.gantry.control.contract;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.DefaultValueTrait;

/**
 * A captured call of an SDK client.
 *
 * @param payload the arguments after the request, such as an object's body
 */
record Call(Method method, SdkPojo request, List<Object> payload) {
    String operation() {
        return request.getClass().getSimpleName().replaceFirst("Request$", "").replace("Db", "DB");
    }

    boolean hasClientToken() {
        return request.sdkFields().stream().anyMatch(field -> field.containsTrait(DefaultValueTrait.class))
                || Models.get(request, "Client(Request)?Token|IdempotencyToken") != null;
    }

    Call with(String member, Object value) {
        return new Call(
                method,
                Models.with(request, Objects.requireNonNull(Models.field(request, member), member), value),
                payload);
    }

    Call replace(Instance old, Instance other) {
        return mapTexts(text -> old.replaceIn(text, other));
    }

    Call mapTexts(UnaryOperator<String> change) {
        return new Call(method, (SdkPojo) Models.mapTexts(request, change), payload);
    }

    Object invoke(Object client) {
        try {
            return method.invoke(
                    client, Stream.concat(Stream.of(request), payload.stream()).toArray());
        } catch (ReflectiveOperationException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        }
    }
}
