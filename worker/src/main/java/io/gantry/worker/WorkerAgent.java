package io.gantry.worker;

import io.gantry.common.http.CaBundle;
import io.gantry.worker.faults.WorkerLoss;
import io.gantry.worker.journal.Journal;
import io.gantry.worker.session.FaultQuery;
import io.gantry.worker.session.KeySigner;
import io.gantry.worker.session.VertxTransport;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a worker. While an experiment has it lost, its parts are closed; they start again when the loss ends. */
public final class WorkerAgent implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WorkerAgent.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final WorkerConfig config;
    private final CaBundle authorities;
    private final WorkerLoss loss;
    private final AtomicBoolean lost = new AtomicBoolean();
    private volatile @Nullable WorkerParts parts;
    private volatile @Nullable Thread silence;
    private boolean closed;

    private WorkerAgent(WorkerConfig config, CaBundle authorities) {
        this.config = config;
        this.authorities = authorities;
        loss = new WorkerLoss(config.dataDirectory());
    }

    /**
     * Starts a worker; it adopts what an earlier one with the same data directory left running.
     *
     * @throws RuntimeException if the data directory or the container engine cannot be used
     */
    public static WorkerAgent start(WorkerConfig config) {
        WorkerAgent worker;
        try {
            worker = new WorkerAgent(config, CaBundle.read(config.caFile()));
        } catch (IOException invalid) {
            throw new UncheckedIOException("ca-file (or AWS_CA_BUNDLE): " + invalid.getMessage(), invalid);
        }
        if (worker.loss.isActive()) {
            worker.fallSilent();
        } else {
            worker.startParts();
        }
        return worker;
    }

    private synchronized void startParts() {
        if (!closed) {
            lost.set(false);
            parts = WorkerParts.start(config, authorities, this::fallSilent);
        }
    }

    private synchronized void closeParts() {
        WorkerParts current = parts;
        parts = null;
        if (current != null) {
            current.close();
        }
    }

    private void fallSilent() {
        if (!lost.getAndSet(true)) {
            silence = Thread.ofPlatform().daemon().name("worker-loss").start(this::sitOutLoss);
        }
    }

    private void sitOutLoss() {
        log.warn("an experiment has taken this worker down; it stays silent until the fault ends");
        closeParts();
        try {
            while (!returnAfterLoss()) {
                Thread.sleep(RETRY_INTERVAL);
            }
        } catch (InterruptedException closing) {
            log.debug("closed while silent");
        }
    }

    private boolean returnAfterLoss() throws InterruptedException {
        try {
            awaitEndOfLoss();
        } catch (IOException | RuntimeException failure) {
            log.atWarn().addKeyValue("error", failure.toString()).log("the loss ends early");
        }
        try {
            startParts();
            return true;
        } catch (RuntimeException failure) {
            log.atWarn().addKeyValue("error", failure.toString()).log("cannot return from the loss, trying again");
            return false;
        }
    }

    /** The open journal keeps a second process out of the data directory. */
    private void awaitEndOfLoss() throws IOException, InterruptedException {
        Vertx vertx = WorkerParts.newVertx();
        try (Journal journal = WorkerParts.openJournal(config)) {
            var query = new FaultQuery(
                    new VertxTransport(vertx, authorities),
                    new KeySigner(WorkerParts.accessKey(config), config.region()),
                    WorkerParts.knownNodes(config).endpoints(),
                    String.valueOf(journal.identity().containerInstanceArn()));
            loss.await(id -> !config.allowsWorkerFaults() || query.isCancelled(id));
        } finally {
            var _ = vertx.close();
        }
    }

    /** The name the control plane gave this worker; null until it did, and while the worker is lost. */
    public @Nullable String containerInstanceArn() {
        WorkerParts current = parts;
        return current == null ? null : current.containerInstanceArn();
    }

    /** Tells the nodes that another process will take over, and waits for their answer. */
    public void announceRestart() {
        WorkerParts current = parts;
        if (current != null) {
            current.announceRestart();
        }
    }

    /** Leaves the cluster for now. The containers run on. */
    @Override
    public synchronized void close() {
        closed = true;
        closeParts();
        Thread waiting = silence;
        if (waiting != null) {
            waiting.interrupt();
        }
    }
}
