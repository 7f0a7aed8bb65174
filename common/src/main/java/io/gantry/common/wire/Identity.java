package io.gantry.common.wire;

import org.jspecify.annotations.Nullable;

/**
 * Who signed a request, for which region and service.
 *
 * @param service the signing name of the service; empty if the request named none
 * @param role set for the temporary keys of a role
 * @param owner set for long-term keys other than the root key
 */
public record Identity(
        String accessKey,
        String region,
        String service,
        @Nullable AssumedRole role,
        @Nullable KeyOwner owner) {

    /** Whoever sends a request that needs no signature. */
    public static final Identity ANONYMOUS = new Identity("anonymous", "us-east-1", "");

    /** A machine that has presented a valid join token, as audit records name it. */
    public static final Identity JOIN_TOKEN = new Identity("join-token", "us-east-1", "");

    /** The holder of a key of the account. */
    public Identity(String accessKey, String region, String service) {
        this(accessKey, region, service, null, null);
    }

    /** The holder of a role's keys. */
    public Identity(String accessKey, String region, String service, AssumedRole role) {
        this(accessKey, region, service, role, null);
    }
}
