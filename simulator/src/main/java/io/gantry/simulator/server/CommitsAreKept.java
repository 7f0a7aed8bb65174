package io.gantry.simulator.server;

import io.gantry.simulator.engine.Commit;
import io.gantry.simulator.engine.DataVolume;
import io.gantry.simulator.engine.Engines;
import io.gantry.simulator.rule.InvariantViolation;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that no acknowledged commit is lost while a disk holds it. Gantry must neither delete or overwrite the last
 * copy, nor continue from a history that lacks it. A cache may lose its last writes, but not all.
 */
final class CommitsAreKept {
    private final Engines engines;

    /** By server. Each is on some disk. */
    private final Map<String, Latest> latest = new TreeMap<>();

    private record Latest(Commit commit, boolean ofCache) {
        boolean isKeptBy(Commit history) {
            return ofCache ? history.isRelatedTo(commit) : history.contains(commit);
        }
    }

    CommitsAreKept(Engines engines) {
        this.engines = engines;
    }

    private Stream<Commit> histories(String server) {
        return engines.volumesOf(server).flatMap(volume -> Stream.ofNullable(volume.history()));
    }

    void acknowledged(String server, Commit commit, boolean ofCache) {
        Latest before = latest.put(server, new Latest(commit, ofCache));
        if (before != null && !before.isKeptBy(commit)) {
            throw violation("%s continues at commit %d without its commit %d, which a disk holds"
                    .formatted(server, commit.position(), before.commit().position()));
        }
    }

    /** Checks that some disk still has what was acknowledged. */
    void check() {
        latest.forEach((server, last) -> {
            if (histories(server).noneMatch(last::isKeptBy)) {
                throw violation("the last copy of commit %d of %s was deleted or overwritten"
                        .formatted(last.commit().position(), server));
            }
        });
    }

    /** Runs a fault that destroys a disk. A commit that no other disk has is lost through no fault of Gantry. */
    void destroy(Runnable fault) {
        check();
        fault.run();
        latest.entrySet()
                .removeIf(each -> histories(each.getKey())
                        .noneMatch(history -> history.contains(each.getValue().commit())));
    }

    /** A cache starts empty rather than wait for workers that are lost. */
    void excuseUnreachable(String cache, Predicate<DataVolume> isReachable) {
        latest.computeIfPresent(
                cache,
                (_, last) -> engines.volumesOf(cache)
                                .filter(isReachable)
                                .flatMap(volume -> Stream.ofNullable(volume.history()))
                                .anyMatch(last::isKeptBy)
                        ? last
                        : null);
    }

    /** Gantry has replaced a server, or told its user to. */
    void replaced(String server) {
        Latest last = latest.get(server);
        if (last != null) {
            throw violation("%s is given up, although a disk holds its commit %d"
                    .formatted(server, last.commit().position()));
        }
    }

    private static InvariantViolation violation(String what) {
        return new InvariantViolation(what).named("CommitsAreKept");
    }
}
