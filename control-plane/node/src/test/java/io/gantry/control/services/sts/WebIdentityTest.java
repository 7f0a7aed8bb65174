package io.gantry.control.services.sts;

import static io.gantry.control.TestNode.ACCOUNT;
import static io.gantry.control.TestNode.REGION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.gantry.control.TestNode;
import io.gantry.control.http.OutboundClient;
import io.gantry.control.http.OutboundPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityResponse;
import software.amazon.awssdk.services.sts.model.ExpiredTokenException;
import software.amazon.awssdk.services.sts.model.IdpCommunicationErrorException;
import software.amazon.awssdk.services.sts.model.InvalidIdentityTokenException;

/** The provider is a mock on the loopback, to which the test redirects every fetch. */
class WebIdentityTest {
    private final TestNode node = new TestNode();
    private final OutboundClient outbound =
            new OutboundClient(OutboundPolicy.DEFAULT, OutboundClient.Installation.NONE);
    private final List<String> fetched = new CopyOnWriteArrayList<>();
    private volatile ECKey published;
    private volatile int status = 200;
    private HttpServer provider;
    private String role;

    @BeforeEach
    void start() throws IOException, JOSEException {
        published = key("one");
        provider = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        provider.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            fetched.add(exchange.getRequestMethod() + ' ' + path);
            String body =
                    path.equals("/keys") ? new JWKSet(published).toString() : "{\"jwks_uri\":\"https://ci.test/keys\"}";
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        provider.start();
        node.documents = address -> outbound.get(
                URI.create("http://127.0.0.1:" + provider.getAddress().getPort() + address.getPath()),
                Duration.ofSeconds(30));
        Iam iam = Iam.of(node, ACCOUNT);
        String arn = iam.client()
                .createOpenIDConnectProvider(r -> r.url("https://ci.test").clientIDList("gantry"))
                .openIDConnectProviderArn();
        role = iam.role(
                "deploy",
                Iam.when(Iam.trust("Federated", arn), "StringLike", "ci.test:sub", "repo:shop:*"),
                Iam.allow("ecs:List*", "*"));
    }

    @AfterEach
    void stop() {
        outbound.close();
        provider.stop(0);
    }

    private static ECKey key(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer("https://ci.test")
                .audience("gantry")
                .subject("repo:shop:main")
                .claim("exp", node.time.now().getEpochSecond() + 300);
    }

    private AssumeRoleWithWebIdentityResponse assume(JWTClaimsSet.Builder claims, ECKey key) throws JOSEException {
        var jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), claims.build());
        jwt.sign(new ECDSASigner(key));
        return assume(jwt.serialize());
    }

    private AssumeRoleWithWebIdentityResponse assume(String token) {
        return node.client(StsClient.builder())
                .assumeRoleWithWebIdentity(
                        r -> r.roleArn(role).roleSessionName("ci").webIdentityToken(token));
    }

    @Test
    void aTrustedTokenGivesTheKeysOfTheRole() throws JOSEException {
        var answer = assume(claims(), published);
        assertThat(answer.subjectFromWebIdentityToken()).isEqualTo("repo:shop:main");
        EcsClient ecs = node.client(EcsClient.builder(), REGION, Iam.keys(answer.credentials()));
        assertThat(ecs.listClusters().clusterArns()).isEmpty();
        assertThatThrownBy(ecs::createCluster).hasMessageContaining("assumed-role/deploy/ci is not authorized");
        assume(claims(), published);
        assertThat(fetched).containsExactly("GET /.well-known/openid-configuration", "GET /keys");
    }

    @Test
    void otherTokensAreRejectedWithTheCause() {
        assertThatThrownBy(() -> assume(claims().subject("repo:other:main"), published))
                .hasMessageContaining("Not authorized to perform sts:AssumeRoleWithWebIdentity");
        assertThatThrownBy(() -> assume(claims().audience("other"), published))
                .hasMessageContaining("Incorrect token audience");
        assertThatThrownBy(() -> assume(claims().issuer("https://other.test"), published))
                .hasMessageContaining("No OpenIDConnect provider");
        assertThatThrownBy(() -> assume(claims().claim("exp", 1), published)).isInstanceOf(ExpiredTokenException.class);
        assertThatThrownBy(() -> assume(claims().claim("exp", null), published)).hasMessageContaining("no exp");
        assertThatThrownBy(() -> assume(claims().claim("nbf", node.time.now().getEpochSecond() + 200), published))
                .hasMessageContaining("not valid yet");
        assertThatThrownBy(() -> assume(claims(), key("one"))).hasMessageContaining("signature is not valid");
        assertThatThrownBy(() -> assume(new PlainJWT(claims().build()).serialize()))
                .isInstanceOf(InvalidIdentityTokenException.class);
        assertThatThrownBy(() -> assume("not a token")).isInstanceOf(InvalidIdentityTokenException.class);
    }

    @Test
    void aNewKeyIsFetchedAtMostEveryTenSecondsAndAnOutageKeepsTheOldOnes() throws JOSEException {
        assume(claims(), published);
        published = key("two");
        assertThatThrownBy(() -> assume(claims(), published)).isInstanceOf(InvalidIdentityTokenException.class);
        assertThat(fetched).hasSize(2);
        node.time.advance(Duration.ofSeconds(10));
        assume(claims(), published);
        status = 503;
        node.time.advance(Duration.ofSeconds(10));
        assertThatThrownBy(() -> assume(claims(), key("three"))).isInstanceOf(InvalidIdentityTokenException.class);
        assume(claims(), published);
        node.time.advance(Duration.ofMinutes(10));
        assertThatThrownBy(() -> assume(claims(), published))
                .isInstanceOf(IdpCommunicationErrorException.class)
                .hasMessageContaining("503");
    }
}
