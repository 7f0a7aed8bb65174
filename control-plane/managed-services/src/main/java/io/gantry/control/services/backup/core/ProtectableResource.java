package io.gantry.control.services.backup.core;

import java.util.Map;

/**
 * A resource that can be backed up.
 *
 * @param restoreMetadata its settings, by the names that {@code StartRestoreJob} takes
 */
public record ProtectableResource(String arn, Map<String, String> tags, Map<String, String> restoreMetadata) {
    public static final int MAX_TAGS = 50;
}
