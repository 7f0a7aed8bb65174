package io.gantry.control.services.iam.core;

import java.util.List;

/**
 * An OpenID Connect provider.
 *
 * @param url the issuer without {@code https://}; it is the row's id
 * @param clientIds the audiences that tokens may have
 * @param thumbprints SHA-1 hashes of certificates, in hexadecimal
 */
public record OidcProvider(String url, List<String> clientIds, List<String> thumbprints) {
    public OidcProvider {
        clientIds = clientIds.stream().distinct().toList();
        thumbprints = List.copyOf(thumbprints);
    }

    public String arn(String account) {
        return IamState.arn(account, "oidc-provider/" + url);
    }
}
