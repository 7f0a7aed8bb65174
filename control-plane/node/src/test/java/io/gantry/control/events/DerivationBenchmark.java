package io.gantry.control.events;

import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** How much the making of events costs whoever applies commands. Run it by hand. */
final class DerivationBenchmark {
    private static final int MACHINES = 1_000;
    private static final int TASKS = 20_000;
    private static final int BATCH = 50;
    private static final int ROUNDS = 8;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final CoreFixture fixture = new CoreFixture(1);
    private final ClusterState begin;
    private final List<Command> commands = new ArrayList<>();

    private DerivationBenchmark() {
        TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
        var machines = new ArrayList<WorkerId>();
        for (int i = 0; i < MACHINES; i++) {
            machines.add(fixture.worker(64 * 256, 64 * 128, Map.of()));
        }
        begin = fixture.state();
        for (int i = 0; i < TASKS; i++) {
            commands.add(fixture.run(web, machines.get(i % MACHINES), null));
        }
    }

    /** Microseconds of this thread's work for each command, in entries as the log makes them. */
    private double apply(ApplyListener witness) {
        ClusterState state = begin;
        long began = THREADS.getCurrentThreadCpuTime();
        for (int i = 0; i < TASKS; i += BATCH) {
            ClusterState before = state;
            var after = new ArrayList<ClusterState>(BATCH);
            for (Command command : commands.subList(i, i + BATCH)) {
                state = ClusterState.of(Transitions.apply(state.state(), command, begin.nowMillis())
                        .state());
                after.add(state);
            }
            witness.applied(
                    before.state(), after.stream().map(ClusterState::state).toList());
        }
        return (THREADS.getCurrentThreadCpuTime() - began) / 1e3 / TASKS;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var benchmark = new DerivationBenchmark();
        for (int round = 0; round < ROUNDS; round++) {
            double without = benchmark.apply(ApplyListener.NOBODY);
            Path directory = Files.createTempDirectory("events");
            var limits = new EventStore.Limits(Duration.ofDays(1), 1L << 30);
            try (var store = EventStore.open(directory, limits, Clock.system())) {
                var backlog = new Backlog();
                try (var recorder = new Recorder(backlog, store, Clock.system())) {
                    recorder.start(Neighbours.NONE);
                    long began = System.nanoTime();
                    double with = benchmark.apply(backlog);
                    store.await(benchmark.begin.sequence() + TASKS - 1, Duration.ofMinutes(1));
                    double seconds = (System.nanoTime() - began) / 1e9;
                    long bytes =
                            store.segments().stream().mapToLong(Segment::length).sum();
                    System.out.printf(
                            "a command takes %.1f us, with a witness %.1f us; %.0f events/s are"
                                    + " kept, of %d bytes each%n",
                            without, with, 2 * TASKS / seconds, bytes / (2 * TASKS));
                }
            }
        }
    }
}
