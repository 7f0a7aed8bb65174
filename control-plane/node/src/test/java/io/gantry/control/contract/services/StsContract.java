package io.gantry.control.contract.services;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.sts.Iam;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Tag;

final class StsContract extends ServiceContract<StsClient> {
    private static final String ISSUER = "https://ci.test";
    private static final String ROLE = "arn:aws:iam::123456789012:role/deploy";

    StsContract() {
        super("sts", StsClient.class);
        global();
        read(c -> c.getCallerIdentity(_ -> {})).withoutPermission();
        write(c -> c.assumeRole(r -> r.roleArn(roleTrusting("AWS", "123456789012"))
                        .roleSessionName("ci")
                        .tags(tags(Tag::builder))))
                .on(ROLE)
                .needs("sts:TagSession", () -> ROLE);
        write(c -> c.assumeRoleWithWebIdentity(r -> r.roleArn(roleTrusting("Federated", provider()))
                        .roleSessionName("ci")
                        .webIdentityToken(secret(token()))))
                .withoutPermission();
        configure(
                "AssumeRole.*", e -> e.sensitive("Credentials.SecretAccessKey").sensitive("Credentials.SessionToken"));
        exempt("auth.unsigned", "AssumeRoleWithWebIdentity", "The token replaces the signature.");
    }

    private String roleTrusting(String type, String principal) {
        return new Iam(client(IamClient.class)).role("deploy", Iam.trust(type, principal));
    }

    private String provider() {
        return client(IamClient.class)
                .createOpenIDConnectProvider(r -> r.url(ISSUER).clientIDList("gantry"))
                .openIDConnectProviderArn();
    }

    /** Signs a token with a new key, which the provider publishes. */
    private String token() {
        try {
            ECKey key = new ECKeyGenerator(Curve.P_256).keyID("one").generate();
            node().documents = address -> CompletableFuture.completedFuture(
                    address.getPath().equals("/keys")
                            ? new JWKSet(key).toString()
                            : "{\"jwks_uri\":\"" + ISSUER + "/keys\"}");
            var jwt = new SignedJWT(
                    new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(),
                    new JWTClaimsSet.Builder()
                            .issuer(ISSUER)
                            .audience("gantry")
                            .subject("repo:shop")
                            .claim("exp", node().time.now().getEpochSecond() + 300)
                            .build());
            jwt.sign(new ECDSASigner(key));
            return jwt.serialize();
        } catch (JOSEException failure) {
            throw new AssertionError(failure);
        }
    }
}
