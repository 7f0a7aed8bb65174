package io.gantry.control.services.sqs.core;

import static io.gantry.control.services.sqs.core.SqsState.STORES;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcConfig;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.sqs.core.MessageStore.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the server of a message store, and removes a store that is unused or lost. */
public final class StoreLifecycle implements ServerOwner {
    public static final String USER = "queues";
    public static final int PORT = 5432;

    private static final long MAX_UNUSED_MILLIS = 30_000;
    private static final int CPU_UNITS = 256;
    private static final String CIDR = "172.31.255.0/24";

    /** A subnet whose zone has no workers is served by all of them. */
    private static final String ZONE = "gantry.any";

    /** Receives pass the dead rows at the front of a queue until a vacuum has removed them. */
    private static final Map<String, String> PARAMETERS = Map.of(
            "autovacuum_naptime",
            "5s",
            "max_connections",
            "200",
            "deadlock_timeout",
            "200ms",
            "log_checkpoints",
            "off");

    /** Stores a new row, with a hidden VPC for a server of Gantry's. */
    public static Command creation(State state, Resource<MessageStore> row) {
        List<PutResource> network = network(state, row).stream()
                .map(each -> new PutResource(each.withTags(Managed.TAGS)))
                .toList();
        return withNetwork(state, network, new PutResource(row));
    }

    private static Command withNetwork(State state, List<? extends Command> writes, Command ofRow) {
        return writes.isEmpty()
                ? ofRow
                : Command.Atomic.of(List.of(
                        new Ec2Change(
                                Ec2Change.revisionOf(state),
                                Command.Atomic.of(writes).steps(),
                                List.of()),
                        ofRow));
    }

    private static List<Resource<?>> network(State state, Resource<MessageStore> row) {
        if (row.model().passwords() == null) {
            return List.of();
        }
        var vpc =
                Resource.of(vpcId(row), new VpcConfig(List.of(CIDR), false, "default", true, false, false, List.of()));
        var rows = new ArrayList<>(VpcRows.vpc(vpc, List.of()));
        rows.add(VpcRows.subnet(
                Check.present(state.realm(), "realm").home(), subnetId(row), vpc.id(), CIDR, ZONE, false));
        return rows;
    }

    private static String vpcId(Resource<MessageStore> row) {
        return Ec2Ids.derive("vpc", row.id());
    }

    private static String subnetId(Resource<MessageStore> row) {
        return Ec2Ids.derive("subnet", row.id());
    }

    /** The member that calls go to. Null while its role is unverified, because it may then hold each call for good. */
    public static @Nullable ServerCopy serving(State state, String storeId) {
        Resource<Server> server = EngineState.SERVERS.find(state, storeId);
        return server == null || server.model().roles().replication() == Roles.Replication.UNVERIFIED
                ? null
                : primary(state, storeId);
    }

    /** Null until the server has data that stays. */
    public static @Nullable ServerCopy primary(State state, String storeId) {
        Resource<Server> server = EngineState.SERVERS.find(state, storeId);
        return server == null || !server.model().initialized()
                ? null
                : new ServerCopy(state, storeId, server.model().roles().primary());
    }

    /** What its server waits for, if anything. */
    public static @Nullable String obstacle(State state, String storeId) {
        Resource<Server> server = EngineState.SERVERS.find(state, storeId);
        return server == null ? null : server.model().status().message();
    }

    /** Why the messages have no second copy although they could, or null. An import reports for itself. */
    public static @Nullable String whyUnreplicated(State state, Resource<MessageStore> row) {
        Resource<Server> server = EngineState.SERVERS.find(state, row.id());
        String obstacle = Objects.requireNonNullElse(obstacle(state, row.id()), "");
        return server == null
                        || row.model().migration() != null
                        || server.model().roles().replication() == Roles.Replication.IN_SYNC
                        || !ServerCopy.primaryOf(state, row.id()).hasSecondWorker()
                ? null
                : ("it waits for its standby. " + obstacle).strip();
    }

    private static ServerSpec spec(State state, Resource<MessageStore> row, Passwords passwords) {
        MessageStore store = row.model();
        var intent = new Intent(Intent.Goal.RUNNING, Intent.CREATE.activity(), 0, store.failovers());
        return new ServerSpec(
                row.id(),
                STORES.reference(row.id()),
                Engine.Version.parse("postgres:17"),
                store.phase() == Phase.DELETED ? intent.deleted(false) : intent,
                new Resources(CPU_UNITS, store.memoryMib()),
                new ServerSpec.Storage(store.storageGib(), true, null),
                new ServerSpec.Network(vpcId(row), List.of(subnetId(row)), List.of(), PORT, false, List.of()),
                new ServerSpec.Access(USER, USER, passwords, false),
                new TreeMap<>(PARAMETERS),
                ServerCopy.primaryOf(state, row.id()).hasSecondWorker()
                        ? ServerSpec.Recovery.STANDBY
                        : ServerSpec.Recovery.WAIT,
                null,
                List.of(),
                QueueEncryption.isOptional(state) ? VolumeEncryption.OPTIONAL : Map.of());
    }

