package io.gantry.launcher.lab;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.journal.Journal;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Heals journal entries in an installation.
 *
 * @param local null unless the installation is on this machine
 */
public record Healer(Remote remote, @Nullable Session local) implements Consumer<Journal.Entry> {
    static Healer open(RemoteOptions options) {
        Remote remote = options.open();
        Layout layout = options.layout();
        return new Healer(remote, !options.elsewhere() && Installation.exists(layout) ? Session.open(layout) : null);
    }

    @Override
    public void accept(Journal.Entry entry) {
        FaultKind kind = FaultKinds.ALL.stream()
                .filter(each -> each.name().equals(entry.kind()))
                .findFirst()
                .orElseThrow(() -> new Failure("Unknown kind of fault: " + entry.kind()));
        kind.heal(new Environment(remote.in(entry.region()), entry.cluster(), null, local), entry.values());
    }

    /** Heals what experiments left whose command and watchdog were both killed; a line each. */
    public static List<String> healAbandoned(Session local) {
        return Journal.abandoned(local.installation().layout().faults()).stream()
                .flatMap(journal -> journal.close(new Healer(local.remote(), local)).stream())
                .map("left-over %s undone"::formatted)
                .toList();
    }
}
