package io.gantry.control.aws;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;

/**
 * The caller's account and region, in which the names in a request resolve.
 *
 * @param root the state of the installation
 * @param state of the caller's account and region
 * @param action the operation's own action, such as {@code ecs:RunTask}; empty in a handler
 * @param accessKey the id of the caller's key
 */
public record Scope(State root, State state, AccountRegion region, String action, String accessKey) {
    /** The operation's own action on a resource. */
    public Permission on(String resource) {
        return Permission.of(action, resource);
    }

    /** The ARN of a resource in the caller's account and region. */
    public String arn(String service, String resource) {
        return new Arn(service, region.region(), region.account(), resource).toString();
    }

    public Scope withAction(String other) {
        return new Scope(root, state, region, other, accessKey);
    }

    /** The caller's account in the home region, which holds the global resources. */
    public Scope global() {
        var home = new AccountRegion(Check.present(root.realm(), "realm").region(), region.account());
        return home.equals(region) ? this : new Scope(root, root.in(home), home, action, accessKey);
    }

    /** Whether an ARN with this account means the caller's own; see {@link ForeignAccounts}. */
    public boolean resolvesAccount(String account) {
        return account.equals(region.account())
                || (account.matches("\\d{12}") && ForeignAccounts.isForeign(root, region.account(), account));
    }
}
