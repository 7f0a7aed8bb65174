package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.model.IpRange;
import io.gantry.worker.network.Blackhole;
import io.gantry.worker.network.Impairment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Validates the body of a fault injection request, with the messages of Amazon's agent. Each method throws
 * {@link IllegalArgumentException} with the message for the caller.
 */
final class FaultRequest {
    static final int LATENCY_ID = 1;
    static final int LOSS_ID = 2;

    /** Amazon's agent ignores the case of names, and unknown members. */
    private final Map<String, JsonNode> members = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    FaultRequest(String body) {
        if (body.isBlank()) {
            throw new IllegalArgumentException("required request body is missing");
        }
        JsonNode root;
        try {
            root = AcsJson.mapper().readTree(body);
        } catch (JacksonException invalid) {
            throw new IllegalArgumentException(
                    "request body is not valid JSON: " + invalid.getOriginalMessage(), invalid);
        }
        if (!root.isObject()) {
            throw new IllegalArgumentException("request body is not a JSON object");
        }
        root.properties().stream()
                .filter(member -> !member.getValue().isNull())
                .forEach(member -> members.put(member.getKey(), member.getValue()));
    }

    Blackhole blackhole() {
        int port = number("Port", 0, 65_535);
        boolean tcp = isFirst("Protocol", "tcp", "udp");
        boolean egress = isFirst("TrafficType", "egress", "ingress");
        return new Blackhole(egress, tcp, port, ranges("SourcesToFilter"));
    }

    Impairment latency() {
        int max = (int) Impairment.MAX_DELAY.toMillis();
        Duration delay = Duration.ofMillis(number("DelayMilliseconds", 0, max));
        Duration jitter = Duration.ofMillis(number("JitterMilliseconds", 0, max));
        var effect = new Impairment.Effect(0, delay, jitter, 0);
        if (!effect.delays()) {
            throw new IllegalArgumentException(
                    "required either DelayMilliseconds or JitterMilliseconds to be non-zero");
        }
        return impairment(LATENCY_ID, effect);
    }

    Impairment loss() {
        return impairment(LOSS_ID, Impairment.Effect.loss(number("LossPercent", 1, 100)));
    }

    private Impairment impairment(int id, Impairment.Effect effect) {
        List<IpRange> sources = ranges("Sources");
        if (sources.isEmpty()) {
            throw missing("Sources");
        }
        int flows = members.containsKey("FlowsPercent") ? number("FlowsPercent", 1, 100) : 100;
        return new Impairment(id, sources, ranges("SourcesToFilter"), flows, effect, null);
    }

    private JsonNode required(String name) {
        JsonNode value = members.get(name);
        if (value == null || text(value).isEmpty()) {
            throw missing(name);
        }
        return value;
    }

    private int number(String name, int min, int max) {
        JsonNode value = required(name);
        if (!value.isInt() || value.intValue() < min || value.intValue() > max) {
            throw invalid(name, value);
        }
        return value.intValue();
    }

    private boolean isFirst(String name, String first, String second) {
        JsonNode value = required(name);
        if (!List.of(first, second).contains(text(value))) {
            throw invalid(name, value);
        }
        return text(value).equals(first);
    }

    private List<IpRange> ranges(String name) {
        JsonNode list = members.get(name);
        if (list == null) {
            return List.of();
        }
        if (!list.isArray()) {
            throw invalid(name, list);
        }
        var ranges = new ArrayList<IpRange>();
        for (JsonNode value : list) {
            try {
                ranges.add(IpRange.parse(text(value)));
            } catch (IllegalArgumentException notAnAddress) {
                throw invalid(name, value);
            }
        }
        return ranges;
    }

    private static String text(JsonNode value) {
        return value.isString() ? value.stringValue() : value.toString();
    }

    private static IllegalArgumentException missing(String name) {
        return new IllegalArgumentException("required parameter " + name + " is missing");
    }

    private static IllegalArgumentException invalid(String name, JsonNode value) {
        return new IllegalArgumentException("invalid value " + text(value) + " for parameter " + name);
    }
}
