package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DeregisterWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.RegisterWorker;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates, binds and revokes workers' keys. */
final class WorkerKeyEdits {

    private static final Duration MACHINE_KEY_RETENTION = Duration.ofDays(30);
    private static final Pattern MACHINE_ID = Pattern.compile("i-[0-9a-f]{17}");

    private WorkerKeyEdits() {}

    static void declare(Schema.Builder schema) {
        schema.tables(WorkerKey.TABLE)
                .command("workerkey+", FeatureLevel.V2, WorkerKeyCommand.Create.class, WorkerKeyEdits::create)
                .command("workerkey=", FeatureLevel.V2, WorkerKeyCommand.Register.class, WorkerKeyEdits::register)
                .command("workerkey-", FeatureLevel.V2, WorkerKeyCommand.Revoke.class, WorkerKeyEdits::revoke);
    }

    private static Reply create(Tx tx, WorkerKeyCommand.Create create) {
        if (tx.get(WorkerKey.TABLE, create.key().id()) != null) {
            return invalid("There is an access key %s.".formatted(create.key().id()));
        }
        WorkerId instance = create.instance();
        if (instance != null) {
            Worker worker = registered(tx, instance);
            if (worker == null
                    ? !UnverifiedWorker.isReturning(tx, instance)
                    : !worker.cluster().equals(create.cluster())) {
                return invalid("The container instance %s is not registered with the cluster %s."
                        .formatted(instance, create.cluster()));
            }
            tx.get(WorkerKey.TABLE)
                    .values()
                    .filter(old -> instance.equals(old.instance()))
                    .toList()
                    .forEach(old -> tx.remove(WorkerKey.TABLE, old.id()));
        }
        tx.put(
                WorkerKey.TABLE,
                new WorkerKey(
                        create.key(),
                        create.name(),
                        Check.present(tx.realm(), "realm").home(),
                        create.cluster(),
                        create.otherAccounts(),
                        instance,
                        tx.nowMillis(),
                        0));
        return Reply.DONE;
    }

    private static Reply register(Tx tx, WorkerKeyCommand.Register register) {
        WorkerKey key = tx.get(WorkerKey.TABLE, register.keyId());
        RegisterWorker asked = register.registration();
        if (key == null || key.revoked()) {
            return invalid("The worker's key is no longer valid.");
        }
        if (!key.cluster().equals(asked.cluster())
                || (asked.again() && !asked.worker().equals(key.instance()))) {
            return invalid("The worker's key is for another cluster or container instance.");
        }
        if (!key.otherAccounts()
                && asked.attributes().keySet().stream()
                        .anyMatch(name -> name.startsWith(FargatePool.ACCOUNT_ATTRIBUTE))) {
            return invalid(
                    "The worker's key may not run the tasks of other accounts. Create one with \"gantry workers create-key --other-accounts\".");
        }
        // A worker that has lost its data directory, or the first reply, gets its instance back.
        Worker bound = registered(tx, key.instance());
        // The prefix keeps a token from selecting another's instance; the hash bounds its size.
        String token = tx.has(Feature.WORKER_KEY_TOKENS) && asked.clientToken() != null
                ? register.keyId() + '/' + asked.clientToken().hashCode()
                : null;
        Reply reply = Transaction.of(tx)
                .workers()
                .register(new RegisterWorker(
                        bound == null ? asked.worker() : bound.id(),
                        (asked.again() && !UnverifiedWorker.isReturning(tx, asked.worker())) || bound != null,
                        asked.cluster(),
                        asked.attributes(),
                        asked.tags(),
                        asked.total(),
                        asked.reservedPorts(),
                        token,
                        asked.gpus()));
        if (reply instanceof EcsReply.WorkerRegistered(WorkerId instance)) {
            tx.put(WorkerKey.TABLE, key.boundTo(instance));
        }
        return reply;
    }

    private static Reply revoke(Tx tx, WorkerKeyCommand.Revoke revoke) {
        WorkerKey key = tx.get(WorkerKey.TABLE, revoke.keyId());
        if (key == null) {
            return invalid("There is no worker's key %s.".formatted(revoke.keyId()));
        }
        if (key.revoked()) {
            return Reply.DONE;
        }
        tx.put(WorkerKey.TABLE, key.revokedAt(tx.nowMillis()));
        if (tx.has(Feature.MACHINE_KEY_PRUNING)) {
            pruneMachineKeys(tx);
        }
        Worker worker = registered(tx, key.instance());
        return worker == null
                ? Reply.DONE
                : Transaction.of(tx).workers().deregister(new DeregisterWorker(worker.id(), true));
    }

    /** Each launch of an Auto Scaling group leaves a key, whose machine has been terminated. */
    private static void pruneMachineKeys(Tx tx) {
        long before = tx.nowMillis() - MACHINE_KEY_RETENTION.toMillis();
        tx.get(WorkerKey.TABLE)
                .values()
                .filter(key -> key.revoked()
                        && key.revokedAtMillis() < before
                        && MACHINE_ID.matcher(key.name()).matches())
                .toList()
                .forEach(key -> tx.remove(WorkerKey.TABLE, key.id()));
    }

    private static @Nullable Worker registered(Tx tx, @Nullable WorkerId id) {
        Worker worker = id == null ? null : tx.get(EcsTables.WORKERS, id);
        return worker == null || worker.status() == Worker.Status.INACTIVE ? null : worker;
    }

    private static Reply invalid(String message) {
        return Transaction.refused(Cause.INVALID_PARAMETER, message);
    }
}
