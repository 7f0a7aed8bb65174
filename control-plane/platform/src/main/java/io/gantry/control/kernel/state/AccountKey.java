package io.gantry.control.kernel.state;

import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;

/**
 * A key pair that operators have made for an account.
 *
 * @param account whose requests are signed with it
 */
public record AccountKey(AccessKey key, String account, long createdAtMillis) {}
