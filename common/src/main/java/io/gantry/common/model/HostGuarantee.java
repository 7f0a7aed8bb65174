package io.gantry.common.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A promise to tasks that only some hosts can keep. A worker registers the {@link #capability} of each that it
 * enforces. Elsewhere a task runs without it, unless the operator requires it.
 */
public enum HostGuarantee {
    VOLUME_ENCRYPTION("the encryption of EBS volumes"),
    EPHEMERAL_STORAGE("the limit of ephemeral storage"),
    TRAFFIC_ENCRYPTION("the encryption of traffic between workers");

    /** The node setting that lists the guarantees that are placement requirements. */
    public static final String SETTING = "required-guarantees";

    private final String description;

    HostGuarantee(String description) {
        this.description = description;
    }

    /**
     * Reads an {@link #id}, in any case and with hyphens or underscores.
     *
     * @throws IllegalArgumentException if there is no such guarantee
     */
    public static HostGuarantee parse(String text) {
        for (HostGuarantee each : values()) {
            if (each.id().equalsIgnoreCase(text.replace('_', '-'))) {
                return each;
            }
        }
        throw new IllegalArgumentException("expected one of %s, not '%s'"
                .formatted(Arrays.stream(values()).map(HostGuarantee::id).collect(Collectors.joining(", ")), text));
    }

    /** The name in settings and attributes, such as {@code volume-encryption}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A noun phrase for messages. */
    public String description() {
        return description;
    }

    /** The attribute of a worker that enforces this. */
    public String capability() {
        return "gantry.capability." + id();
    }

    /** The attribute of a task that asks for this and runs without it. */
    public String notEnforcedAttribute() {
        return "gantry.not-enforced." + id();
    }
}
