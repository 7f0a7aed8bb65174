package io.gantry.control.aws;

import io.gantry.control.kernel.state.AccountKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;

/**
 * Recognizes accounts that are not in this installation. Files written for AWS name such accounts, and their ARNs
 * resolve by name in the caller's own account.
 */
public final class ForeignAccounts {
    private ForeignAccounts() {}

    /** Whether an account is neither the caller's nor another tenant's. */
    public static boolean isForeign(RequestContext context, String account) {
        return isForeign(context.node().replica().state(), context.region().account(), account);
    }

    /** The same in the installation's state, for the caller's account {@code own}. */
    public static boolean isForeign(State root, String own, String account) {
        InstallationIdentity home = root.realm();
        return !account.equals(own)
                && (home == null || !home.account().equals(account))
                && root.get(AccountKeys.TABLE)
                        .streamFrom("")
                        .noneMatch(key -> key.getValue().account().equals(account));
    }
}
