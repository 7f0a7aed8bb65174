package io.gantry.control.services.ecr;

import static io.gantry.control.services.ecr.RegistryClient.digest;
import static io.gantry.control.services.ecr.RegistryClient.index;
import static io.gantry.control.services.ecr.RegistryClient.manifest;
import static io.gantry.control.services.ecr.RegistryClient.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.services.ecr.core.EcrState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.iam.IamClient;

final class RegistryTest {
    private static final String OTHER = "222222222222";

    private final TestNode node = new TestNode();
    private final EcrClient ecr = node.client(EcrClient.builder());
    private final RegistryClient client = new RegistryClient(node, ecr);

    @BeforeEach
    void createRepository() {
        ecr.createRepository(r -> r.repositoryName("team/app"));
    }

    private static void assertError(HttpReply reply, int status, String code) {
        assertThat(text(reply)).contains('"' + code + '"');
        assertThat(reply.status()).isEqualTo(status);
    }

    @Test
    void aChunkedUploadContinuesOnAnotherNodeAndIsServedInRanges() throws Exception {
        String upload = client.startUpload("team/app");
        assertThat(client.send("PATCH", upload, "0123", "content-range", "0-3").headers())
                .containsEntry("range", "0-3");
        assertError(client.send("PATCH", upload, "0123", "content-range", "0-3"), 416, "BLOB_UPLOAD_INVALID");
        assertError(client.send("PATCH", upload, "45", "content-range", "4-6"), 400, "SIZE_INVALID");

        var other = new RegistryClient(new TestNode(node.log.state(), node.context.storage()), client.token());
        other.node().context.keyring().merge(node.context.keyring().merge(List.of()));
        String blob = "/v2/team/app/blobs/" + digest("0123456789");
        assertThat(other.get(upload).headers()).containsEntry("range", "0-3");
        assertThat(other.send("PATCH", upload, "456").status()).isEqualTo(202);
        assertError(other.get(blob), 404, "BLOB_UNKNOWN");
        assertThat(other.send("PUT", upload + "?digest=" + digest("0123456789").replace(":", "%3A"), "789")
                        .headers())
                .containsEntry("location", blob);

        assertThat(text(other.get(blob))).isEqualTo("0123456789");
        Map.of("2-7", "234567", "7-", "789", "-4", "6789", "9-99", "9")
                .forEach((range, bytes) -> assertThat(text(other.send("GET", blob, "", "range", "bytes=" + range)))
                        .isEqualTo(bytes));
        assertError(other.send("GET", blob, "", "range", "bytes=10-"), 416, "RANGE_INVALID");
    }

    @Test
    void wrongDigestsAndMissingPartsAreRejected() {
        assertError(
                client.send("PUT", client.startUpload("team/app") + "?digest=" + digest("a"), "b"),
                400,
                "DIGEST_INVALID");
        assertError(client.send("PUT", client.startUpload("team/app"), "b"), 400, "DIGEST_INVALID");
        assertError(client.get("/v2/team/app/blobs/" + digest("a")), 404, "BLOB_UNKNOWN");
        assertError(client.putManifest("team/app", "1", manifest("a")), 400, "MANIFEST_BLOB_UNKNOWN");
        assertError(client.putManifest("team/app", "1", index("a")), 400, "MANIFEST_BLOB_UNKNOWN");
        assertError(client.putManifest("team/app", digest("a"), manifest("a")), 400, "DIGEST_INVALID");
        assertError(client.putManifest("team/app", "1", "[".repeat(100_000)), 400, "MANIFEST_INVALID");
        assertError(client.putManifest("team/app", "1", " ".repeat(5 << 20)), 413, "MANIFEST_INVALID");
        assertError(client.putManifest("missing", "1", manifest("a")), 404, "NAME_UNKNOWN");
        assertThat(ecr.listImages(r -> r.repositoryName("team/app")).imageIds()).isEmpty();
    }

    @Test
    void manifestsKeepTheirBytesAndTagsArePaged() {
        String digest = client.push("team/app", "layer", "b");
        assertThat(client.putManifest("team/app", "b", manifest("layer")).status())
                .isEqualTo(201);
        assertThat(client.putManifest("team/app", "a", index(manifest("layer"))).status())
                .isEqualTo(201);
        assertThat(text(client.get("/v2/team/app/manifests/" + digest))).isEqualTo(manifest("layer"));
        assertThat(client.get("/v2/team/app/manifests/a").contentType())
                .isEqualTo("application/vnd.oci.image.index.v1+json");
        HttpReply first = client.get("/v2/team/app/tags/list?n=1");
        assertThat(text(first)).contains("[\"a\"]");
        assertThat(text(client.get(first.headers().get("link").replaceAll("<|>.*", ""))))
                .contains("[\"b\"]");
        assertError(client.send("DELETE", "/v2/team/app/manifests/" + digest, ""), 403, "DENIED");
    }

    @Test
    void aLayerIsMountedOnlyFromARepositoryThatTheCallerMayRead() {
        client.push("team/app", "shared", "1");
        ecr.createRepository(r -> r.repositoryName("copy"));
        var key = TestUsers.denied(node, "ecr:*", "arn:aws:ecr:*:*:repository/team/app");
        var user = new RegistryClient(node, node.client(EcrClient.builder(), TestNode.REGION, key));
        assertThat(user.send("POST", "/v2/copy/blobs/uploads/?from=team%2Fapp&mount=" + digest("shared"), "")
                        .status())
                .isEqualTo(202);
        assertThat(user.get("/v2/copy/blobs/" + digest("shared")).status()).isEqualTo(404);
    }

