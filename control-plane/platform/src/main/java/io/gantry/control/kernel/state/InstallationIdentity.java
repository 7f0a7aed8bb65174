package io.gantry.control.kernel.state;

import io.gantry.common.model.Arn;

/**
 * What makes an installation itself. Only the root key changes after it is founded.
 *
 * @param region the region in all ARNs, for instance {@code us-east-1}
 * @param account the twelve digits of the account in all ARNs
 * @param rootKey the credentials that may do everything
 */
public record InstallationIdentity(String region, String account, AccessKey rootKey) {

    /** Where requests go that are signed for the region of the installation, with its own keys. */
    public AccountRegion home() {
        return new AccountRegion(region, account);
    }

    /** The same installation as another region or account sees it. */
    public InstallationIdentity in(AccountRegion namespace) {
        return new InstallationIdentity(namespace.region(), namespace.account(), rootKey);
    }

    public InstallationIdentity withRootKey(AccessKey key) {
        return new InstallationIdentity(region, account, key);
    }

    /** The full name of the root user, who owns everything as long as there are no others. */
    public String root() {
        return new Arn("iam", "", account, "root").toString();
    }

    /**
     * A key pair that requests are signed with.
     *
     * @param id the public part
     * @param secret the private part
     */
    public record AccessKey(String id, String secret) {

        @Override
        public String toString() {
            return "AccessKey[" + id + "]";
        }
    }
}
