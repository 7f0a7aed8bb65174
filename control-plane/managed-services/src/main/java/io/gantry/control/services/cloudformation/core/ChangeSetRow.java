package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change set. Any deployment removes all of a stack's but the one that it executes.
 *
 * @param stack the stack's key
 * @param failure why it cannot be executed
 * @param onStackFailure as the request gave it
 */
public record ChangeSetRow(
        String stack,
        String id,
        String name,
        long createdAtMillis,
        @Nullable String description,
        Revision revision,
        Content changes,
        @Nullable String failure,
        @Nullable String roleArn,
        @Nullable String onStackFailure,
        @Nullable String clientToken,
        boolean executed) {
    public String key() {
        return stack + '/' + name;
    }

    ChangeSetRow asExecuted() {
        return new ChangeSetRow(
                stack,
                id,
                name,
                createdAtMillis,
                description,
                revision,
                changes,
                failure,
                roleArn,
                onStackFailure,
                clientToken,
                true);
    }

    Stream<Content> contents() {
        return Stream.concat(revision.contents(), Stream.of(changes));
    }
}
