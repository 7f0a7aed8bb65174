package io.gantry.control.contract;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads {@code known-failures/SERVICE.txt}: one {@code check subject} on each line, or {@code *}
 * for a service without a contract. An entry that passes fails the test, so a list can only shrink.
 */
final class KnownFailures {
    private KnownFailures() {}

    /**
     * Removes the known failures. Writes all of them to {@code target/contract/SERVICE.failures}.
     */
    static Map<String, String> subtract(String service, Map<String, String> failures)
            throws IOException {
        Files.write(
                Transcript.file(service + ".failures"),
                failures.entrySet().stream()
                        .map(each -> each.getKey() + ": " + each.getValue())
                        .toList());
        var rest = new TreeMap<>(failures);
        try (InputStream in =
                KnownFailures.class.getResourceAsStream("known-failures/" + service + ".txt")) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            for (String line :
                    text.lines()
                            .filter(each -> !each.isBlank() && !each.startsWith("#"))
                            .toList()) {
                if (rest.remove(line.equals("*") ? "contract " + service : line.strip()) == null) {
                    rest.put(line, "passes; remove it from the known failures");
                }
            }
        }
        return rest;
    }
}
