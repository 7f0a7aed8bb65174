package io.gantry.control.services.sqs.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.core.StoreLifecycle;
import io.gantry.control.services.sqs.elasticmq.EngineTask;
import java.util.ArrayList;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gives the queues of an account and region a store with the operator's settings, and runs ElasticMQ until that has
 * their messages.
 */
public record StoreController(EngineSettings settings) implements BlockingStep {
    private static final int ID_LENGTH = 12;

    @Override
    public void reconcile(Scope scope, long nowMillis) {
        State state = scope.state();
        Resource<MessageStore> row = SqsState.store(state);
        if (row == null && settings.queues() != null) {
            return;
        }
        var commands =
                new ArrayList<>(EngineTask.plan(state, settings, scope.node().ids()::deployment));
        if (row != null) {
            MessageStore old = row.model();
            var resized = new MessageStore(
                    old.phase(),
                    old.sinceMillis(),
                    settings.queueMemoryMib(),
                    Math.max(old.storageGib(), settings.queueStorageGib()),
                    old.passwords(),
                    old.migration());
            if (!resized.equals(old)) {
                commands.add(new ResourceCommands.PutResource(row.withModel(resized)));
            }
        } else if (!SqsState.hasQueues(state)) {
            if (!EngineTask.exists(state)) {
                SqsState.RETIRED.list(state, "").forEach(each -> commands.add(SqsState.RETIRED.deletion(each.id())));
            }
        } else if (state.level() >= SqsState.LEVEL) {
            commands.add(StoreLifecycle.creation(state, newStore(scope, nowMillis)));
        }
        commands.stream().map(scope.commands()::submit).toList().forEach(CompletableFuture::join);
    }

    private Resource<MessageStore> newStore(Scope scope, long nowMillis) {
        boolean migrates = EngineTask.exists(scope.state());
        var cipher = new FieldCipher(scope.node(), scope.region());
        Supplier<String> password = () -> cipher.encrypt(ServerRequests.newPassword(), Passwords.BINDING);
        return Resource.of(
                "sqs-"
                        + ServerRequests.randomText(scope.node().random(), ID_LENGTH)
                                .toLowerCase(Locale.ROOT),
                new MessageStore(
                        migrates ? MessageStore.Phase.PREPARING : MessageStore.Phase.SERVING,
                        nowMillis,
                        settings.queueMemoryMib(),
                        settings.queueStorageGib(),
                        settings.queueDatabase() != null ? null : new Passwords(password.get(), password.get()),
                        migrates ? MessageStore.Migration.since(0) : null));
    }
}
