package io.gantry.control.kernel.leader;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.Command.FoundRealm;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import java.util.function.Supplier;

/** Founds the installation when a leader finds that nobody has yet. */
public final class Founding {
    private final CommandLog commands;
    private final Supplier<InstallationIdentity> realm;

    /** @param realm what this node would have the installation be; asked only if it is new */
    public Founding(CommandLog commands, Supplier<InstallationIdentity> realm) {
        this.commands = commands;
        this.realm = realm;
    }

    void foundIfNew(State state) {
        if (state.realm() == null) {
            // If the log does not take it, the leader asks again.
            var _ = commands.submit(new FoundRealm(realm.get(), true));
        }
    }
}
