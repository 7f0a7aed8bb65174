package io.gantry.control.aws;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Waiting;
import io.gantry.common.wire.Caller;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads and writes the log for one request. All its waits together are bounded by one timeout. */
public final class LogAccess {
    /** Short enough for an answer within 5 s without a quorum, also on a busy machine. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMillis(4_500);

    private static final String CONSISTENCY = "x-gantry-consistency";

    /**
     * The log of one account and region.
     *
     * @param unavailable creates the service's error that tells clients to retry
     */
    public record Target(
            CommandLog log,
            Replica replica,
            Clock clock,
            Waiting waiting,
            Duration timeout,
            Function<String, ? extends RuntimeException> unavailable) {}

    private final Target target;
    private final @Nullable Token call;
    private final boolean stale;
    private volatile long deadlineNanos;

    private LogAccess(Target target, @Nullable Token call, boolean stale) {
        this(target, call, stale, target.clock().nanoTime() + target.timeout().toNanos());
    }

    private LogAccess(Target target, @Nullable Token call, boolean stale, long deadlineNanos) {
        this.target = target;
        this.call = call;
        this.stale = stale;
        this.deadlineNanos = deadlineNanos;
    }

    /** For a request that changes nothing; its caller may accept this node's stale state. */
    public static LogAccess reading(Target target, Caller caller) {
        return new LogAccess(target, null, "stale".equalsIgnoreCase(caller.header(CONSISTENCY)));
    }

    /** For a request that is no operation, in the home account and region. */
    public static LogAccess of(NodeContext node) {
        return writing(
                new Target(
                        node.commands(),
                        node.replica(),
                        node.clock(),
                        node.waiting(),
                        DEFAULT_TIMEOUT,
                        AwsErrors::unavailable),
                null);
    }

    /**
     * For a request that changes the state.
     *
     * @param call identifies the request across retries; null if the client sent no id
     */
    public static LogAccess writing(Target target, @Nullable Token call) {
        return new LogAccess(target, call, false);
    }

    /** For another command of the same request, which is deduplicated separately. */
    public LogAccess part(String name) {
        Token part = call == null ? null : new Token(call.scope() + '/' + name, call.value());
        return new LogAccess(target, part, stale, deadlineNanos);
    }

    /** Starts the timeout again, after the request has waited for something other than the log. */
    public void restartTimeout() {
        deadlineNanos = target.clock().nanoTime() + target.timeout().toNanos();
    }

    /** The token that identifies the request across retries, or null. */
    public @Nullable Token call() {
        return call;
    }

    /** A linearizable read of the state, unless the caller accepts a stale one. */
    public State fresh() {
        if (!stale) {
            await(target.replica().catchUp());
        }
        return state();
    }

    /** This node's state, which includes everything that the request has committed. */
    public State state() {
        return target.replica().state();
    }

    /** Commits the request's command. A retry changes nothing and gets the first reply. */
    public Reply commit(Command command) {
        return commitUnconditionally(call == null ? command : new Command.Idempotent(call, command));
    }

    /** Commits a command that is safe to repeat, and waits until this node has applied it. */
    public Reply commitUnconditionally(Command command) {
        Reply.Rejected rejection = target.log().admit(command);
        if (rejection != null) {
            throw AwsErrors.of(rejection);
        }
        var committed = await(target.log().submit(command));
        await(target.replica().await(committed.index()));
        return committed.reply();
    }

    /** Sleeps; returns false if the node is closing. */
    public boolean pause(long millis) {
        var _ = awaitAtMost(new CompletableFuture<>(), Duration.ofMillis(millis));
        return !Thread.currentThread().isInterrupted();
    }

    /** Whether a future that cannot fail completes in time. */
    boolean awaitAtMost(CompletableFuture<?> future, Duration limit) {
        try {
            target.waiting().await(future, limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException elapsed) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Waits within the request's timeout; throws the service's error if there is no quorum. */
    public <T> T await(CompletableFuture<T> future) {
        try {
            long left = deadlineNanos - target.clock().nanoTime();
            return target.waiting().await(future, Math.max(left, 0), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            String detail = "no answer within %d ms".formatted(target.timeout().toMillis());
            throw target.unavailable().apply(LogUnavailable.noQuorum(detail).sentence());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw target.unavailable().apply("The control plane is shutting down. Please try again.");
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof LogUnavailable unavailable) {
                throw target.unavailable().apply(unavailable.sentence());
            }
            throw new IllegalStateException(failure.getCause());
        }
    }
}