    @Override
    public boolean isUsed(State state) {
        return state.get(STORES.table()).size() > 0;
    }

    @Override
    public Stream<ServerSpec> specs(State state) {
        return STORES.list(state, "")
                .flatMap(row ->
                        Stream.ofNullable(row.model().passwords()).map(passwords -> spec(state, row, passwords)));
    }

    @Override
    public List<Command> reconcile(State state, long nowMillis) {
        return STORES.list(state, "")
                .flatMap(row -> Stream.ofNullable(next(state, row, nowMillis)))
                .toList();
    }

    private static @Nullable Command next(State state, Resource<MessageStore> row, long nowMillis) {
        MessageStore store = row.model();
        if (store.phase() == Phase.DELETED) {
            return removal(state, row);
        }
        Phase next = nextPhase(state, row, nowMillis);
        return next == store.phase() ? null : new PutResource(row.withModel(store.in(next, nowMillis)));
    }

    private static Phase nextPhase(State state, Resource<MessageStore> row, long nowMillis) {
        MessageStore store = row.model();
        // The operator's server outlives the row, so the messages of deleted queues must go first.
        boolean used = SqsState.hasQueues(state)
                || UnknownQueues.mayBeIn(state, row)
                || (store.passwords() == null
                        && state.get(SqsState.RETIRED.table()).size() > 0);
        if (isLost(state, row)) {
            return Phase.DELETED;
        }
        return switch (store.phase()) {
            case PREPARING -> used ? Phase.PREPARING : Phase.DELETED;
            case SERVING -> used ? Phase.SERVING : Phase.UNUSED;
            case UNUSED ->
                used
                        ? Phase.SERVING
                        : nowMillis - store.sinceMillis() < MAX_UNUSED_MILLIS ? Phase.UNUSED : Phase.DELETED;
            case DELETED -> Phase.DELETED;
        };
    }

    /**
     * Whether the worker of each member that has had data was given up. After a restore, there may be members that are
     * not yet known.
     */
    private static boolean isLost(State state, Resource<MessageStore> row) {
        Resource<Server> server = EngineState.SERVERS.find(state, row.id());
        if (server == null || server.model().roles().replication() == Roles.Replication.UNVERIFIED) {
            return false;
        }
        Roles roles = server.model().roles();
        return ServerCopy.formerStandby(state, row.id(), roles).isEmpty()
                && roles.members().stream()
                        .map(number -> new ServerCopy(state, row.id(), number))
                        .allMatch(member -> member.isGone()
                                || (member.number() != roles.primary() && member.volume() != null && member.isEmpty()));
    }

    /**
     * Goes on without a member that the store waits for: with the copy that is left, or else with no messages. Null if
     * it waits for no such member.
     */
    public static @Nullable Command recovery(State state, long nowMillis) {
        Resource<MessageStore> row = SqsState.store(state);
        Passwords passwords = row == null ? null : row.model().passwords();
        if (row == null || passwords == null || EngineState.SERVERS.find(state, row.id()) == null) {
            return null;
        }
        var view = new ServerView(state, spec(state, row, passwords));
        boolean verified = view.server().roles().replication() != Roles.Replication.UNVERIFIED;
        if (verified
                ? !view.primary().isLost(0) || view.primary().hasFinalSnapshot()
                : !view.server().status().awaitsUnknownStandby()) {
            return null;
        }
        MessageStore store = row.model();
        return new PutResource(row.withModel(
                verified && !view.hasStandbyCopy() ? store.in(Phase.DELETED, nowMillis) : store.failedOver()));
    }

    private static @Nullable Command removal(State state, Resource<MessageStore> row) {
        // Queues without any row of a store would look like those that ElasticMQ holds.
        if ((SqsState.hasQueues(state) && SqsState.store(state) == null)
                || EngineState.SERVERS.find(state, row.id()) != null
                || Ec2State.inVpc(state, Ec2State.INTERFACES, vpcId(row))
                        .findAny()
                        .isPresent()) {
            return null;
        }
        List<Command> network = network(state, row).reversed().stream()
                .map(each -> ResourceType.ofRow(each).deletion(each.id()))
                .toList();
        return withNetwork(state, network, STORES.deletion(row.id()));
    }
}
