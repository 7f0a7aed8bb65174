package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryFileSystemListMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.Headroom;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.FileSystemDeletions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The EFS directories that this node's workers report, and that a restored or recovered state lacks. Thread-safe. */
final class UnknownFileSystems {
    private static final long MAX_AGE_NANOS =
            GantryFileSystemListMessage.PERIOD.multipliedBy(2).toNanos();
    private static final int MAX_DIRECTORIES = 10_000;
    private static final Pattern DIRECTORY = Pattern.compile("\\d{12}/[a-z0-9-]{1,32}/fs-[0-9a-f]{8,17}");

    private final Clock clock;
    private final Map<FileSystemKey, Long> reportedAtNanos = new ConcurrentHashMap<>();

    UnknownFileSystems(Clock clock) {
        this.clock = clock;
    }

    /** Takes the worker's account and region. Only the home account's workers may name other accounts. */
    void reported(State root, State own, List<FileSystemKey> directories) {
        if (root.get(LostHistory.TABLE).size() == 0) {
            return;
        }
        expire();
        String account = Check.present(own.realm(), "realm").account();
        boolean home = account.equals(Check.present(root.realm(), "realm").account());
        directories.stream()
                .filter(key -> (home || key.account().equals(account))
                        && DIRECTORY.matcher(key.directory()).matches()
                        && !exists(root, key))
                .filter(key -> reportedAtNanos.size() < MAX_DIRECTORIES || reportedAtNanos.containsKey(key))
                .forEach(key -> reportedAtNanos.put(key, clock.nanoTime()));
    }

    private static boolean exists(State root, FileSystemKey key) {
        return EfsState.FILE_SYSTEMS.find(root.in(regionOf(key)), key.id()) != null;
    }

    private static AccountRegion regionOf(FileSystemKey key) {
        return new AccountRegion(key.region(), key.account());
    }

    private void expire() {
        reportedAtNanos.values().removeIf(at -> clock.nanoTime() - at > MAX_AGE_NANOS);
    }

    Stream<Headroom> warnings(State root) {
        expire();
        if (reportedAtNanos.isEmpty()) {
            return Stream.empty();
        }
        Set<FileSystemKey> deleted = root.get(FileSystemDeletions.TABLE)
                .values()
                .map(FileSystemDeletions.Deletion::key)
                .collect(Collectors.toSet());
        return reportedAtNanos.keySet().stream()
                .filter(key -> !deleted.contains(key) && !exists(root, key))
                .map(key -> Headroom.ofUnknown(
                                "unknown_file_system",
                                "the file system",
                                key.id(),
                                "to use it, create a file system and give its id to the directory %s in the workers' efs-dir. Or delete that directory."
                                        .formatted(key.directory()))
                        .in(regionOf(key)));
    }
}
