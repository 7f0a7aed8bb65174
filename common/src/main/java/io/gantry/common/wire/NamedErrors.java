package io.gantry.common.wire;

import io.gantry.common.wire.WireException.Kind;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Makes errors by their names, which clients cannot tell from those of an operation. */
final class NamedErrors {

    private NamedErrors() {}

    /**
     * An error that a service models, or else one that all services have; null if there is none.
     *
     * @param models the packages of the service's model
     */
    static @Nullable RuntimeException of(Collection<String> models, String name, String message) {
        if (!Api.NAME.matcher(name).matches()) {
            return null;
        }
        for (String model : models) {
            RuntimeException modelled = modelled(model + '.' + name, message);
            if (modelled != null) {
                return modelled;
            }
        }
        for (Kind kind : Kind.values()) {
            if (kind.code.equals(name) || kind.queryCode.equals(name)) {
                return new WireException(kind, message);
            }
        }
        return null;
    }

    private static @Nullable RuntimeException modelled(String type, String message) {
        try {
            Class<?> found = Class.forName(type, false, NamedErrors.class.getClassLoader());
            // The parent of all errors of a service is none itself.
            boolean error = AwsServiceException.class.isAssignableFrom(found)
                    && found.getSuperclass() != AwsServiceException.class;
            return error
                    ? ((AwsServiceException.Builder) found.getMethod("builder").invoke(null))
                            .message(message)
                            .build()
                    : null;
        } catch (ClassNotFoundException unknown) {
            return null;
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("not made as errors of the SDK are: " + type, changed);
        }
    }
}
