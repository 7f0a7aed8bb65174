package io.gantry.worker.volume;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs {@code rbd} and {@code ceph} for one pool. A call that Ceph does not answer fails, and can be repeated.
 *
 * @param user the name of the key, without {@code client.}
 * @param fsid the id of the cluster
 */
public record Ceph(CephSettings settings, String user, String fsid) {

    private static final int MAX_CONFIG_BYTES = 1 << 20;
    private static final Pattern FSID =
            Pattern.compile("(?im)^\\h*fsid\\h*=\\h*[\"']?(\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12})");
    private static final Pattern OWN_USER =
            Pattern.compile("(?im)^\\x{FEFF}?\\h*(\\[\\h*client\\h*\\.\\h*gantry\\h*])");

    /**
     * How rbd and ceph reject a configuration file. Debian's build aborts in its parser on characters outside ASCII.
     */
    private static final Pattern PARSE_ERROR =
            Pattern.compile("error reading config file|conf_read_file|strict_ischar");

    private static final Pattern LINE_NUMBER = Pattern.compile("line \\d+");
    private static final int TIMEOUT_SECONDS = 10;

    /** Outlasts any pause of a machine. Ceph's default is an hour. */
    private static final long BLOCKLIST_SECONDS = Duration.ofDays(3_650).toSeconds();

    private static final int ENOENT = 2;
    private static final int ETIMEDOUT = 110;

    /** The conditions in which reads or writes hang, by their names in Ceph's health. */
    private static final Map<String, String> STALLS = new TreeMap<>(Map.of(
            "OSD_FULL", "Ceph is full",
            "POOL_FULL", "a pool of Ceph is full",
            "PG_AVAILABILITY", "some of Ceph's data is unavailable",
            "SLOW_OPS", "Ceph is slow"));

    /** Reads the configuration file, and does not call Ceph. The message of a failure names its cause. */
    public static Ceph of(CephSettings settings) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(settings.config())) {
            text = new String(in.readNBytes(MAX_CONFIG_BYTES), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new IOException("ceph-config " + settings.config() + " cannot be read", unreadable);
        }
        List<String> fsids =
                FSID.matcher(text).results().map(each -> each.group(1)).toList();
        if (fsids.isEmpty()) {
            throw new IOException("ceph-config " + settings.config()
                    + " names no fsid in UTF-8; \"ceph config generate-minimal-conf\" writes a complete file");
        }
        List<String> headers =
                OWN_USER.matcher(text).results().map(each -> each.group(1)).toList();
        if (!headers.stream().allMatch("[client.gantry]"::equals)) {
            throw new IOException("ceph-config " + settings.config()
                    + " has a section that Ceph would ignore; write [client.gantry] in lower case and without spaces");
        }
        // Like Ceph, this takes the last value of a repeated key.
        return new Ceph(
                settings,
                headers.isEmpty() ? "admin" : "gantry",
                fsids.getLast().toLowerCase(Locale.ROOT));
    }

    /** Equal on all workers that reach the same images. */
    String id() {
        return fsid + '/' + settings.pool();
    }

    /** The arguments of a program that keeps an image open, and so must wait for Ceph without a limit. */
    List<String> identity() {
        return List.of("--conf", settings.config().toString(), "--id", user);
    }

    String spec(String image) {
        return settings.pool() + '/' + image;
    }

    ProcessBuilder command(String program, Object... arguments) throws VolumeException {
        var all = new ArrayList<Object>(identity());
        Stream.of("client-mount-timeout", "rados-mon-op-timeout", "rados-osd-op-timeout")
                .forEach(option -> all.add("--" + option + '=' + TIMEOUT_SECONDS));
        all.addAll(List.of(arguments));
        return Programs.command(program, all.toArray());
    }

    String rbd(Object... arguments) throws IOException, InterruptedException {
        return check(Programs.pipe(command("rbd", arguments)));
    }

    /** Like {@link #rbd}, for the removal of something that may be gone. */
    void remove(Object... arguments) throws IOException, InterruptedException {
        Programs.Result result = Programs.pipe(command("rbd", arguments));
        if (result.status() != ENOENT || result.errors().contains("error opening pool")) {
            check(result);
        }
    }

    JsonNode query(String program, Object... arguments) throws IOException, InterruptedException {
        return json(check(Programs.pipe(command(
                program,
                Stream.concat(Stream.of(arguments), Stream.of("--format=json")).toArray()))));
    }

    private static JsonNode json(String text) {
        return AcsJson.mapper().readTree(text);
    }

    /** The message leaves out times and addresses, so that it stays the same while its cause does. */
    static String check(Programs.Result result) throws VolumeException {
        if (result.status() == 0) {
            return result.output().strip();
        }
        String errors = result.errors().strip();
        if (result.status() == ETIMEDOUT || result.status() < 0 || errors.contains("timed out")) {
            throw new VolumeException(Retry.ALWAYS, "Ceph does not answer");
        }
        if (PARSE_ERROR.matcher(errors).find()) {
            Matcher line = LINE_NUMBER.matcher(errors);
            throw new VolumeException(
                    Retry.ALWAYS,
                    "Ceph cannot parse " + (line.find() ? line.group() + " of " : "")
                            + "ceph-config; save it as ASCII without a byte order mark, do not indent section headers, and end its last line");
        }
        throw new VolumeException(
                Retry.ALWAYS,
                "Ceph has rejected a call: "
                        + errors.lines()
                                .filter(line -> !line.isBlank() && !line.matches("\\d{4}-\\d\\d-\\d\\d.*"))
                                .findFirst()
                                .orElse("status " + result.status()));
    }

    /** Null only if the pool exists and says that the image does not. */
    @Nullable Map<String, String> metadata(String image) throws IOException, InterruptedException {
        Programs.Result result = Programs.pipe(command("rbd", "image-meta", "list", spec(image), "--format=json"));
        if (result.status() == ENOENT && result.errors().contains("error opening image")) {
            return null;
        }
        var values = new TreeMap<String, String>();
        json(check(result)).forEachEntry((key, value) -> values.put(key, value.asString()));
        return values;
    }

    void setMetadata(String image, String key, Object value) throws IOException, InterruptedException {
        rbd("image-meta", "set", spec(image), key, value);
    }

    /** The addresses of the clients that have an image open. */
    List<String> watchers(String image) throws IOException, InterruptedException {
        return query("rbd", "status", spec(image))
                .path("watchers")
                .valueStream()
                .map(each -> each.path("address").asString())
                .toList();
    }

    void blocklist(String address) throws IOException, InterruptedException {
        blocklist(address, BLOCKLIST_SECONDS);
    }

    void blocklist(String address, long seconds) throws IOException, InterruptedException {
        check(Programs.pipe(command("ceph", "osd", "blocklist", "add", address, seconds)));
    }

    /** Why reads or writes may hang now; null if nothing is known. */
    @Nullable String problem(String image) throws InterruptedException {
        try {
            metadata(image);
            JsonNode checks = query("ceph", "health").path("checks");
            return STALLS.keySet().stream()
                    .filter(checks::has)
                    .map(STALLS::get)
                    .findFirst()
                    .orElse(null);
        } catch (IOException failure) {
            return failure.getMessage();
        }
    }
}
