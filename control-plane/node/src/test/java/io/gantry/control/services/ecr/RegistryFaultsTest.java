package io.gantry.control.services.ecr;

import static io.gantry.control.services.ecr.RegistryClient.digest;
import static io.gantry.control.services.ecr.RegistryClient.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.FaultyStore;
import io.gantry.control.TestNode;
import io.gantry.control.admin.backup.StoredItems;
import io.gantry.control.aws.core.StoredItem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;

final class RegistryFaultsTest {
    private static final String LAYER = "/v2/app/blobs/" + digest("layer");
    private static final String MANIFEST = "/v2/app/manifests/1";

    private final FaultyStore store = new FaultyStore();
    private final TestNode node = store.node();
    private final EcrClient ecr = node.client(EcrClient.builder());
    private final RegistryClient client = new RegistryClient(node, ecr);

    RegistryFaultsTest() {
        ecr.createRepository(r -> r.repositoryName("app"));
        client.push("app", "layer", "1");
    }

    private static void assertError(HttpReply reply, int status, String code, String message) {
        assertThat(text(reply)).contains('"' + code + '"', message);
        assertThat(reply.status()).isEqualTo(status);
    }

    private HttpReply upload() {
        return client.send("POST", "/v2/app/blobs/uploads/?digest=" + digest("new"), "new");
    }

    private void assertUnchanged() {
        assertThat(client.get("/v2/app/blobs/" + digest("new")).status()).isEqualTo(404);
        assertThat(text(client.get(LAYER))).isEqualTo("layer");
    }

    @Test
    void aFullStoreRejectsPushesAndServesPulls() {
        node.context.storage().limits().measured(Map.of(TestNode.ACCOUNT, 16L << 20));
        assertError(upload(), 403, "DENIED", "object-quota");
        assertUnchanged();
    }

    @Test
    void anUnreachableStoreIsNamed() {
        store.unreachable = true;
        for (HttpReply reply : List.of(upload(), client.get(LAYER), client.get(MANIFEST))) {
            assertError(reply, 503, "UNAVAILABLE", "object store is not available");
        }
        store.unreachable = false;
        assertUnchanged();
    }

    @Test
    void aCorruptedBlobIsNotServed() {
        store.corrupt = true;
        assertError(client.get(LAYER), 500, "UNKNOWN", "is corrupted");
        assertError(client.get(MANIFEST), 500, "UNKNOWN", "is corrupted");
    }

    @Test
    void anInterruptedChunkIsDiscardedAndCanBeSentAgain() {
        String upload = client.startUpload("app");
        client.send("PATCH", upload, "n");
        var request = new HttpRequest(
                "PATCH", upload, null, Map.of("authorization", "Basic " + client.token())::get, new byte[0]);
        assertError(
                node.transfer(request, FaultyStore.interrupted("ew".getBytes(UTF_8))),
                400,
                "BLOB_UPLOAD_INVALID",
                "interrupted");
        assertUnchanged();
        assertThat(client.send("PUT", upload + "?digest=" + digest("new"), "ew").status())
                .isEqualTo(201);
    }

    @Test
    void aLostImageIsNamedFailsClearlyAndCanBePushedAgain() {
        store.lose(() -> client.push("app", "other", "2"));
        String layer = "/v2/app/blobs/" + digest("other");
        ecr.createRepository(r -> r.repositoryName("copy"));

        // Both images have the configuration that was uploaded last.
        assertThat(StoredItems.incomplete(node.log.state(), store::has).map(StoredItem::name))
                .containsExactlyInAnyOrder("app:1", "app:2");
        assertError(client.get(layer), 410, "UNSUPPORTED", "was lost");
        assertError(client.get("/v2/app/manifests/2"), 410, "UNSUPPORTED", "was lost");
        assertThatThrownBy(() -> ecr.batchGetImage(r -> r.repositoryName("app")
                        .imageIds(
                                List.of(ImageIdentifier.builder().imageTag("2").build()))))
                .hasMessageContainingAll("was lost", "410");
        assertThat(client.send("HEAD", layer, "").status()).isEqualTo(404);
        assertThat(client.send("HEAD", "/v2/app/manifests/2", "").status()).isEqualTo(404);
        assertThat(client.send("POST", "/v2/copy/blobs/uploads/?from=app&mount=" + digest("other"), "")
                        .status())
                .isEqualTo(202);

        client.push("app", "other", "2");

        assertThat(text(client.get(layer))).isEqualTo("other");
        assertThat(text(client.get("/v2/app/manifests/2"))).isEqualTo(RegistryClient.manifest("other"));
        assertThat(StoredItems.incomplete(node.log.state(), store::has)).isEmpty();
    }
}