    @Test
    void aMountedLayerOutlivesItsSource() {
        client.push("team/app", "shared", "1");
        ecr.createRepository(r -> r.repositoryName("copy"));
        String mount = "/v2/copy/blobs/uploads/?from=team%2Fapp&mount=";
        assertThat(client.send("POST", mount + digest("shared"), "").status()).isEqualTo(201);
        assertThat(client.send("POST", mount + digest("absent"), "").status()).isEqualTo(202);
        ecr.deleteRepository(r -> r.repositoryName("team/app").force(true));
        assertThat(text(client.get("/v2/copy/blobs/" + digest("shared")))).isEqualTo("shared");
        assertThat(EcrState.contents(node.log.state())).hasSize(1);
    }

    @Test
    void abandonedUploadsUnusedLayersAndTokensExpire() {
        client.push("team/app", "kept", "1");
        String deleted = client.push("team/app", "deleted", "2");
        assertThat(client.send("DELETE", "/v2/team/app/manifests/" + deleted, "")
                        .status())
                .isEqualTo(202);
        String upload = client.startUpload("team/app");
        client.send("PATCH", upload, "abandoned");
        node.time.advance(Duration.ofHours(25));

        assertError(client.get("/v2/"), 401, "UNAUTHORIZED");
        var again = new RegistryClient(node, ecr);
        assertError(again.get(upload), 404, "BLOB_UPLOAD_UNKNOWN");
        assertError(again.get("/v2/team/app/blobs/" + digest("deleted")), 404, "BLOB_UNKNOWN");
        assertThat(text(again.get("/v2/team/app/blobs/" + digest("kept")))).isEqualTo("kept");
        assertThat(text(again.get("/v2/team/app/blobs/" + digest("{}")))).isEqualTo("{}");
    }

    @Test
    void aTokenHasTheCurrentRightsOfItsUser() {
        client.push("team/app", "layer", "1");
        IamClient iam = node.client(IamClient.builder());
        iam.createUser(r -> r.userName("ci"));
        var key = iam.createAccessKey(r -> r.userName("ci")).accessKey();
        iam.attachUserPolicy(
                r -> r.userName("ci").policyArn("arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly"));
        var user = new RegistryClient(
                node,
                node.client(
                        EcrClient.builder(),
                        TestNode.REGION,
                        AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey())));
        assertThat(user.get("/v2/team/app/manifests/1").status()).isEqualTo(200);
        assertError(user.putManifest("team/app", "2", manifest("layer")), 403, "DENIED");
        iam.deleteAccessKey(r -> r.userName("ci").accessKeyId(key.accessKeyId()));
        assertError(user.get("/v2/team/app/manifests/1"), 401, "UNAUTHORIZED");

        String login = new String(Base64.getDecoder().decode(client.token()), StandardCharsets.UTF_8);
        for (String wrong : List.of(login + "A", login.replace("AWS:e", "AWS:f"), "AWS:", "")) {
            HttpReply reply = new RegistryClient(
                            node, Base64.getEncoder().encodeToString(wrong.getBytes(StandardCharsets.UTF_8)))
                    .get("/v2/");
            assertError(reply, 401, "UNAUTHORIZED");
            assertThat(reply.headers().get("www-authenticate")).startsWith("Basic ");
        }
    }

    @Test
    void aLoginOfAnotherRegistryIsNotReportedAsExpired() {
        String login = Base64.getEncoder().encodeToString("u:wrong".getBytes(StandardCharsets.UTF_8));
        HttpReply reply = new RegistryClient(node, login).get("/v2/");

        assertError(reply, 401, "UNAUTHORIZED");
        assertThat(new String(reply.body(), StandardCharsets.UTF_8))
                .contains("ecr:GetAuthorizationToken", "repositoryCredentials")
                .doesNotContain("expired");
    }

    @Test
    void anotherAccountHasItsOwnRegistryAndNeedsARepositoryPolicyForOurs() {
        client.push("team/app", "ours", "1");
        EcrClient theirs = node.client(EcrClient.builder(), "eu-west-1", OTHER);
        String uri = theirs.createRepository(r -> r.repositoryName("team/app"))
                .repository()
                .repositoryUri();
        assertThat(theirs.getAuthorizationToken().authorizationData().getFirst().proxyEndpoint() + "/team/app")
                .endsWith("://" + uri);
        var tenant = new RegistryClient(node, theirs);
        String path = uri.substring(uri.indexOf('/') + 1);
        String digest = tenant.push(path, "theirs", "1");
        assertThat(theirs.listImages(r -> r.repositoryName("team/app"))
                        .imageIds()
                        .getFirst()
                        .imageDigest())
                .isEqualTo(digest);

        assertError(client.get("/v2/" + path + "/manifests/1"), 403, "DENIED");
        assertError(tenant.get("/v2/team/app/manifests/1"), 403, "DENIED");
        assertThat(tenant.send("POST", "/v2/" + path + "/blobs/uploads/?from=team/app&mount=" + digest("ours"), "")
                        .status())
                .isEqualTo(202);
        ecr.setRepositoryPolicy(r -> r.repositoryName("team/app").policyText("""
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "ecr:BatchGetImage",
                  "Principal": {"AWS": "arn:aws:iam::222222222222:root"}}]}"""));
        assertThat(text(tenant.get("/v2/team/app/manifests/1"))).isEqualTo(manifest("ours"));
        assertError(tenant.putManifest("team/app", "2", manifest("ours")), 403, "DENIED");
    }
}
