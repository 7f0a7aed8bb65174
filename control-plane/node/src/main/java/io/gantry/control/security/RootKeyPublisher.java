package io.gantry.control.security;

import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.State;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Keeps the current root key in the node's file, so that an operator finds it on any node. */
public final class RootKeyPublisher implements Replica.Listener {
    private final RootCredentials file;
    private final AtomicReference<@Nullable AccessKey> latest = new AtomicReference<>();
    private final ReentrantLock writing = new ReentrantLock();

    private RootKeyPublisher(RootCredentials file) {
        this.file = file;
    }

    /** Writes the key that is known now, so that an unusable file stops the node's start. */
    public static void start(Replica replica, RootCredentials file) {
        var publisher = new RootKeyPublisher(file);
        replica.addListener(publisher);
        InstallationIdentity known = replica.state().realm();
        if (known != null) {
            publisher.latest.compareAndSet(null, known.rootKey());
            publisher.writeLatest();
        }
    }

    @Override
    public void applied(State state, Changes changes) {
        restored(state);
    }

    @Override
    public void restored(State state) {
        InstallationIdentity identity = state.realm();
        if (identity != null && !identity.rootKey().equals(latest.get())) {
            latest.set(identity.rootKey());
            Thread.ofVirtual().start(this::writeLatest);
        }
    }

    private void writeLatest() {
        writing.lock();
        try {
            AccessKey key = latest.get();
            if (key != null) {
                file.write(key);
            }
        } finally {
            writing.unlock();
        }
    }
}
