package io.gantry.launcher.local;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.ShortText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import tools.jackson.databind.node.JsonNodeFactory;

/** One process after the other, never more than one away. */
public final class RollingRestart {

    private static final Duration STOPPING = Duration.ofSeconds(15);
    private static final Duration NOTICING = Duration.ofSeconds(5);

    private final Session session;
    private final Progress progress;
    private final Supervisor supervisor;
    private final Installation installation;

    public RollingRestart(Session session, Progress progress) {
        this.session = session;
        this.progress = progress;
        supervisor = session.supervisor();
        installation = session.installation();
    }

    public static boolean leads(Session session, LocalProcess node) {
        NodeStatus status = session.pages().status(node);
        return status != null && node.name().equals(status.leader());
    }

    public void run(List<LocalProcess> members) {
        for (LocalProcess member : members) {
            if (member.isNode()) {
                restartNode(member);
            } else {
                restartWorker(member);
            }
        }
    }

    private void restartNode(LocalProcess node) {
        List<LocalProcess> others = installation.controlPlane().stream()
                .filter(each -> !each.equals(node))
                .toList();
        for (LocalProcess other : others) {
            await(other, "to be ready", () -> session.pages().isReady(other));
        }
        long began = System.nanoTime();
        if (!others.isEmpty() && leads(session, node)) {
            handOver(node);
        }
        stop(node);
        supervisor.start(node);
        // Ready is a node that has applied whatever was acknowledged anywhere.
        await(node, "to catch up", () -> runsAndIsReady(node));
        progress.done("%s restarted in %.1f s".formatted(node.name(), seconds(began)));
    }

    private boolean runsAndIsReady(LocalProcess node) {
        if (supervisor.find(node) == null) {
            throw new Failure(supervisor.lastWords(node));
        }
        return session.pages().isReady(node);
    }

    private void handOver(LocalProcess node) {
        try {
            session.apiOf(node).operate("transfer-leadership", JsonNodeFactory.instance.objectNode());
        } catch (ApiClient.RefusedException refused) {
            // The others elect one when the node is gone; it takes them a moment longer.
            progress.done("%s did not hand over: %s".formatted(node.name(), refused.getMessage()));
        }
    }

    private void restartWorker(LocalProcess worker) {
        if (installation.controlPlane().stream().noneMatch(session.pages()::isReady)) {
            restartWithoutQuorum(worker);
            return;
        }
        if (new WorkerIdentities(session, progress).isRevoked(worker)) {
            progress.done(worker.name() + " was revoked and is left out");
            return;
        }
        long began = System.nanoTime();
        installation.saveConfig(worker);
        stop(worker);
        // A node may take a moment to notice; whoever looks too early sees the old connection.
        Patience.await(NOTICING, () -> isConnected(worker) ? null : "gone");
        supervisor.start(worker);
        await(worker, "to connect", () -> isConnected(worker));
        progress.done("%s restarted in %.1f s".formatted(worker.name(), seconds(began)));
    }

    /** The worker resumes from its disk, and connects when a node is ready. */
    private void restartWithoutQuorum(LocalProcess worker) {
        installation.saveConfig(worker);
        stop(worker);
        ProcessId process = supervisor.start(worker);
        await(worker, "to start", () -> !process.runs() || listens(worker));
        if (!process.runs()) {
            throw new Failure(supervisor.lastWords(worker));
        }
        progress.done(worker.name() + " restarted; it connects when a node is ready");
    }

    /** Binding the port to find out could make the worker choose another. */
    private static boolean listens(LocalProcess worker) {
        try (var _ = new Socket(InetAddress.ofLiteral(LocalProcess.HOST), worker.port())) {
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private void stop(LocalProcess member) {
        ProcessId process = supervisor.find(member);
        if (process == null) {
            return;
        }
        process.terminate();
        if (Patience.await(STOPPING, () -> process.runs() ? null : "stopped") == null) {
            process.kill();
            await(member, "to end", () -> !process.runs());
        }
    }

    private boolean isConnected(LocalProcess worker) {
        return session.remote().reader().workers(Installation.CLUSTER).stream()
                .filter(ContainerInstance::agentConnected)
                .anyMatch(each -> worker.name().equals(ShortText.name(each)));
    }

    private static double seconds(long began) {
        return Duration.ofNanos(System.nanoTime() - began).toMillis() / 1e3;
    }

    private void await(LocalProcess member, String what, BooleanSupplier condition) {
        if (!supervisor.awaitStart(List.of(member), condition)) {
            throw new Failure(
                    "No progress for %d s while waiting for %s %s; nothing more is restarted. See \"gantry logs\"."
                            .formatted(StartWait.MAX_STALL.toSeconds(), member.name(), what));
        }
    }
}
