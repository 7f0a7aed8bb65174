package io.gantry.worker.volume;

import io.gantry.worker.volume.VolumeException.Retry;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns restic's error output into a cause and a decision about retrying; pure. */
final class ResticErrors {
    private static final int MAX_DETAIL_LENGTH = 500;

    private record Cause(Pattern pattern, Retry retry, String text) {
        Cause(String pattern, Retry retry, String text) {
            this(Pattern.compile(pattern, Pattern.CASE_INSENSITIVE), retry, text);
        }
    }

    private static final Pattern NO_REPOSITORY =
            Pattern.compile("<config/\\w*> does not exist|repository does not exist");

    /** Go prints the delay as in 750ms, 4.2s or 1m3s. */
    private static final Pattern HOPELESS_RETRY =
            Pattern.compile("returned error, retrying after (([3-9]|\\d\\d)(\\.\\d+)?s:|\\d+m\\d|.*dial tcp)");

    private static final List<Cause> CAUSES = List.of(
            new Cause("\\(507\\)|507 Insufficient", Retry.NEVER, "the backup store is full"),
            new Cause("no space left|disk quota exceeded|wrote only \\d+ of", Retry.NEVER, "the worker's disk is full"),
            new Cause("already locked", Retry.ALWAYS, "waiting for another job in the same repository"),
            new Cause("wrong password", Retry.NEVER, "the repository's password is wrong"),
            new Cause(
                    "ciphertext verification failed|invalid data returned|not found in (repository|index)",
                    Retry.NEVER,
                    "the stored data is corrupt"),
            new Cause("no matching ID|" + NO_REPOSITORY, Retry.NEVER, "the snapshot does not exist"),
            new Cause(
                    "\\(40[13]\\)|40[13] (Unauthorized|Forbidden)",
                    Retry.LIMITED,
                    "the backup store rejected the credentials"),
            new Cause(
                    "dial tcp|connection re|broken pipe|timeout|\\bEOF|\\(50[234]\\)",
                    Retry.LIMITED,
                    "the backup store is unreachable"));

    private ResticErrors() {}

    static boolean isMissingRepository(String errors) {
        return NO_REPOSITORY.matcher(errors).find();
    }

    /**
     * Whether a line says that a node cannot be reached, or that a request has failed so often that restic waits 3 s or
     * more. From version 0.17 on, it would retry at that node for 15 minutes.
     */
    static boolean isHopelessRetry(String line) {
        return HOPELESS_RETRY.matcher(line).find();
    }

    static VolumeException of(String errors) {
        // Without Go's stack traces.
        String detail = errors.lines()
                .filter(line -> !line.isBlank() && !line.matches("\t.*|(github\\.com/|runtime\\.|main\\.).*"))
                .collect(Collectors.joining("; "));
        String shown = detail.substring(Math.max(0, detail.length() - MAX_DETAIL_LENGTH));
        return CAUSES.stream()
                .filter(cause -> cause.pattern().matcher(detail).find())
                .findFirst()
                .map(cause -> new VolumeException(cause.retry(), cause.text() + ": " + shown))
                .orElseGet(() -> new VolumeException(Retry.LIMITED, "restic failed: " + shown));
    }
}
