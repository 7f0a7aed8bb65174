package io.gantry.launcher.lab.inject;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FaultKind;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.worker.network.Impairment;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Packets between the tasks of two services are lost in part, delayed or throttled. */
public final class DegradePath implements FaultKind {
    /** A capital B would mean bytes. */
    private static final Pattern BANDWIDTH =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?) ?([kKmMgG])(?:bit|bit/s|bps|b/s)");

    private static final long MIN_BITS_PER_SECOND = 8_000;
    private static final long MAX_BITS_PER_SECOND = 10_000_000_000L;

    @Override
    public String name() {
        return "degrade-path";
    }

    @Override
    public Fault parse(Fields fields) {
        double loss = Objects.requireNonNullElse(fields.percent("loss"), 0.0);
        var effect = new Impairment.Effect(loss, delay(fields, "delay"), delay(fields, "jitter"), bandwidth(fields));
        if (loss == 0 && !effect.delays() && effect.bitsPerSecond() == 0) {
            throw fields.invalid("kind", "degrade-path needs loss, delay, jitter or bandwidth");
        }
        return PathFault.parse(fields, effect);
    }

    private static Duration delay(Fields fields, String key) {
        return Objects.requireNonNullElse(fields.duration(key, Duration.ZERO, Impairment.MAX_DELAY), Duration.ZERO);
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
    public void heal(Environment environment, Map<String, String> entry) {
        PathFault.heal(entry);
    }
}
