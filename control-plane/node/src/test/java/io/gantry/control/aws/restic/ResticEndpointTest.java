package io.gantry.control.aws.restic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.ResticRepository;
import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.FaultyStore;
import io.gantry.control.TestNode;
import io.gantry.control.admin.backup.StoredItems;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.EcsClient;

@Tag("not-quick")
class ResticEndpointTest {
    private static final AccountRegion REGION = new AccountRegion("eu-west-1", TestNode.ACCOUNT);

    /** Named by the SHA-256 of "abc", from FIPS 180. */
    private static final String ABC = "data/ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    private final FaultyStore store = new FaultyStore();
    private final TestNode node = new TestNode(State.EMPTY, new NodeContext.Storage(store, 0));
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();
    private final WorkerId worker = register();
    private ResticRepository repository = create("vol-1");

    private WorkerId register() {
        ecs.createCluster(r -> r.clusterName("default"));
        return new FakeVolumeWorker(node, site, 1).id;
    }

    private ResticRepository create(String name) {
        return create(name, worker);
    }

    private ResticRepository create(String name, WorkerId user) {
        var repositories = new ResticRepositories(node.context);
        repositories.create(REGION, name).join();
        return repositories.access(node.context.replica().state().in(REGION), REGION, name, user);
    }

    private HttpReply send(String method, String path, String body) {
        return send(method, path, body, repository.secret(), null);
    }

    private HttpReply send(String method, String path, String body, String secret, String range) {
        var headers = new HashMap<String, String>();
        headers.put(
                "authorization",
                "Basic " + Base64.getEncoder().encodeToString((repository.username() + ":" + secret).getBytes(UTF_8)));
        headers.put("range", range);
        return node.transfer(new HttpRequest(
                method,
                repository.path() + path,
                path.isEmpty() ? "create=true" : null,
                headers::get,
                body.getBytes(UTF_8)));
    }

    private String get(String path) {
        return new String(send("GET", path, "").body(), UTF_8);
    }

    @Test
    void storesListsAndDeletesFiles() {
        assertThat(send("POST", ABC, "abc").status()).isEqualTo(200);
        assertThat(get(ABC)).isEqualTo("abc");
        assertThat(get("data/")).isEqualTo("[{\"name\":\"" + ABC.substring(5) + "\",\"size\":3}]");
        assertThat(get("index/")).isEqualTo("[]");

        assertThat(send("DELETE", ABC, "").status()).isEqualTo(200);
        assertThat(send("HEAD", ABC, "").status()).isEqualTo(404);
    }

    @Test
    void lostDataIsNamedAndNoNewSnapshotCanReferToIt() {
        String name = ABC.substring(5);
        store.lose(() -> send("POST", ABC, "abc"));
        store.lose(() -> send("POST", "index/" + name, "abc"));

        assertThat(StoredItems.incomplete(node.log.state(), store::has).toList())
                .singleElement()
                .satisfies(item -> assertThat(item.name()).startsWith("vol-1"));
        assertThat(send("GET", ABC, "").status()).isEqualTo(410);
        assertThat(get(ABC)).contains("was lost");
        assertThat(get("index/")).isEqualTo("[]");
        assertThat(send("POST", "snapshots/" + name, "abc").status()).isEqualTo(410);

        send("DELETE", ABC, "");
        assertThat(send("POST", "snapshots/" + name, "abc").status()).isEqualTo(200);
    }

    @Test
    void rejectsContentThatDoesNotMatchItsName() {
        send("POST", ABC, "abc");

        assertThat(send("POST", ABC, "abd").status()).isEqualTo(400);
        assertThat(get(ABC)).isEqualTo("abc");
    }

    @Test
    @Fuzzing
    void servesAnyRange() {
        String text = "0123456789";
        send("POST", "config", text);
        var random = new Random(1);
        for (int i = 0; i < Fuzzer.rounds(100); i++) {
            int first = random.nextInt(12);
            int last = random.nextBoolean() ? 99 : first + random.nextInt(12);
            HttpReply reply =
                    send("GET", "config", "", repository.secret(), "bytes=" + first + "-" + (last == 99 ? "" : last));

            assertThat(reply.status()).isEqualTo(first < 10 ? 206 : 416);
            assertThat(new String(reply.body(), UTF_8))
                    .isEqualTo(text.replaceAll("[^" + Math.min(first, 9) + "-" + Math.min(last, 9) + "]", "")
                            .repeat(first < 10 ? 1 : 0));
        }
    }

