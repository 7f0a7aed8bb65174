package io.gantry.launcher.lab;

import io.gantry.common.config.MalformedTextException;
import io.gantry.common.config.Settings;
import io.gantry.common.config.TextFile;
import io.gantry.launcher.lab.Experiment.Scheduled;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.lab.kinds.FaultKind;
import io.gantry.launcher.lab.kinds.FisTemplate;
import io.gantry.launcher.lab.load.Load;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parses and validates an experiment file. */
final class ExperimentFile {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final int MAX_FAULTS = 50;
    private static final int MAX_PORT = 65_535;
    private static final int DEFAULT_RATE = 20;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration DEFAULT_AT = Duration.ofSeconds(5);
    private static final Duration DEFAULT_AFTER_FAULTS = Duration.ofSeconds(20);

    /** A recovery counts once a second has passed without errors. */
    private static final Duration CONFIRMATION = Duration.ofSeconds(1);

    private ExperimentFile() {}

    /** {@code templates} tells how long a FIS template takes. */
    static Experiment read(Path file, Function<FisTemplate, Duration> templates) {
        try {
            return parse(file.toString(), TextFile.read(file), templates);
        } catch (NoSuchFileException missing) {
            throw new Failure("There is no file %s.".formatted(file), missing);
        } catch (MalformedTextException malformed) {
            throw new Failure(String.valueOf(malformed.getMessage()), malformed);
        } catch (IOException unreadable) {
            throw new Failure("Cannot read %s: %s".formatted(file, unreadable), unreadable);
        }
    }

    static Experiment parse(String source, String text, Function<FisTemplate, Duration> templates) {
        Fields root = Fields.parse(source, text);
        String name = root.text("name");
        String cluster = root.text("cluster");
        String service = root.text("service");
        String url = root.text("url");
        Duration duration = root.duration("duration", Fault.MIN_DURATION, Fault.MAX_DURATION);
        Fields load = root.mapping("load");
        List<Fields> faultFields = root.mappings("faults");
        Fields expect = root.mapping("expect");
        root.rejectUnknownKeys();

        if (name == null || !NAME.matcher(name).matches()) {
            throw root.invalid(
                    "name",
                    (name == null ? "is missing; it " : "")
                            + "must be 1 to 64 letters, digits, dots, hyphens or underscores, as in zone-loss");
        }
        if (url == null && service == null) {
            throw root.invalid("service", "or url is missing");
        }
        if (faultFields.isEmpty() || faultFields.size() > MAX_FAULTS) {
            throw root.invalid("faults", "must list 1 to %d faults".formatted(MAX_FAULTS));
        }
        List<Scheduled> faults = faultFields.stream()
                .map(fields -> fault(fields, templates))
                .sorted(Comparator.comparing(Scheduled::at))
                .toList();
        Map<Measure, Double> limits = limits(expect);
        if (limits.isEmpty()) {
            throw root.invalid("expect", "must set at least one limit, such as error-rate: 1%");
        }
        String path = path(load, url != null);
        return new Experiment(
                name,
                cluster,
                service,
                url == null ? null : url(root, "url", url),
                path,
                load(load, seconds(root, duration, faults, limits)),
                faults,
                limits);
    }

