package io.gantry.launcher.host;

import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes and deletes Gantry's own policies and zone in firewalld's directory, so that no zone of the operator changes.
 * The engines put their bridges into zones that accept everything.
 */
record Firewalld(Path directory, Progress progress) {
    private static final String FORWARDING = """
            <policy target="ACCEPT">
              <ingress-zone name="%s"/>
              <egress-zone name="%s"/>
            </policy>
            """;

    /** Replaces the rules of earlier calls. Runs {@code reload} after a change, and undoes the change if it fails. */
    void admit(String name, List<Opening> openings, Runnable reload) throws IOException {
        var previous = new HashMap<Path, String>();
        for (var file : files(name, openings).entrySet()) {
            String text = Files.exists(file.getKey()) ? Files.readString(file.getKey()) : "";
            if (!text.equals(file.getValue())) {
                previous.put(file.getKey(), text);
                HostFiles.write(file.getKey(), file.getValue(), HostFiles.PUBLIC);
                progress.done("wrote " + file.getKey());
            }
        }
        try {
            if (!previous.isEmpty()) {
                reload.run();
            }
        } catch (Failure rejected) {
            // With a file that it rejects, firewalld would start without the operator's rules.
            restore(previous);
            throw rejected;
        }
    }

    private void restore(Map<Path, String> previous) throws IOException {
        for (var file : previous.entrySet()) {
            if (file.getValue().isEmpty()) {
                Files.delete(file.getKey());
            } else {
                HostFiles.write(file.getKey(), file.getValue(), HostFiles.PUBLIC);
            }
            progress.done("undid the change to " + file.getKey());
        }
    }

    /** Returns whether firewalld must reload. */
    boolean remove(String name) throws IOException {
        boolean changed = false;
        for (Path file : List.of(policy(name), policy(name + "-in"), policy(name + "-out"), zone(name))) {
            if (Files.deleteIfExists(file)) {
                progress.done("deleted " + file);
                changed = true;
            }
        }
        return changed;
    }

    private Map<Path, String> files(String name, List<Opening> openings) {
        var files = new LinkedHashMap<Path, String>();
        Stream<String> rules =
                openings.stream().filter(each -> each.device().isEmpty()).map(Firewalld::rule);
        files.put(
                policy(name),
                "<policy target=\"CONTINUE\">\n  <ingress-zone name=\"ANY\"/>\n  <egress-zone name=\"HOST\"/>\n%s</policy>\n"
                        .formatted(lines(rules)));
        List<Opening> ofTasks = openings.stream()
                .filter(each -> each.device().equals(Opening.TASK_DEVICES))
                .toList();
        if (!ofTasks.isEmpty()) {
            files.put(
                    zone(name),
                    "<zone>\n  <interface name=\"%s\"/>\n%s</zone>\n"
                            .formatted(
                                    Opening.TASK_DEVICES, lines(ofTasks.stream().map(Firewalld::port))));
            // Security groups filter this traffic, in the routers.
            files.put(policy(name + "-in"), FORWARDING.formatted("ANY", zoneName(name)));
            files.put(policy(name + "-out"), FORWARDING.formatted(zoneName(name), "ANY"));
        }
        return files;
    }

    private static String lines(Stream<String> elements) {
        return elements.distinct().map(each -> "  " + each + '\n').collect(Collectors.joining());
    }

    private static String rule(Opening opening) {
        return "<rule family=\"%s\">%s%s%s<accept/></rule>"
                .formatted(
                        opening.isIpv6() ? "ipv6" : "ipv4",
                        address("source", opening.from()),
                        address("destination", opening.to()),
                        opening.protocol().equals(Opening.VRRP) ? "<protocol value=\"112\"/>" : port(opening));
    }

    private static String address(String element, String address) {
        return address.isEmpty() ? "" : "<%s address=\"%s\"/>".formatted(element, address);
    }

    private static String port(Opening opening) {
        return "<port port=\"%s\" protocol=\"%s\"/>".formatted(opening.ports('-'), opening.protocol());
    }

    private Path policy(String name) {
        return directory.resolve("policies/" + name + ".xml");
    }

    private Path zone(String name) {
        return directory.resolve("zones/" + zoneName(name) + ".xml");
    }

    /** Zones and policies share their names, which have at most 17 characters for a zone. */
    private static String zoneName(String name) {
        return name + "-vpc";
    }
}
