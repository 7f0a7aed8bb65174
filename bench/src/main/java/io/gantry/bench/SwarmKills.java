package io.gantry.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A service of Docker Swarm on two workers, which are killed in turns. Their manager has no tasks. */
final class SwarmKills {
    private static final String IDLE = "idle";

    /** Swarm gives a worker up after so many: the grace period of swarmkit's dispatcher. */
    private static final int MISSED_HEARTBEATS = 3;

    private final SwarmMachine manager;
    private final List<SwarmMachine> workers;
    private final int tasks;

    /**
     * Founds the swarm, and returns once its tasks run.
     *
     * @param lostAfter how long a worker may be silent
     */
    SwarmKills(Scratch scratch, int tasks, Duration lostAfter) throws IOException {
        this.tasks = tasks;
        manager = SwarmMachine.first(scratch, "manager");
        workers = List.of(manager.neighbour("w1"), manager.neighbour("w2"));
        manager.docker(
                "swarm",
                "init",
                "--listen-addr=127.0.0.1",
                "--advertise-addr=127.0.0.1",
                "--availability=drain",
                "--dispatcher-heartbeat=" + lostAfter.toMillis() / MISSED_HEARTBEATS + "ms");
        String token = manager.docker("swarm", "join-token", "--quiet", "worker");
        String archive = scratch.file("image.tar").toString();
        scratch.output(List.of("tar", "-chf", archive, "-C", "/bin", "busybox"));
        // By its id, as Swarm would ask a registry for a name.
        String image = manager.docker("import", archive);
        manager.docker("save", "--output=" + archive, image);
        for (int i = 0; i < workers.size(); i++) {
            String address = "127.0.0." + (i + 2);
            workers.get(i).docker("load", "--input=" + archive);
            workers.get(i)
                    .docker(
                            "swarm",
                            "join",
                            "--listen-addr=" + address,
                            "--advertise-addr=" + address,
                            "--token=" + token,
                            "127.0.0.1");
        }
        awaitWorkers();
        serve(image);
    }

    private void serve(String image) throws IOException {
        manager.docker(
                "service",
                "create",
                "--detach",
                "--name=" + IDLE,
                "--replicas=" + tasks,
                "--restart-delay=0s",
                "--stop-signal=KILL",
                "--no-resolve-image",
                image,
                "/busybox",
                "sleep",
                "1000000");
        await(tasks, "Running", "service", "ps", "--format={{.CurrentState}}", IDLE);
    }

    /** Milliseconds from each kill until the manager says that all tasks run on the other worker. */
    List<Double> replacements(int kills) throws IOException {
        var times = new ArrayList<Double>();
        for (int i = 0; i < kills; i++) {
            SwarmMachine victim = workers.get(i % 2);
            String running = workers.get((i + 1) % 2).name() + " Running Running";
            long began = System.nanoTime();
            victim.kill();
            String format = "--format={{.Node}} {{.DesiredState}} {{.CurrentState}}";
            await(tasks, running, "service", "ps", format, IDLE);
            times.add(Measured.millisSince(began));
            System.err.printf("Swarm: tasks of %s replaced after %.0f ms%n", victim.name(), times.getLast());
            victim.restart();
            awaitWorkers();
        }
        return times;
    }

    private void awaitWorkers() {
        await(workers.size(), "Ready Active", "node", "ls", "--format={{.Status}} {{.Availability}}");
    }

    /** Asks the manager until so many lines of its answer begin so. */
    private void await(int lines, String beginning, String... question) {
        Scratch.await("Swarm to say " + beginning, () -> count(beginning, question) == lines ? this : null);
    }

    private long count(String beginning, String... question) {
        try {
            return manager.docker(question)
                    .lines()
                    .filter(line -> line.startsWith(beginning))
                    .count();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
