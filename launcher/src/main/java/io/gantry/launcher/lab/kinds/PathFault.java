package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FisAction;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.network.Impairment;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Task;

/** Packets between the tasks of two services are lost, delayed or throttled. */
record PathFault(@Nullable String service, String peer, Map<String, String> parameters) implements Fault {
    /** A capital B would mean bytes. */
    private static final Pattern BANDWIDTH =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?) ?([kKmMgG])(?:bit|bit/s|bps|b/s)");

    private static final long MIN_BITS_PER_SECOND = 8_000;
    private static final long MAX_BITS_PER_SECOND = 10_000_000_000L;

    static PathFault cut(Fields fields) {
        return parse(fields, Map.of("lossPercent", "100"));
    }

    static PathFault degradation(Fields fields) {
        double loss = Objects.requireNonNullElse(fields.percent("loss"), 0.0);
        long delay = millis(fields, "delay");
        long jitter = millis(fields, "jitter");
        long bits = bandwidth(fields);
        if (loss == 0 && delay + jitter + bits == 0) {
            throw fields.invalid("kind", "degrade-path needs loss, delay, jitter or bandwidth");
        }
        return parse(
                fields,
                Map.of(
                        "lossPercent", BigDecimal.valueOf(loss).toPlainString(),
                        "delayMilliseconds", Long.toString(delay),
                        "jitterMilliseconds", Long.toString(jitter),
                        "bitsPerSecond", Long.toString(bits)));
    }

    private static PathFault parse(Fields fields, Map<String, String> parameters) {
        return new PathFault(fields.text("service"), fields.required("peer", fields.text("peer")), parameters);
    }

    private static long millis(Fields fields, String key) {
        return Objects.requireNonNullElse(fields.duration(key, Duration.ZERO, Impairment.MAX_DELAY), Duration.ZERO)
                .toMillis();
    }

    private static long bandwidth(Fields fields) {
        String text = fields.text("bandwidth");
        if (text == null) {
            return 0;
        }
        Matcher parts = BANDWIDTH.matcher(text);
        long bits = 0;
        if (parts.matches()) {
            int power = "kmg".indexOf(parts.group(2).toLowerCase(Locale.ROOT)) + 1;
            bits = Math.round(Double.parseDouble(parts.group(1)) * Math.pow(1_000, power));
        }
        if (bits < MIN_BITS_PER_SECOND || bits > MAX_BITS_PER_SECOND) {
            throw fields.invalid("bandwidth", "must be from 8kbit to 10Gbit, such as 1Mbit, not '%s'".formatted(text));
        }
        return bits;
    }

    @Override
    public List<String> services() {
        return service == null ? List.of(peer) : List.of(service, peer);
    }

    @Override
    public void validate(Environment environment, Duration duration) {
        for (String name : List.of(environment.serviceOr(service), peer)) {
            if (!environment.runningTasks(name).stream().allMatch(PathFault::hasAddress)) {
                throw new Failure(
                        "This fault needs network mode awsvpc, which service %s does not use.".formatted(name));
            }
        }
        environment.fis().preview(action(environment, duration));
    }

    private static boolean hasAddress(Task task) {
        return task.attachments().stream()
                .flatMap(attachment -> attachment.details().stream())
                .anyMatch(detail -> detail.name().equals("privateIPv4Address"));
    }

    @Override
    public Injection start(Environment environment, Duration duration) {
        return environment
                .fis()
                .start(action(environment, duration))
                .awaitStart(_ -> List.of(environment.serviceOr(service), peer));
    }

    private FisAction action(Environment environment, Duration duration) {
        var targets = Map.of(
                "Services", environment.target(environment.serviceOr(service)), "Peers", environment.target(peer));
        return new FisAction("gantry:ecs:degrade-path", parameters, targets).lasting(duration);
    }
}
