package io.gantry.control.services.rds;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.rds.api.RdsOperations;
import io.gantry.control.services.rds.controller.ArchiveController;
import io.gantry.control.services.rds.controller.FinalArchives;
import io.gantry.control.services.rds.core.Archive;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import io.gantry.control.services.rds.core.RdsState;
import io.gantry.control.services.rds.core.WalChunk;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Wires RDS. The engines' controller runs its servers and its lifecycle. */
public record RdsModule(
        NodeContext node,
        TaskCommands commands,
        FinalArchives finalArchives,
        @Nullable String dnsDomain) implements ServiceModule {
    private static final int MAX_WAL_TRANSFERS = 3;

    @Override
    public List<ServiceApi> services() {
        return List.of(RdsOperations.declare(node, commands, dnsDomain));
    }

    @Override
    public List<Controller> controllers() {
        var transfers = new Semaphore(MAX_WAL_TRANSFERS, true);
        return List.of(new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        new DatabaseLifecycle()::isUsed,
                        false,
                        () -> new ArchiveController(commands, transfers, finalArchives))));
    }

    @Override
    public Stream<String> unencrypted(EncryptionWaiver kind, State root, State region) {
        AccountRegion owner = Check.present(region.realm(), "realm").home();
        return RdsState.DATABASES
                .list(region, "")
                .filter(row -> kind == EncryptionWaiver.VOLUMES
                        && row.model().settings().storageEncrypted()
                        && ServerCopy.lacksEncryption(region, row.model().serverId()))
                .map(row -> new Arn(
                                "rds",
                                owner.region(),
                                owner.account(),
                                (row.model().cluster() == null ? "db:" : "cluster:") + RowIds.name(row))
                        .toString());
    }

    @Override
    public Stream<Content> contents(State region) {
        return region.get(ArchiveState.CHUNKS).values().flatMap(WalChunk::contents);
    }

    @Override
    public boolean mayAdoptContent(State region) {
        return region.get(ArchiveState.ARCHIVES).values().anyMatch(Archive::unverified);
    }
}