    private static Scheduled fault(Fields fields, Function<FisTemplate, Duration> templates) {
        String name = fields.required("kind", fields.text("kind"));
        FaultKind kind = FaultKind.ALL.stream()
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> fields.invalid("kind", "must be one of %s, not '%s'".formatted(kindNames(), name)));
        Duration at = Objects.requireNonNullElse(fields.duration("at", Duration.ZERO, Fault.MAX_DURATION), DEFAULT_AT);
        Duration duration = kind.hasDuration()
                ? fields.duration("duration", Fault.MIN_DURATION, Fault.MAX_DURATION)
                : Duration.ZERO;
        Fault fault = kind.parser().apply(fields);
        fields.rejectUnknownKeys();
        return new Scheduled(
                kind,
                fault,
                at,
                fault instanceof FisTemplate template
                        ? templates.apply(template)
                        : fields.required("duration", duration));
    }

    private static String kindNames() {
        return FaultKind.ALL.stream().map(FaultKind::name).collect(Collectors.joining(", "));
    }

    private static Map<Measure, Double> limits(Fields expect) {
        var limits = new EnumMap<Measure, Double>(Measure.class);
        for (Measure measure : Measure.values()) {
            Double limit = measure.parse(expect);
            if (limit != null) {
                limits.put(measure, limit);
            }
        }
        expect.rejectUnknownKeys();
        return limits;
    }

    /** The load must outlast the faults, and the recovery that the expectations allow. */
    private static int seconds(
            Fields root, @Nullable Duration written, List<Scheduled> faults, Map<Measure, Double> limits) {
        Duration lastEnd = Collections.max(faults.stream().map(Scheduled::end).toList());
        double recovery = limits.entrySet().stream()
                .filter(limit -> limit.getKey().isRecovery())
                .mapToDouble(Map.Entry::getValue)
                .max()
                .orElse(0);
        Duration lastRecovery = faults.getLast().at().plusMillis(Math.round(recovery * 1_000));
        Duration needed = Collections.max(List.of(lastEnd, lastRecovery)).plus(CONFIRMATION);
        if (needed.compareTo(Fault.MAX_DURATION) > 0) {
            throw root.invalid(
                    "faults", "and their time to recover must end before " + Durations.span(Fault.MAX_DURATION));
        }
        if (written != null && written.compareTo(needed) < 0) {
            throw root.invalid(
                    "duration",
                    "must be at least %s, to cover the faults and their time to recover"
                            .formatted(Durations.span(needed)));
        }
        Duration chosen =
                written != null ? written : Collections.max(List.of(needed, lastEnd.plus(DEFAULT_AFTER_FAULTS)));
        return (int) Math.min(Math.ceilDiv(chosen.toMillis(), 1_000), Fault.MAX_DURATION.toSeconds());
    }

    private static Load load(Fields fields, int seconds) {
        int rate = Objects.requireNonNullElse(fields.integer("rate", 1, Load.MAX_RATE), DEFAULT_RATE);
        Duration timeout = Objects.requireNonNullElse(
                fields.duration("timeout", Duration.ofMillis(10), Duration.ofMinutes(1)), DEFAULT_TIMEOUT);
        var load = new Load(rate, timeout, seconds, fields.flag("insecure"));
        fields.rejectUnknownKeys();
        if (rate * timeout.toMillis() > Load.MAX_OPEN_REQUESTS * 1_000L) {
            throw fields.invalid(
                    "timeout", "times rate must not exceed %d open requests".formatted(Load.MAX_OPEN_REQUESTS));
        }
        if (load.requests() > Load.MAX_REQUESTS) {
            throw fields.invalid(
                    "rate",
                    "times the duration of %d s must not exceed %d requests".formatted(seconds, Load.MAX_REQUESTS));
        }
        return load;
    }

    private static String path(Fields load, boolean hasUrl) {
        String path = load.text("path");
        if (path == null) {
            return "/";
        }
        if (hasUrl) {
            throw load.invalid("path", "cannot be combined with url; append it there");
        }
        if (!path.startsWith("/")) {
            throw load.invalid("path", "must start with /");
        }
        url(load, "path", "http://host" + path);
        return path;
    }

    private static URI url(Fields fields, String key, String text) {
        try {
            var url = new URI(Settings.lowerCaseScheme(text));
            if (url.getHost() == null
                    || url.getPort() == 0
                    || url.getPort() > MAX_PORT
                    || !("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                throw fields.invalid(key, "must look like http://host:8080/path");
            }
            if (url.getUserInfo() != null) {
                throw fields.invalid(key, "must not contain a user or password");
            }
            return url.getRawPath().isEmpty() && url.getRawQuery() == null ? url.resolve("/") : url;
        } catch (URISyntaxException malformed) {
            throw fields.invalid(key, "is malformed: " + malformed.getReason());
        }
    }
}
