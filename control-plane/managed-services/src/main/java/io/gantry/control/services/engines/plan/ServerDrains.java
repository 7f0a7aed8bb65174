package io.gantry.control.services.engines.plan;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes and simulates what a drain does to servers. */
public record ServerDrains(List<ServerOwner> owners) {

    private static final String HANDS_OVER = "hands over to its standby.";
    private static final String ARCHIVES = "archives its WAL.";

    /** Whether a member's data is on a draining worker. */
    static boolean isDraining(ServerCopy member) {
        Worker worker = member.worker();
        return worker != null && worker.status() == Worker.Status.DRAINING;
    }

    /** Whether a drain waits for the standby. An engine that does not serve would never get a small one. */
    static boolean awaitsStandby(ServerView view) {
        Server server = view.server();
        return switch (view.spec().recovery()) {
            case STANDBY -> true;
            case SMALL_STANDBY ->
                server.roles().replication() == Roles.Replication.IN_SYNC
                        || (server.status().servedEpoch() > 0 && server.status().fault() == null);
            case WAIT, START_EMPTY -> false;
        };
    }

    /** Whether a drain would stop the primary and move a volume with WAL that may not be archived yet. */
    static boolean wouldMoveWal(ServerView view) {
        return view.spec().version().engine() == Engine.POSTGRES
                && !view.spec().holdsQueues()
                && !view.primary().isShared()
                && !awaitsStandby(view);
    }

    /** Whether such a drain has begun. The primary runs until the server's next provisioning. */
    public static boolean movesWal(ServerView view) {
        return wouldMoveWal(view) && isDraining(view.primary());
    }

    /** Whether the primary must leave its worker, and the standby need not. */
    static boolean mustLeave(ServerView view) {
        return isDraining(view.primary()) && !isDraining(view.standby());
    }

    /** Whether the primary should hand over to its standby, as soon as that is in sync. */
    static boolean wantsHandover(ServerView view) {
        return mustLeave(view)
                && (view.spec().recovery() != ServerSpec.Recovery.SMALL_STANDBY
                        || new MemberSizes(view).isSettled(view.standby()));
    }

    /** The servers of one account and region, by the service of each member. */
    public Map<ServiceKey, ServerView> byService(State state) {
        var servers = new HashMap<ServiceKey, ServerView>();
        views(state)
                .forEach(view -> view.server()
                        .roles()
                        .members()
                        .forEach(number -> servers.put(view.member(number).key(), view)));
        return servers;
    }

    /** What users call a member of a server, such as {@code the standby of database shop}. */
    public static String nameOf(ServerView view, ServiceKey member) {
        String owner = view.spec().owner();
        String name = view.spec().holdsQueues()
                ? "the queues' engine"
                : (view.spec().isCache() ? "cache " : "database ") + owner.substring(owner.lastIndexOf(':') + 1);
        return view.primary().key().equals(member)
                ? name
                : (view.spec().isCache() ? "a replica of " : "the standby of ") + name;
    }

    /** What a running primary waits for, as a sentence without its subject; null for other members. */
    public static @Nullable String handoverStatus(ServerView view, ServiceKey member) {
        Task task = view.primary().task();
        if (!view.primary().key().equals(member) || task == null || !task.wanted()) {
            return null;
        }
        if (!awaitsStandby(view)) {
            return movesWal(view) && EngineServices.isPinned(view.primary()) ? ARCHIVES : null;
        }
        if (isDraining(view.standby())) {
            return "waits for its standby to leave a draining worker.";
        }
        return view.server().roles().replication() == Roles.Replication.IN_SYNC
                ? HANDS_OVER
                : ("waits for a standby that is in sync. "
                                + Objects.toString(
                                        view.standby().obstacle(), Objects.toString(StandbySeeds.obstacle(view), "")))
                        .strip();
    }

    /** Whether a {@link #handoverStatus} may need the operator. */
    public static boolean isBlocked(String status) {
        return !status.equals(HANDS_OVER) && !status.equals(ARCHIVES);
    }

    /** The commands of the controller if every standby that runs is in sync, for a dry run. */
    public List<Command> simulate(State state, LongSupplier deployment) {
        return views(state)
                .filter(view -> view.row() != null
                        && (view.spec().wantsStandby() || !view.spec().isCache()))
                .flatMap(view -> simulate(view, deployment))
                .toList();
    }

    private static Stream<Command> simulate(ServerView view, LongSupplier deployment) {
        Resource<Server> row = Check.present(view.row(), "row");
        Task standby = view.standby().task();
        if (!view.spec().wantsStandby() && view.standby().service() != null) {
            return Stream.concat(
                    Stream.of(new ResourceCommands.PutResource(
                            row.withModel(row.model().with(row.model().roles().withStandby(0))))),
                    ServerCopyPlans.retire(view.standby()).stream());
        }
        if (wantsHandover(view) && standby != null && standby.wanted() && standby.last() == Task.Status.RUNNING) {
            return Stream.of(new ResourceCommands.PutResource(
                    row.withModel(row.model().with(row.model().roles().promoted()))));
        }
        return Provisioning.steps(view, null, deployment).stream()
                .flatMap(step -> step instanceof Step.Commit(ServiceCommand.UpdateService update)
                        ? Stream.of(update)
                        : Stream.empty());
    }

    private Stream<ServerView> views(State state) {
        return owners.stream().flatMap(owner -> owner.specs(state)).map(spec -> new ServerView(state, spec));
    }
}
