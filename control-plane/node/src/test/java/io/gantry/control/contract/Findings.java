package io.gantry.control.contract;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** Collects the failed checks of one service, except those that it is exempt from. */
final class Findings {
    private static final int MAX_DETAIL_LENGTH = 700;

    private record Exemption(String checks, String subjects, String reason) {}

    private final List<Exemption> exemptions = new ArrayList<>();
    private final Set<Exemption> used = new HashSet<>();
    private final Map<String, String> failures = new TreeMap<>();

    void exempt(String checks, String subjects, String reason) {
        exemptions.add(new Exemption(checks, subjects, reason));
    }

    /** Whether a pattern matches a whole subject or its operation. */
    static boolean matches(String subject, String pattern) {
        return subject.matches("(?:" + pattern + ")([@#].*)?");
    }

    /** Runs a check, and returns whether it passed. */
    boolean check(String check, String subject, Executable assertions) {
        try {
            assertions.execute();
            return true;
        } catch (Throwable failure) {
            List<Exemption> matching = exemptions.stream()
                    .filter(each -> check.matches(each.checks()) && matches(subject, each.subjects()))
                    .toList();
            used.addAll(matching);
            if (matching.isEmpty()) {
                failures.putIfAbsent(check + ' ' + subject, describe(failure));
            }
            return false;
        }
    }

    private static String describe(Throwable failure) {
        String text = (failure instanceof AssertionError ? String.valueOf(failure.getMessage()) : failure.toString())
                .replaceAll("\\s+", " ");
        return text.substring(0, Math.min(text.length(), MAX_DETAIL_LENGTH))
                + Stream.of(failure.getStackTrace())
                        .filter(frame -> frame.getClassName().contains(".contract.services."))
                        .limit(2)
                        .map(frame -> " at " + frame.getFileName() + ':' + frame.getLineNumber())
                        .collect(Collectors.joining());
    }

    /** The details by {@code check subject}. */
    Map<String, String> failures() {
        var all = new TreeMap<>(failures);
        exemptions.stream()
                .filter(each -> !used.contains(each))
                .forEach(each -> all.put("unused-exemption " + each.checks() + ' ' + each.subjects(), each.reason()));
        return all;
    }
}
