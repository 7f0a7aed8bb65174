package io.gantry.control.aws.auth;

import io.gantry.common.wire.Identity;
import io.gantry.common.wire.SigV4;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One kind of principal, such as IAM users or tasks. {@code Modules} lists all kinds. */
public interface PrincipalSource {
    /** The active long-term key with this id, with its owner; null if it is not of this kind. */
    default SigV4.@Nullable Key findKey(State root, String accessKeyId) {
        return null;
    }

    /** The principal of an authenticated caller; null if it is not of this kind or no longer exists. */
    @Nullable Principal findPrincipal(State root, Identity caller);

    /**
     * Replaces another spelling of a principal's name in a permission, such as a passed role's, by each ARN that it can
     * mean.
     */
    default List<Permission> resolve(State root, String account, Permission permission) {
        return List.of(permission);
    }

    /**
     * A service's session of a role; null if the work names none, or one that never existed. Throws if the role was
     * deleted or does not trust the service, or with {@code strict} if it never existed.
     */
    default @Nullable Identity assume(State root, AccountRegion region, Delegation work, boolean strict) {
        return null;
    }
}
