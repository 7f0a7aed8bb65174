package io.gantry.launcher.lab.fault;

import io.gantry.common.model.Arn;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Starts and stops the FIS experiments of {@code gantry chaos run}. A tag on each names the command's process. */
public final class FisClient {
    private static final String OWNER_TAG = "gantry:chaos-run";
    private static final Set<String> ENDED = Set.of("completed", "stopped", "failed", "cancelled");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Remote remote;
    private final String name;
    private final ProcessId self =
            Objects.requireNonNull(ProcessId.of(ProcessHandle.current().pid()));
    private boolean used;
    private boolean closed;

    /** {@code name} becomes the tag {@code Name} of the experiments. */
    public FisClient(Remote remote, String name) {
        this.remote = remote;
        this.name = name;
    }

    /** Checks the template, the caller's access to FIS and the targets, by an experiment that skips its actions. */
    public void preview(FisAction action) {
        start(action, true).awaitPreview();
    }

    public void preview(String template) {
        start(template, true).awaitPreview();
    }

    public FisExperiment start(FisAction action) {
        return start(action, false);
    }

    public FisExperiment start(String template) {
        return start(template, false);
    }

    private FisExperiment start(FisAction action, boolean preview) {
        String account = remote.reader().clusters().stream()
                .findFirst()
                .map(Arn::parse)
                .map(Arn::account)
                .orElseThrow(() -> new Failure("There is no cluster in %s.".formatted(remote.region())));
        String template = remote.api()
                .callFis(
                        "POST",
                        "/experimentTemplates",
                        action.template(account, UUID.randomUUID().toString()))
                .path("experimentTemplate")
                .path("id")
                .asString("");
        try {
            return start(template, preview);
        } finally {
            remote.api().callFis("DELETE", "/experimentTemplates/" + template, null);
        }
    }

    private synchronized FisExperiment start(String template, boolean preview) {
        if (closed) {
            throw new Failure("Interrupted.");
        }
        used |= !preview;
        var request = Map.of(
                "clientToken", UUID.randomUUID().toString(),
                "experimentTemplateId", template,
                "experimentOptions", Map.of("actionsMode", preview ? "skip-all" : "run-all"),
                "tags", Map.of("Name", name, OWNER_TAG, machine() + self));
        long now = System.nanoTime();
        JsonNode reply = remote.api().callFis("POST", "/experiments", request);
        return new FisExperiment(remote, reply.path("experiment").path("id").asString(""), now);
    }

    /** Stops the experiments of this command, and starts no more. */
    public synchronized void abort() {
        try {
            if (used && !closed) {
                stop(remote, self::equals);
            }
        } catch (Failure | ApiClient.RefusedException failed) {
            System.err.println(
                    "Warning: faults may last until their scheduled end. " + TerminalText.line(failed.getMessage()));
        }
        closed = true;
    }

    /** Stops the experiments whose commands ran on this machine and were killed; a line each. */
    public static List<String> stopAbandoned(Remote remote) {
        try {
            return stop(remote, owner -> !owner.runs()).stream()
                    .map("left-over experiment %s stopped"::formatted)
                    .toList();
        } catch (ApiClient.RefusedException deniedOrNotServed) {
            return List.of();
        }
    }

    private static List<String> stop(Remote remote, Predicate<ProcessId> owners) {
        String machine = machine();
        var paths = new ArrayList<String>();
        for (JsonNode experiment : list(remote, "/experiments", "experiments")) {
            String tag = experiment.path("tags").path(OWNER_TAG).asString("");
            ProcessId owner = tag.startsWith(machine) ? ProcessId.parse(tag.substring(machine.length())) : null;
            if (owner != null && owners.test(owner) && !hasEnded(experiment)) {
                String path = "/experiments/" + experiment.path("id").asString("");
                try {
                    remote.api().callFis("DELETE", path, null);
                    paths.add(path);
                } catch (ApiClient.RefusedException rejected) {
                    if (!hasEnded(remote, path)) {
                        throw new Failure(String.valueOf(rejected.getMessage()), rejected);
                    }
                }
            }
        }
        Patience.await(STOP_TIMEOUT, () -> paths.stream().allMatch(path -> hasEnded(remote, path)) ? paths : null);
        return paths.stream().map(ShortText::shortName).toList();
    }

    /** Names the processes that this one can see: those of its user, PID namespace and boot. */
    private static String machine() {
        try {
            String scope = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
                    + System.getProperty("user.name");
            return UUID.nameUUIDFromBytes(scope.getBytes(StandardCharsets.UTF_8)) + "/";
        } catch (IOException unreadable) {
            throw new Failure("Cannot read /proc: " + unreadable, unreadable);
        }
    }

    /** Of an experiment or action. */
    static String status(JsonNode subject) {
        return subject.path("state").path("status").asString("");
    }

    static boolean hasEnded(JsonNode experiment) {
        return ENDED.contains(status(experiment));
    }

    private static boolean hasEnded(Remote remote, String path) {
        return hasEnded(remote.api().callFis("GET", path, null).path("experiment"));
    }

    /** One member of all pages. */
    static List<JsonNode> list(Remote remote, String path, String member) {
        var all = new ArrayList<JsonNode>();
        String token = "";
        do {
            String query = token.isEmpty() ? "" : "?nextToken=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
            JsonNode page = remote.api().callFis("GET", path + query, null);
            page.path(member).forEach(all::add);
            token = page.path("nextToken").asString("");
        } while (!token.isEmpty());
        return all;
    }
}
