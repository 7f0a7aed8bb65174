package io.gantry.control.aws.audit;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.kernel.state.InstallationIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** Writes records on a thread of its own, so that calls need not wait for them. */
final class AuditWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditWriter.class);
    private static final int MOST_WAITING = 4_096;
    private static final int MOST_AT_ONCE = 256;
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** Wakes the writer; no call is without a name. */
    private static final Audited NOTHING =
            new Audited(0, "", "", "", Identity.ANONYMOUS, "", null, null, () -> null, () -> null, null, false);

    private final AuditFiles files;
    private final Function<Identity, @Nullable InstallationIdentity> realms;
    private final Clock clock;
    private final BlockingQueue<Audited> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
    private final Thread thread;
    private volatile boolean closing;
    private boolean failing;

    AuditWriter(AuditFiles files, Function<Identity, @Nullable InstallationIdentity> realms, Clock clock) {
        this.files = files;
        this.realms = realms;
        this.clock = clock;
        this.thread = Thread.ofPlatform().daemon().name("audit").start(this::run);
    }

    /** Returns at once, unless thousands wait already: a record is worth a moment's delay. */
    void write(Audited call) {
        try {
            if (!waiting.offer(call) && !waiting.offer(call, PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                log.atError().addKeyValue("call", call.name()).log("a call is not in the audit log");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        boolean unforced = false;
        var calls = new ArrayList<Audited>();
        while (!closing || !waiting.isEmpty()) {
            try {
                Audited first = waiting.poll(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
                if (first != null) {
                    calls.add(first);
                    waiting.drainTo(calls, MOST_AT_ONCE);
                    append(calls);
                    unforced = true;
                } else if (unforced) {
                    files.force();
                    unforced = false;
                }
                failing = false;
            } catch (IOException | RuntimeException failure) {
                complain(failure);
            } catch (InterruptedException stopped) {
                closing = true;
            }
            calls.clear();
        }
        finish();
    }

    private void append(Iterable<Audited> calls) throws IOException {
        var lines = new ByteArrayOutputStream();
        for (Audited call : calls) {
            if (!call.name().isEmpty()) {
                var line = Trail.of(call, UUID.randomUUID(), realms.apply(call.identity()));
                lines.writeBytes(JsonMapper.shared().writeValueAsBytes(line));
                lines.write('\n');
            }
        }
        if (lines.size() > 0) {
            files.append(clock.now(), lines.toByteArray());
        }
    }

    private void complain(Exception failure) {
        if (!failing) {
            failing = true;
            log.atError().setCause(failure).log("the audit log cannot be written");
        }
    }

    private void finish() {
        try {
            files.close();
        } catch (IOException failure) {
            complain(failure);
        }
    }

    /** Writes what waits. */
    @Override
    public void close() {
        closing = true;
        waiting.offer(NOTHING);
        try {
            thread.join(PATIENCE);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
