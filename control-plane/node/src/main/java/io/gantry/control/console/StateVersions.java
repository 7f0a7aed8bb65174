package io.gantry.control.console;

import io.gantry.common.wire.Identity;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tells a page that something in its account and region has changed, but not what: any principal may know that. */
public final class StateVersions implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 200;

    /** Tables that change without a change of any resource. */
    private static final List<String> IGNORED = List.of("logs.", "deadlines", "calls", "consoleGrants");

    private final Replica replica;
    private final CountDownLatch closed = new CountDownLatch(1);

    public StateVersions(Replica replica) {
        this.replica = replica;
    }

    /** The current version as soon as it differs from a known one, or after 20 s. */
    String awaitOther(Identity caller, String known) {
        String version = version(caller);
        try {
            for (int i = 0; i < MAX_POLLS && version.equals(known); i++) {
                if (closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    break;
                }
                version = version(caller);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return version;
    }

    /** Tables are immutable, so a changed table is another object. */
    private String version(Identity caller) {
        State root = replica.state();
        State state = root.in(Callers.namespace(root, caller));
        long version = 0;
        for (Table<?, ?> table : Schema.installed().tables()) {
            if (IGNORED.stream().noneMatch(table.name()::startsWith)) {
                var rows = state.get(table);
                version = 31 * version + (rows.size() == 0 ? 0 : System.identityHashCode(rows));
            }
        }
        return Long.toHexString(version);
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
