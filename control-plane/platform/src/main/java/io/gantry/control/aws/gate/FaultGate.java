package io.gantry.control.aws.gate;

import io.gantry.common.table.SortedTable;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Gate;
import io.gantry.common.wire.Origin;
import io.gantry.common.wire.WireException;
import io.gantry.common.wire.WireException.Kind;
import io.gantry.control.aws.core.FaultDraw;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.RequestFault;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Reply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests fail as operators have asked for. Whoever runs the installation is spared, and so are agents and
 * workers unless the fault is for them, too.
 */
public final class FaultGate implements Gate {
    /** Names the faults that a request has run into. */
    public static final String HEADER = "x-gantry-fault";

    private static final long PATIENCE_MILLIS = 4_500;

    private final Replica replica;
    private final CommandLog commands;
    private final Clock clock;
    private final RandomGenerator random;
    private final Set<String> agentOperations;
    private final LongConsumer pause;

    /** With a pause of its own, which is told how many milliseconds to wait. */
    FaultGate(
            Replica replica,
            CommandLog commands,
            Clock clock,
            RandomGenerator random,
            Set<String> agentOperations,
            LongConsumer pause) {
        this.agentOperations = agentOperations;
        this.replica = replica;
        this.commands = commands;
        this.clock = clock;
        this.random = random;
        this.pause = pause;
    }

    /**
     * A gate that all nodes have alike.
     *
     * @param random decides which requests are hit; used by many threads
     * @param agentOperations the operations that only agents call
     */
    public FaultGate(
            Replica replica, CommandLog commands, Clock clock, RandomGenerator random, Set<String> agentOperations) {
        this(replica, commands, clock, random, agentOperations, FaultGate::sleep);
    }

    private static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Passage admit(Visit visit) {
        SortedTable<String, RequestFault> faults = replica.state().get(FaultState.TABLE);
        Origin origin = faults.size() == 0 ? Origin.OPERATOR : Origin.of(visit.caller());
        if (origin == Origin.OPERATOR) {
            return Passage.FREE;
        }
        boolean agent = origin != Origin.CLIENT || agentOperations.contains(visit.operation());
        var target = new FaultDraw.Target(
                visit.api().signingName(), visit.operation(), ClusterNames.of(visit.request()), agent);
        List<RequestFault> candidates = FaultDraw.candidates(faults.values(), target, clock.nowMillis())
                .filter(fault -> fault.error() == null || refusal(visit, fault) != null)
                .toList();
        List<RequestFault> hit =
                FaultDraw.of(candidates, random).stream().filter(this::hasTurn).toList();
        return hit.isEmpty() ? Passage.FREE : passage(visit, hit);
    }

    /** All nodes count together, so the log has to be asked. */
    private boolean hasTurn(RequestFault fault) {
        if (fault.times() == 0) {
            return true;
        }
        try {
            return commands.submit(new FaultState.UseRequestFault(fault.id()))
                            .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                            .join()
                            .reply()
                    instanceof Reply.Done;
        } catch (CompletionException unavailable) {
            // The request itself will fail for the same reason.
            return false;
        }
    }

    private Passage passage(Visit visit, List<RequestFault> hit) {
        long delay = FaultDraw.delayMillis(hit, random);
        if (delay > 0) {
            pause.accept(delay);
        }
        var header = Map.of(HEADER, hit.stream().map(RequestFault::id).collect(Collectors.joining(",")));
        for (RequestFault fault : hit) {
            if (fault.error() != null) {
                boolean lost = fault.error().equals(RequestFault.LOST_RESPONSE);
                boolean reset = fault.error().equals(RequestFault.CONNECTION_RESET);
                return new Passage(lost ? null : refusal(visit, fault), lost || reset, header);
            }
        }
        return new Passage(null, false, header);
    }

    /** What a request fails with; null if its service has no such error. */
    private static @Nullable RuntimeException refusal(Visit visit, RequestFault fault) {
        return switch (fault.error()) {
            case null -> null;
            case RequestFault.CONNECTION_RESET, RequestFault.LOST_RESPONSE ->
                new WireException(Kind.UNAVAILABLE, "The connection is closed.");
            default -> visit.api().error(fault.error(), message(fault.error(), fault.id()));
        };
    }

    /** In the words of AWS where they are always the same. */
    private static String message(String error, String id) {
        return switch (error) {
            case "ThrottlingException", "Throttling" -> "Rate exceeded";
            case "ServerException" -> "Service Unavailable. Please try again later.";
            case "ExpiredTokenException", "ExpiredToken" -> "The security token included in the request is expired";
            case "UnrecognizedClientException", "InvalidClientTokenId" ->
                "The security token included in the request is invalid.";
            default -> "An operator wants this request to fail (fault " + id + ").";
        };
    }
}
