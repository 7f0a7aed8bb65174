package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.INVALID;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.iam.core.Entity;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import org.jspecify.annotations.Nullable;

/** Creates the errors of IAM. */
final class IamErrors {
    private IamErrors() {}

    static RuntimeException validation(String message) {
        return AwsErrors.of("ValidationError", message);
    }

    static RuntimeException noSuchEntity(String message) {
        return AwsErrors.of(IamState.NO_SUCH_ENTITY, message);
    }

    static RuntimeException deleteConflict(String message) {
        return AwsErrors.of(IamState.DELETE_CONFLICT, message);
    }

    static void requireQuota(String quota, long used, int max) {
        if (used > max) {
            throw AwsErrors.of(IamState.LIMIT_EXCEEDED, "Cannot exceed quota for %s: %d".formatted(quota, max));
        }
    }

    /** Rejects a change of a service-linked role. */
    static void requireModifiable(Entity entity) {
        if (entity instanceof IamRole role && role.serviceLinked()) {
            throw AwsErrors.of(
                    "UnmodifiableEntity",
                    "Cannot perform the operation on the protected role '%s' - this role is only modifiable by its service"
                            .formatted(role.name()));
        }
    }

    static void requireSameName(Entity entity, @Nullable String newName) {
        if (newName != null && !newName.equals(entity.name())) {
            throw INVALID.apply("Gantry cannot rename a %s. Create a new one instead.".formatted(entity.type()));
        }
    }
}
