package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.s3.core.BucketRow;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.PublicAccessBlockConfiguration;

/** Decides a request by the caller's policies and the bucket's. Thread-safe. */
public final class BucketAccess {
    private static final int MAX_CACHED_POLICIES = 1_000;

    /** Writes the access logs of load balancers as their account. A policy can also name it. */
    private static final String LOG_DELIVERY = "logdelivery.elasticloadbalancing.amazonaws.com";

    private static final BucketPolicy NO_POLICY = new BucketPolicy(new PolicyDocument("none", List.of()), false);
    private static final Principal ANONYMOUS = new Principal(
            "anonymous",
            "anonymous",
            PolicySet.of(List.of(), null),
            Map.of("aws:principaltype", List.of("Anonymous"), "aws:principalaccount", List.of("anonymous")),
            null);

    private final Authorizer authorizer;
    private final Map<String, BucketPolicy> policies = new ConcurrentHashMap<>();

    public BucketAccess(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    static String arn(String bucket, String key) {
        return "arn:aws:s3:::" + bucket + (key.isEmpty() ? "" : '/' + key);
    }

    /**
     * Throws a {@link WireException} unless the caller has a permission.
     *
     * @param bucket null if there is none, so that only the caller's policies count
     */
    void require(Caller caller, State root, @Nullable BucketRow bucket, Permission action) {
        Permission needed = action.with(SignatureKeys.of(caller, authorizer.nowMillis()));
        boolean anonymous = caller.identity().equals(Identity.ANONYMOUS);
        Principal principal = anonymous ? ANONYMOUS : authorizer.principal(root, caller.identity());
        if (bucket == null) {
            authorizer.require(caller, principal, List.of(needed));
            return;
        }
        String account =
                anonymous ? null : Callers.namespace(root, caller.identity()).account();
        boolean owner = bucket.account().equals(account);
        if (needed.action().endsWith("BucketPolicy")) {
            if (!owner) {
                throw denied("Only the bucket's account can manage its policy.");
            }
            if (Authorizer.isRoot(caller.identity())) {
                return; // No policy can lock the account out.
            }
        }
        BucketPolicy policy = policy(bucket);
        if (!owner
                && policy.isPublic()
                && Setting.PUBLIC_ACCESS
                        .of(bucket)
                        .map(PublicAccessBlockConfiguration::restrictPublicBuckets)
                        .orElse(false)) {
            throw denied("The bucket's policy is public, and RestrictPublicBuckets is set.");
        }
        authorizer.require(
                caller,
                withPolicy(principal, policy.document(), account, owner, caller.identity()),
                List.of(needed.with("s3:ResourceAccount", bucket.account())
                        .with("aws:ResourceAccount", bucket.account())));
    }

    private static Principal withPolicy(
            Principal principal, PolicyDocument policy, @Nullable String account, boolean owner, Identity caller) {
        Set<String> names = new HashSet<>(principal.names());
        if (caller.accessKey().equals(LOG_DELIVERY) && Authorizer.isRoot(caller)) {
            names.add("Service:" + LOG_DELIVERY);
        }
        Principal extended = principal.withPolicies(
                principal.policies().withResource(new PolicySet.ResourcePolicy(policy, names, account, owner, false)));
        Principal limit = principal.limit();
        return limit == null ? extended : extended.limitedBy(withPolicy(limit, policy, account, owner, caller));
    }

    BucketPolicy policy(BucketRow bucket) {
        String text = bucket.settings().get(Setting.POLICY);
        if (text == null) {
            return NO_POLICY;
        }
        if (policies.size() >= MAX_CACHED_POLICIES) {
            policies.clear();
        }
        return policies.computeIfAbsent(text, BucketPolicy::parse);
    }

    static WireException denied(String reason) {
        return new WireException(WireException.Kind.DENIED, "Access Denied. " + reason);
    }
}
