package io.gantry.worker.runtime;

import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentEvent.Stage;
import io.gantry.worker.core.ContainerKey;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Runs actions in the background and turns their failures into events. */
public final class StageWork {
    /**
     * Container engines are no faster if they are asked for more at a time than their processors carry, and the first
     * containers take longer. Starts wait for starts only, so that what is made gets going.
     */
    static final int MAX_CONCURRENT_CREATES =
            Math.max(4, 2 * Runtime.getRuntime().availableProcessors());

    /** A start also waits for the kernel: with half as many, processors were idle now and then. */
    static final int MAX_CONCURRENT_STARTS = 2 * MAX_CONCURRENT_CREATES;

    private final Semaphore creates = new Semaphore(MAX_CONCURRENT_CREATES, true);
    private final Semaphore starts = new Semaphore(MAX_CONCURRENT_STARTS, true);

    /** Queued actions. The thread that removes one runs or cancels it. */
    private final Set<Order> waiting = ConcurrentHashMap.newKeySet();

    private final Consumer<AgentEvent> events;
    private final BiFunction<Stage, Exception, String> texts;

    public StageWork(Consumer<AgentEvent> events) {
        this(events, StageWork::error);
    }

    /**
     * With texts of its own.
     *
     * @param texts what is reported when a stage ended with a failure
     */
    public StageWork(Consumer<AgentEvent> events, BiFunction<Stage, Exception, String> texts) {
        this.events = events;
        this.texts = texts;
    }

    private record Order(ContainerKey key, Stage stage) {}

    /** The blocking work of one action. */
    public interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Returns at once. */
    public void begin(ContainerKey key, Stage stage, Work work) {
        Semaphore turns = switch (stage) {
            case CREATE -> creates;
            case START -> starts;
            case PULL, STOP -> null;
        };
        if (turns == null) {
            inBackground(key, stage, work);
            return;
        }
        var order = new Order(key, stage);
        waiting.add(order);
        inBackground(key, stage, () -> inTurn(turns, order, work));
    }

    /** A queued action never begins; one that has begun goes on. */
    public void cancel(ContainerKey key, Stage stage) {
        if (waiting.remove(new Order(key, stage))) {
            events.accept(new AgentEvent.Cancelled(key, stage));
        }
    }

    private void inTurn(Semaphore turns, Order order, Work work) throws IOException, InterruptedException {
        turns.acquire();
        try {
            if (waiting.remove(order)) {
                work.run();
            }
        } finally {
            turns.release();
        }
    }

    private void inBackground(ContainerKey key, Stage stage, Work work) {
        Thread.startVirtualThread(() -> {
            try {
                work.run();
            } catch (NamedFailureException named) {
                String text = String.valueOf(named.getMessage());
                events.accept(new AgentEvent.Failed(key, stage, text));
            } catch (IOException | RuntimeException failure) {
                events.accept(new AgentEvent.Failed(key, stage, texts.apply(stage, failure)));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Begins with the name that Amazon's agent gives such an error. */
    private static String error(Stage stage, Exception failure) {
        String name = switch (stage) {
            case PULL -> "CannotPullContainerError";
            case CREATE -> "CannotCreateContainerError";
            case START -> "CannotStartContainerError";
            case STOP -> "CannotStopContainerError";
        };
        return name + ": " + failure.getMessage();
    }
}
