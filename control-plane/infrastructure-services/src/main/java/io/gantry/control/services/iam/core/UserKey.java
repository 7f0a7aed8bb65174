package io.gantry.control.services.iam.core;

import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;

/**
 * An access key of a user, who exists as long as the key does.
 *
 * @param user the user's row id
 */
public record UserKey(AccessKey key, String account, String user, boolean active, long createdAtMillis) {}
