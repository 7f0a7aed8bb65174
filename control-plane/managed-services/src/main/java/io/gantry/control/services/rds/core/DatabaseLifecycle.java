package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans what follows on the progress of databases' servers: backups, pending changes, more storage, rotated passwords
 * and deletions.
 */
public final class DatabaseLifecycle implements ServerOwner {
    private static final long FINAL_RETRY_MILLIS = 60_000;

    @Override
    public boolean isUsed(State state) {
        return state.get(RdsState.DATABASES.table()).size()
                        + state.get(RdsState.SNAPSHOTS.table()).size()
                        + state.get(ArchiveState.ARCHIVES).size()
                > 0;
    }

    @Override
    public Stream<ServerSpec> specs(State state) {
        return RdsState.DATABASES
                .list(state, "")
                .filter(row -> row.model().data() != null)
                .map(row -> DatabaseServers.of(state, row).spec());
    }

    @Override
    public List<Command> reconcile(State state, long nowMillis) {
        var automated = new TreeMap<>(RdsState.SNAPSHOTS
                .list(state, "")
                .filter(row -> row.model().type().equals(DbSnapshot.AUTOMATED))
                .collect(Collectors.groupingBy(row -> row.model().source().resourceId())));
        var commands = new ArrayList<>(ArchiveRetention.commands(state, nowMillis));
        RdsState.DATABASES
                .list(state, "")
                .forEach(row -> commands.addAll(next(
                        state,
                        row,
                        Objects.requireNonNullElse(automated.remove(row.model().resourceId()), List.of()),
                        nowMillis)));
        automated.values().stream()
                .flatMap(List::stream)
                .filter(row ->
                        Backups.isExpired(row, row.model().source().settings().backupRetentionPeriod(), nowMillis))
                .forEach(row -> commands.add(Backups.SNAPSHOTS.deletion(state, row)));
        return commands;
    }

    private static List<Command> next(
            State state, Resource<Database> row, List<Resource<DbSnapshot>> automated, long nowMillis) {
        ServerView server = DatabaseServers.of(state, row);
        Database.Data data = row.model().data();
        Database.Deletion deletion = row.model().deletion();
        Database changed = deletion == null ? automaticChange(server, row.model(), nowMillis) : null;
        if (changed != null) {
            return List.of(new PutResource(row.withModel(changed)));
        }
        if (data == null) {
            return deletion != null && (server.isApplied() || server.row() == null)
                    ? List.of(RowIds.removal(RdsState.DATABASES, row))
                    : List.of();
        }
        var commands = new ArrayList<Command>();
        if (deletion == null) {
            commands.addAll(Backups.daily(server, row, automated, nowMillis));
            var referring = RdsState.referring(state, row);
            if (!referring.equals(row)) {
                commands.add(new PutResource(referring));
            }
            var secret = data.secret() == null ? null : SecretsState.SECRETS.find(state, data.secret());
            String pending = secret == null ? null : secret.model().stages().get(StoredSecret.PENDING);
            if (secret != null && pending != null && server.isApplied()) {
                commands.add(new PutResource(secret.withModel(
                        secret.model().staged(StoredSecret.CURRENT, pending).staged(StoredSecret.PENDING, null))));
            }
            return commands;
        }
        if (deletion.finalSnapshot() != null && row.model().intent().goal() == Intent.Goal.STOPPED) {
            return server.isApplied()
                    ? finalSnapshot(
                            server,
                            row,
                            Check.present(RdsState.SNAPSHOTS.find(state, deletion.finalSnapshot()), deletion),
                            nowMillis)
                    : List.of();
        }
        if (!deletion.keepsBackups() && !automated.isEmpty()) {
            return automated.stream()
                    .map(each -> Backups.SNAPSHOTS.deletion(state, each))
                    .toList();
        }
        if (server.row() != null) {
            return List.of();
        }
        commands.add(RowIds.removal(RdsState.DATABASES, row));
        commands.addAll(secretDeletion(state, data.secret()));
        return List.of(Command.Atomic.of(commands));
    }

    private static @Nullable Database automaticChange(ServerView server, Database database, long nowMillis) {
        if (database.pending() != null && PendingChanges.isInWindow(database, nowMillis)) {
            return database.modified(database.wantedSettings(), null);
        }
        if (database.cluster() == null
                && Standbys.awaitsRestart(server)
                && server.status().equals(ServerView.AVAILABLE)
                && PendingChanges.isInWindow(database, nowMillis)) {
            return database.with(database.intent().restarted("maintenance"));
        }
        int gib = StorageGrowth.nextGib(server, database);
        return gib == database.settings().allocatedStorage()
                ? null
                : database.modified(
                        database.settings().toBuilder().allocatedStorage(gib).build(), database.pending());
    }

    public static List<Command> secretDeletion(View view, @Nullable String name) {
        return name == null || SecretsState.SECRETS.find(view, name) == null
                ? List.of()
                : List.of(
                        EncryptedValues.deletion(SecretsState.SECRETS.reference(name)),
                        SecretsState.SECRETS.deletion(name));
    }

    /** The data is deleted only once the snapshot is complete. */
    private static List<Command> finalSnapshot(
            ServerView server, Resource<Database> row, Resource<DbSnapshot> snapshot, long nowMillis) {
        DbSnapshot old = snapshot.model();
        Database database = row.model();
        var stored = EbsState.SNAPSHOTS.find(server.state(), old.ebsId());
        if (stored == null) {
            return server.primary().isLost(nowMillis) ? List.of() : List.of(Backups.SNAPSHOTS.start(server, snapshot));
        }
        if (stored.model().completed()) {
            return List.of(new PutResource(
                    row.withModel(database.with(database.intent().deleted(false)))));
        }
        if (stored.model().pending() || nowMillis < stored.createdAtMillis() + FINAL_RETRY_MILLIS) {
            return List.of();
        }
        return List.of(Command.Atomic.of(List.of(
                new Snapshots.Delete(old.ebsId()),
                new PutResource(snapshot.withModel(new DbSnapshot(
                        old.type(),
                        old.sourceName(),
                        old.source(),
                        Backups.ebsId(database, snapshot.id(), nowMillis)))))));
    }
}
