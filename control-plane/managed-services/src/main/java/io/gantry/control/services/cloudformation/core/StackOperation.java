package io.gantry.control.services.cloudformation.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a stack's latest operation.
 *
 * @param principal the caller, as {@code LaunchingPrincipals} encodes it
 * @param skipped the logical ids that a deletion retains or a rollback skips
 */
public record StackOperation(
        String id,
        @Nullable String clientToken,
        @Nullable String principal,
        @Nullable String roleArn,
        FailureMode onFailure,
        @Nullable Integer timeoutMinutes,
        boolean retainExceptOnCreate,
        List<String> skipped,
        @Nullable String changeSetId,
        boolean imports) {
    /** What follows a failure. */
    public enum FailureMode {
        ROLLBACK,
        DO_NOTHING,
        DELETE
    }

    StackOperation withFailureMode(FailureMode mode) {
        return new StackOperation(
                id,
                clientToken,
                principal,
                roleArn,
                mode,
                timeoutMinutes,
                retainExceptOnCreate,
                skipped,
                changeSetId,
                imports);
    }

    public StackOperation importing() {
        return new StackOperation(
                id,
                clientToken,
                principal,
                roleArn,
                FailureMode.ROLLBACK,
                timeoutMinutes,
                retainExceptOnCreate,
                skipped,
                changeSetId,
                true);
    }
}
