package io.gantry.control.services.backup.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.wire.Identity;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** What the steps of backup and restore jobs share. */
final class Steps {
    private Steps() {}

    /** Stores a row with further commands, all or none, and then runs {@code committed}. */
    static CompletableFuture<Void> commit(Scope scope, Resource<?> row, List<Command> further, Runnable committed) {
        List<Command> all =
                Stream.concat(Stream.of(new PutResource(row)), further.stream()).toList();
        return scope.commands().submit(Command.Atomic.of(all)).thenAccept(result -> {
            if (result.reply() instanceof Reply.Rejected rejected
                    && !rejected.code().equals(ResourceType.VERSION_CONFLICT)) {
                throw AwsErrors.of(rejected);
            }
            if (!(result.reply() instanceof Reply.Rejection)) {
                committed.run();
            }
        });
    }

    /**
     * Runs a step. After an error that a retry would repeat, or any error of an overdue job, {@code fail} gets its
     * message.
     */
    static CompletableFuture<Void> attempt(
            Supplier<CompletableFuture<Void>> step, boolean overdue, Function<String, CompletableFuture<Void>> fail) {
        return completedFuture(step).thenCompose(Supplier::get).exceptionallyCompose(failure -> {
            AwsServiceException error = NodeCalls.error(failure);
            return !overdue && NodeCalls.isRetryable(error)
                    ? CompletableFuture.failedFuture(failure)
                    : fail.apply(error.awsErrorDetails().errorMessage());
        });
    }

    /** The identity of a job; getting it fails the job if AWS Backup cannot assume the role. */
    static Supplier<Identity> role(Scope scope, String roleArn, String vaultArn, @Nullable String configuredBy) {
        var roles = new ServiceRoles(AwsBackupState.SERVICE_PRINCIPAL);
        // Gantry creates no service-linked roles, and only an account's own jobs act with this one's rights.
        return configuredBy == null && roleArn.endsWith(':' + AutomaticEfsBackups.ROLE)
                ? () -> roles.ofAccount(scope.region())
                : () -> roles.of(scope.node(), scope.region(), roleArn, vaultArn, configuredBy);
    }
}
