package io.gantry.launcher.local;

import io.gantry.common.config.Settings;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.ShortText;
import io.gantry.worker.dataplane.DataPlaneProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** A worker of this machine, with the means to kill it and its tasks. */
public record LocalWorker(Session session, LocalProcess member) {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    /** The workers of "gantry up" and those of Auto Scaling groups. */
    public static List<LocalWorker> all(Session session) {
        var members = new ArrayList<>(session.installation().workerMembers());
        try {
            members.addAll(new LocalMachines(session.installation(), session.supervisor()).all());
        } catch (IOException unreadable) {
            throw new Failure("Cannot list this machine's workers: " + unreadable, unreadable);
        }
        return members.stream().map(member -> new LocalWorker(session, member)).toList();
    }

    /** The worker that is this container instance; null if it is on another machine. */
    public static @Nullable LocalWorker find(Session session, String containerInstanceArn) {
        String id = ShortText.shortName(containerInstanceArn);
        return all(session).stream()
                .filter(worker -> id.equals(worker.instanceId()))
                .findFirst()
                .orElse(null);
    }

    public String name() {
        return member.name();
    }

    /** The id of its container instance; "-" if it has not registered. */
    public String instanceId() {
        try {
            // The first line is a checksum.
            String identity =
                    Files.readString(data().resolve("journal/identity")).replaceFirst("^[0-9a-f]+\n", "");
            return ShortText.shortName(JsonMapper.shared()
                    .readTree(identity)
                    .path("containerInstanceArn")
                    .asString(null));
        } catch (IOException | JacksonException unregistered) {
            return ShortText.shortName(null);
        }
    }

    public String zone() {
        return Settings.of(session.installation().layout().config(member), Map.of())
                .text("ZONE", session.region() + 'a');
    }

    public boolean runs() {
        return session.supervisor().find(member) != null;
    }

    /** Validates that the engine answers. That loads its client, which can take seconds. */
    public void validateEngine() {
        if (usesDocker()) {
            try (ContainerEngine engine = engine()) {
                new Leftovers(session.installation(), List.of(member)).runningIn(engine);
            }
        }
    }

    /** Sends SIGKILL to the containers with these runtime ids, right after {@code beforeKill}. */
    public void killContainers(Set<String> runtimeIds, Runnable beforeKill) {
        if (usesDocker()) {
            try (ContainerEngine engine = engine()) {
                beforeKill.run();
                engine.kill(runtimeIds);
            }
        } else {
            beforeKill.run();
            killGroups(runtimeIds.stream()
                    .map(data().resolve("processes")::resolve)
                    .toList());
        }
    }

    /**
     * Sends SIGKILL to the agent, its guard, its data plane and all of its tasks.
     *
     * @param beforeKill runs after the preparations, right before the first signal
     */
    public void powerOff(Runnable beforeKill) {
        var leftovers = new Leftovers(session.installation(), List.of(member));
        if (usesDocker()) {
            try (ContainerEngine engine = engine()) {
                // Listed first, so that the tasks die right after the agent.
                List<String> running = leftovers.runningIn(engine);
                killAgent(beforeKill);
                engine.kill(running);
                engine.kill(leftovers.runningIn(engine));
            }
        } else {
            killAgent(beforeKill);
            killGroups(processDirectories());
        }
        leftovers.stopGuards();
    }

    /** Starts the agent, unless it runs or the installation has been stopped. */
    public void powerOn() {
        if (!runs()
                && !session.supervisor()
                        .running(session.installation().controlPlane())
                        .isEmpty()) {
            session.supervisor().start(member);
        }
    }

    private void killAgent(Runnable beforeKill) {
        ProcessId agent = session.supervisor().find(member);
        var dataPlane = new DataPlaneProcess(data());
        beforeKill.run();
        if (agent != null) {
            agent.kill();
        }
        dataPlane.kill();
        if (agent != null && Patience.await(EXIT_TIMEOUT, () -> agent.runs() ? null : agent) == null) {
            throw new Failure("%s (pid %d) survived SIGKILL.".formatted(name(), agent.pid()));
        }
    }

    private List<Path> processDirectories() {
        try (Stream<Path> directories = Files.list(data().resolve("processes"))) {
            return directories.toList();
        } catch (NoSuchFileException noTaskYet) {
            return List.of();
        } catch (IOException unreadable) {
            throw new Failure("Cannot list the tasks of %s: %s".formatted(name(), unreadable), unreadable);
        }
    }

    /** Each container of the process engine leads a process group. */
    private static void killGroups(List<Path> directories) {
        var groups = new StringBuilder();
        for (Path directory : directories) {
            ProcessId leader = ProcessId.fromStat(directory.resolve("stat"));
            if (leader != null && leader.runs()) {
                groups.append(" -").append(leader.pid());
            }
        }
        if (!groups.isEmpty()) {
            // A group may have exited since it was listed.
            Tool.run("", List.of("sh", "-c", "kill -s KILL --" + groups + " || true"));
        }
    }

    private boolean usesDocker() {
        return session.installation().engine() == Installation.ContainerEngineKind.DOCKER;
    }

    private static ContainerEngine engine() {
        ContainerEngine engine = ContainerEngine.open();
        if (engine == null) {
            throw new Failure("The workers run containers, but neither Docker nor Podman answers.");
        }
        return engine;
    }

    private Path data() {
        return session.installation().layout().data(member);
    }
}
