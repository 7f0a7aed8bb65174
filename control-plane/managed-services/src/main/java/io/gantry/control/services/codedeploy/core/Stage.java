package io.gantry.control.services.codedeploy.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The stages of a deployment, in order. */
public enum Stage {
    BEFORE_INSTALL("BeforeInstall"),
    INSTALL("Install"),
    AFTER_INSTALL("AfterInstall"),
    ALLOW_TEST_TRAFFIC("AllowTestTraffic"),
    AFTER_ALLOW_TEST_TRAFFIC("AfterAllowTestTraffic"),
    READY_WAIT(null),
    BEFORE_ALLOW_TRAFFIC("BeforeAllowTraffic"),
    ALLOW_TRAFFIC("AllowTraffic"),
    AFTER_ALLOW_TRAFFIC("AfterAllowTraffic"),
    TERMINATION_WAIT(null);

    private final @Nullable String event;

    Stage(@Nullable String event) {
        this.event = event;
    }

    /** The name of its lifecycle event; null for a wait. */
    public @Nullable String event() {
        return event;
    }

    /** Whether an AppSpec may name a hook for it. */
    public boolean hasHook() {
        return event != null && (event.startsWith("Before") || event.startsWith("After"));
    }

    /** Null after the last stage. */
    public @Nullable Stage next() {
        return Arrays.stream(values())
                .filter(each -> each.compareTo(this) > 0)
                .findFirst()
                .orElse(null);
    }
}