    @Test
    void credentialsOpenOneRepositoryAndAreNotInTheState() throws IOException {
        assertThat(send("GET", "keys/", "", create("vol-2").secret(), null).status())
                .isEqualTo(401);
        assertThat(create("vol-1")).isEqualTo(repository);
        assertThat(new String(node.snapshot(), ISO_8859_1))
                .contains("vol-1")
                .doesNotContain(repository.secret(), repository.password());
    }

    @Test
    void initializationDiscardsOnlyAnIncompleteRepository() {
        send("POST", ABC, "abc");
        assertThat(send("POST", "", "").status()).isEqualTo(200);
        assertThat(get("data/")).isEqualTo("[]");

        send("POST", "config", "first");
        assertThat(send("POST", "", "").status()).isEqualTo(403);
        assertThat(send("POST", "config", "second").status()).isEqualTo(403);
        assertThat(get("config")).isEqualTo("first");
    }

    @Test
    void deletionLeavesNoRowAndEndsTheAccess() {
        send("POST", ABC, "abc");

        node.submit(new Command.Within(REGION, new ResticState.DeleteRepository("vol-1")));

        assertThat(send("GET", ABC, "").status()).isEqualTo(401);
        assertThat(node.context.replica().state().in(REGION).rows()).isZero();
    }

    @Test
    @Tag("slow")
    void resticBacksUpPrunesAndRestores(@TempDir Path directory) throws Exception {
        byte[] data = new byte[20 << 20];
        new Random(1).nextBytes(data);
        Files.write(directory.resolve("file"), data);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::forward);
        server.start();
        try {
            String url = "rest:http://%s:%s@127.0.0.1:%d%s"
                    .formatted(
                            repository.username(),
                            repository.secret(),
                            server.getAddress().getPort(),
                            repository.path());
            for (String command : List.of(
                    "init",
                    "backup file",
                    "backup file",
                    "forget --keep-last 1 --prune",
                    "check --read-data",
                    "restore latest --target restored")) {
                var builder = new ProcessBuilder(("restic --no-cache " + command).split(" ", -1))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile());
                builder.environment().put("RESTIC_REPOSITORY", url);
                builder.environment().put("RESTIC_PASSWORD", repository.password());
                Process restic = builder.start();
                boolean ended = restic.waitFor(1, TimeUnit.MINUTES);
                restic.destroyForcibly();
                assertThat(ended && restic.exitValue() == 0)
                        .as(Files.readString(directory.resolve("log")))
                        .isTrue();
            }
        } finally {
            server.stop(0);
        }
        assertThat(directory.resolve("restored/file")).hasBinaryContent(data);
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean head = exchange.getRequestMethod().equals("HEAD");
            HttpReply reply = node.transfer(new HttpRequest(
                    head ? "GET" : exchange.getRequestMethod(),
                    exchange.getRequestURI().getRawPath(),
                    exchange.getRequestURI().getRawQuery(),
                    exchange.getRequestHeaders()::getFirst,
                    exchange.getRequestBody().readAllBytes()));
            reply.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("content-type", reply.contentType());
            exchange.getResponseHeaders().set("content-length", String.valueOf(reply.body().length));
            boolean empty = head || reply.body().length == 0;
            exchange.sendResponseHeaders(reply.status(), empty ? -1 : reply.body().length);
            if (!empty) {
                exchange.getResponseBody().write(reply.body());
            }
        }
    }

    @Test
    void aFullStoreAcceptsOnlyWhatPruningNeeds() {
        var limits = node.context.storage().limits();
        limits.measured(Map.of(TestNode.ACCOUNT, limits.quotaBytes()));
        assertThat(send("POST", ABC, "abc").status()).isEqualTo(507);
        assertThat(send("POST", ABC.replace("data/", "locks/"), "abc").status()).isEqualTo(200);
        assertThat(send("POST", ABC.replace("data/", "index/"), "abc").status()).isEqualTo(200);

        limits.measured(Map.of(TestNode.ACCOUNT, limits.quotaBytes() + (64 << 20)));
        assertThat(send("POST", ABC.replace("data/", "index/"), "abc").status()).isEqualTo(507);
    }

    @Test
    void credentialsEndWithTheirWorkersRegistration() {
        String secret = repository.secret();
        assertThat(send("GET", "keys/", "").status()).isEqualTo(200);
        ecs.deregisterContainerInstance(r -> r.containerInstance(worker.toString()));
        assertThat(send("GET", "keys/", "").status()).isEqualTo(401);

        repository = create("vol-1", register());
        assertThat(send("GET", "keys/", "").status()).isEqualTo(200);
        assertThat(send("GET", "keys/", "", secret, null).status())
                .as("under the name of another worker")
                .isEqualTo(401);
    }
}
