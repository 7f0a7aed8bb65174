package io.gantry.control.services.sns.core;

import io.gantry.control.kernel.resource.ResourceType;

/** The position of the last notification that a resource of another service has published. */
public record NotificationCursor(long position) {
    /** By the resource's ARN or id. */
    public static final ResourceType<NotificationCursor> TYPE = ResourceType.of(
                    "sns.notificationCursors", NotificationCursor.class, "The cursor", "AlreadyExists")
            .quota(100_000, "LimitExceeded")
            .build();
}
