package io.gantry.worker.balancer.core;

import java.util.Map;

/** Typed access to attributes of the ELB API, which the control plane has validated. */
public record Attributes(Map<String, String> values) {
    public String text(String name, String fallback) {
        return values.getOrDefault(name, fallback);
    }

    public boolean flag(String name, boolean fallback) {
        String value = values.get(name);
        return value == null ? fallback : Boolean.parseBoolean(value);
    }

    /** Returns the fallback also for {@code off} and the empty text. */
    public int number(String name, int fallback) {
        String value = text(name, "");
        return value.isEmpty() || value.equals("off") ? fallback : Integer.parseInt(value);
    }

    public long millis(String name, int fallbackSeconds) {
        return 1000L * number(name, fallbackSeconds);
    }
}
