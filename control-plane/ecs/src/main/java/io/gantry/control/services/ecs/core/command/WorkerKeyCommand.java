package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import org.jspecify.annotations.Nullable;

/** The commands about workers' keys. Each is applied in the worker's account and region. */
public sealed interface WorkerKeyCommand extends Command {

    /**
     * Creates a worker's key. The cluster need not exist yet.
     *
     * @param instance of a worker that is registered already; its earlier keys are deleted
     */
    record Create(
            AccessKey key,
            String name,
            String cluster,
            boolean otherAccounts,
            @Nullable WorkerId instance) implements WorkerKeyCommand {}

    /** Registers the container instance of a key, and binds the key to it. */
    record Register(String keyId, InstanceCommand.RegisterWorker registration) implements WorkerKeyCommand {}

    /** Revokes a key and deregisters its container instance, whose tasks count as stopped. */
    record Revoke(String keyId) implements WorkerKeyCommand {}
}
