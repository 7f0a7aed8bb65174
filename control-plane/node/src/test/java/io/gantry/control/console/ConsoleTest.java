package io.gantry.control.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gantry.common.config.Settings;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.ControlPlane;
import io.gantry.control.config.ControlPlaneConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The console of one real node, over HTTP. */
class ConsoleTest {
    private static final Map<String, String> ROOT =
            Map.of("accessKeyId", "AKIDEXAMPLE", "secretAccessKey", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY");
    private static final String LIST = "aws/ecs/listClusters";

    @TempDir
    private static Path directory = Path.of("");

    private static ControlPlane plane;
    private static String node;
    private static Browser root;

    @BeforeAll
    static void start() throws Exception {
        plane = start("signed", "sigv4");
        node = "http://127.0.0.1:" + plane.port();
        root = new Browser(node);
        await(() -> root.signIn(ROOT).statusCode() == 200);
        root.call("aws/ecs/createCluster", Map.of("clusterName", "default"));
    }

    private static ControlPlane start(String name, String auth) throws IOException {
        Path key = Files.writeString(
                directory.resolve(name + ".key"),
                "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
                        .formatted(ROOT.get("accessKeyId"), ROOT.get("secretAccessKey")));
        return ControlPlane.start(ControlPlaneConfig.from(Settings.of(
                null,
                Map.of(
                        "GANTRY_NODE_ID",
                        "n1",
                        "GANTRY_AUTH",
                        auth,
                        "GANTRY_DATA_DIR",
                        directory.resolve(name).toString(),
                        "GANTRY_ROOT_CREDENTIALS",
                        key.toString(),
                        "GANTRY_PEERS",
                        "n1=127.0.0.1:" + TestPorts.reserve(3)))));
    }

    @AfterAll
    static void stop() {
        plane.close();
    }

    private static void await(Callable<Boolean> condition) {
        Await.seconds(60).everyMillis(50).until("the condition", condition);
    }

    private static Map<String, String> keyOfNewUser(String name, String statements) throws Exception {
        root.call("aws/iam/createUser", Map.of("UserName", name));
        root.call(
                "aws/iam/putUserPolicy",
                Map.of(
                        "UserName",
                        name,
                        "PolicyName",
                        "own",
                        "PolicyDocument",
                        "{\"Version\":\"2012-10-17\",\"Statement\":[" + statements.replace('\'', '"') + "]}"));
        JsonNode key =
                root.call("aws/iam/createAccessKey", Map.of("UserName", name)).path("AccessKey");
        return Map.of(
                "accessKeyId",
                key.path("AccessKeyId").asString(),
                "secretAccessKey",
                key.path("SecretAccessKey").asString());
    }

    private static Browser signedIn(Map<String, String> credentials) throws Exception {
        var browser = new Browser(node);
        assertThat(browser.signIn(credentials).statusCode()).isEqualTo(200);
        return browser;
    }

    private static String link(Map<String, String> key) throws Exception {
        URI uri = URI.create(node + "/gantry/console-link");
        var request = HttpRequest.newBuilder(uri).POST(BodyPublishers.noBody());
        SigV4Signer.sign(
                        "POST",
                        uri,
                        Map.of(),
                        new byte[0],
                        key.get("accessKeyId"),
                        key.get("secretAccessKey"),
                        null,
                        "us-east-1",
                        "ecs",
                        Instant.now())
                .forEach(request::header);
        String path = JsonMapper.shared()
                .readTree(Browser.HTTP
                        .send(request.build(), BodyHandlers.ofString())
                        .body())
                .path("path")
                .asString();
        assertThat(path).startsWith("/console/#link=");
        return path.substring(path.indexOf('=') + 1);
    }

    private static String header(HttpResponse<?> reply, String name) {
        return reply.headers().firstValue(name).orElse("");
    }

    @Test
    void servesDeepLinksUnderAStrictPolicy() throws Exception {
        HttpResponse<String> page = root.get("/console/services/default/web");
        String nonce = page.body().replaceAll("(?s).* nonce=\"(\\w+)\".*", "$1");
        assertThat(header(page, "content-security-policy"))
                .contains("default-src 'none'", "frame-ancestors 'none'", "'nonce-" + nonce + "'")
                .doesNotContain("unsafe");
        assertThat(root.get("/console/").body()).doesNotContain(nonce);
        HttpResponse<String> asset = root.with("accept-encoding", "gzip, br").get("/console/assets/page-1.js");
        assertThat(header(asset, "content-encoding")).isEqualTo("gzip");
        assertThat(header(asset, "cache-control")).contains("immutable");
        assertThat(root.get("/console/assets/page-1.js").body()).startsWith("// A file");
    }

    @Test
    void aDeepLinkMayEndLikeAFile() throws Exception {
        assertThat(root.get("/console/alarms/app.js").body()).contains("csp-nonce");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "assets/../assets/page-1.js",
                "assets/%2e%2e/assets/page-1.js",
                "assets/..%2fassets%2fpage-1.js",
                "../console/assets/page-1.js",
                "/assets/page-1.js",
                "assets/missing.js"
            })
    void noPathLeavesTheDirectory(String path) throws Exception {
        assertThat(root.get("/console/" + path).body()).containsAnyOf("no such file", "csp-nonce");
    }

    @Test
    void redirectsOnlyBrowsers() throws Exception {
        Browser browser = root.with("accept", "text/html,*/*");
        assertThat(header(browser.get("/"), "location")).isEqualTo("/console/");
        assertThat(browser.get("/?Action=GetCallerIdentity&Version=2011-06-15").body())
                .contains("MissingAuthenticationToken");
        assertThat(root.get("/").statusCode()).isEqualTo(400);
    }

    @Test
    void aCallNeedsTheCookieTheTokenAndTheOrigin() throws Exception {
        assertThat(header(new Browser(node).signIn(ROOT), "set-cookie")).contains("HttpOnly", "SameSite=Strict");
        assertThat(root.with("cookie", null).post(LIST, Map.of()).statusCode()).isEqualTo(401);
        assertThat(root.with("x-gantry-console", signedIn(ROOT).headers.get("x-gantry-console"))
                        .post(LIST, Map.of())
                        .statusCode())
                .isEqualTo(401);
        assertThat(root.with("x-gantry-console", null).post(LIST, Map.of()).statusCode())
                .isEqualTo(403);
        for (String origin : Arrays.asList(null, "null", "http://127.0.0.1:1", node + ".example.com")) {
            HttpResponse<String> reply = root.with("origin", origin).post(LIST, Map.of());
            assertThat(reply.statusCode()).isEqualTo(403);
            assertThat(header(reply, "access-control-allow-origin")).isEmpty();
            assertThat(root.with("origin", origin).signIn(ROOT).statusCode()).isEqualTo(403);
        }
        assertThat(root.post("../../gantry/list-keys", Map.of()).statusCode()).isEqualTo(404);
        assertThat(root.post("gantry/create-key", Map.of()).statusCode()).isEqualTo(404);
        assertThat(new Browser(node)
                        .signIn(Map.of("accessKeyId", "AKIDEXAMPLE", "secretAccessKey", "wrong"))
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void aStreamNeedsTheSameAndItsPermission() throws Exception {
        Browser user = signedIn(keyOfNewUser("no-exec", "{'Effect':'Allow','Action':'ecs:Describe*','Resource':'*'}"));
        // The task does not exist.
        assertThat(handshake(root)).isIn(400, 404);
        assertThat(handshake(user)).isEqualTo(403);
        assertThat(handshake(root.with("origin", "http://127.0.0.1:1"))).isEqualTo(403);
        assertThat(handshake(root.with("x-gantry-console", "none"))).isEqualTo(403);
    }

    private static int handshake(Browser browser) {
        URI uri = URI.create(node.replace("http", "ws")
                + "/console/api/streams/exec?task=0&command=sh&x-gantry-console="
                + browser.headers.get("x-gantry-console"));
        var socket = Browser.HTTP
                .newWebSocketBuilder()
                .connectTimeout(Duration.ofSeconds(40))
                .header("origin", browser.headers.get("origin"))
                .header("cookie", browser.headers.get("cookie"));
        Throwable rejected = catchThrowable(
                () -> socket.buildAsync(uri, new WebSocket.Listener() {}).join());
        return ((WebSocketHandshakeException) rejected.getCause()).getResponse().statusCode();
    }

    @Test
    void aSessionEndsWithSignOutAndWithItsKey() throws Exception {
        Map<String, String> key = keyOfNewUser("leaver", "{'Effect':'Allow','Action':'ecs:*','Resource':'*'}");
        Browser first = signedIn(key);
        Browser second = signedIn(key);
        first.call("sign-out", Map.of());
        assertThat(first.post(LIST, Map.of()).statusCode()).isEqualTo(401);
        second.call(LIST, Map.of());
        for (String status : List.of("Inactive", "Active")) {
            root.call(
                    "aws/iam/updateAccessKey",
                    Map.of("UserName", "leaver", "AccessKeyId", key.get("accessKeyId"), "Status", status));
            assertThat(second.post(LIST, Map.of()).statusCode()).isEqualTo(401);
        }
        Browser third = signedIn(key);
        root.call("aws/iam/deleteAccessKey", Map.of("UserName", "leaver", "AccessKeyId", key.get("accessKeyId")));
        assertThat(third.post(LIST, Map.of()).statusCode()).isEqualTo(401);
    }

    @Test
    void aLinkWorksOnceAsItsCreatorAndTheAuditLogHasNoSecret() throws Exception {
        Map<String, String> key = keyOfNewUser("ann", "{'Effect':'Allow','Action':'ecs:*','Resource':'*'}");
        String link = link(key);
        Browser ann = signedIn(Map.of("link", link));
        assertThat(new Browser(node).signIn(Map.of("link", link)).statusCode()).isEqualTo(403);
        assertThat(ann.call("session", Map.of()).path("principal").asString()).endsWith(":user/ann");
        ann.call("aws/ecs/createCluster", Map.of("clusterName", "anns"));

        await(() -> root.post("gantry/audit", Map.of()).body().contains("anns"));
        String audit = root.post("gantry/audit", Map.of()).body();
        assertThat(audit)
                .doesNotContain(
                        link,
                        key.get("secretAccessKey"),
                        ROOT.get("secretAccessKey"),
                        ann.headers.get("x-gantry-console"));
        assertThat(audit.lines()
                        .map(JsonMapper.shared()::readTree)
                        .filter(record ->
                                record.at("/userIdentity/arn").asString("").endsWith("/ann"))
                        .map(record -> record.path("eventName").asString()
                                + ' '
                                + record.path("sourceIPAddress").asString()))
                .containsExactly("console-link 127.0.0.1", "console-sign-in 127.0.0.1", "CreateCluster 127.0.0.1");
    }

    @Test
    void aReaderIsToldWhyOnlyOfWhatItMayDescribe() throws Exception {
        root.call(
                "aws/ecs/registerTaskDefinition",
                Map.of(
                        "family",
                        "web",
                        "containerDefinitions",
                        List.of(Map.of("name", "web", "image", "web", "memory", 64))));
        for (String name : List.of("open", "closed")) {
            root.call("aws/ecs/createService", Map.of("serviceName", name, "taskDefinition", "web", "desiredCount", 1));
        }
        String describe = "{'Effect':'Allow','Action':'ecs:Describe*','Resource':'*'},";
        Browser reader = signedIn(keyOfNewUser(
                "reader",
                describe + "{'Effect':'Deny','Action':'ecs:*','Resource':'arn:aws:ecs:*:*:service/default/closed'}"));
        Browser barred =
                signedIn(keyOfNewUser("barred", describe + "{'Effect':'Deny','Action':'gantry:Why','Resource':'*'}"));

        assertThat(reader.call("gantry/why", Map.of("subject", "open")).path("lines"))
                .isNotEmpty();
        assertThat(reader.call("gantry/status", Map.of()).path("leader").asString())
                .isEqualTo("n1");
        assertThat(List.of(
                        reader.post("gantry/why", Map.of("subject", "closed")),
                        reader.post("gantry/why", Map.of("subject", "any/closed")),
                        barred.post("gantry/why", Map.of("subject", "open")),
                        reader.post("gantry/audit", Map.of()),
                        reader.post("gantry/drain", Map.of()),
                        reader.post("aws/ecs/deleteService", Map.of("service", "open"))))
                .allSatisfy(reply -> assertThat(reply.body()).contains("AccessDeniedException"));
    }

    @Test
    void everyProtocolHasTheMemberNamesOfItsModel() throws Exception {
        String vpc = root.call("aws/ec2/createVpc", Map.of("CidrBlock", "10.9.0.0/16"))
                .at("/Vpc/VpcId")
                .asString();
        root.call("aws/ec2/createVpc", Map.of("CidrBlock", "10.8.0.0/16"));
        assertThat(root.call("aws/ec2/describeVpcs", Map.of("VpcIds", List.of(vpc)))
                        .path("Vpcs"))
                .singleElement()
                .satisfies(
                        found -> assertThat(found.path("CidrBlock").asString()).isEqualTo("10.9.0.0/16"));
        root.call("aws/scheduler/createScheduleGroup", Map.of("Name", "nightly"));
        assertThat(root.call("aws/scheduler/getScheduleGroup", Map.of("Name", "nightly"))
                        .path("CreationDate")
                        .asDouble())
                .isBetween(1e9, 1e10);
        assertThat(root.post("aws/iam/getUser", Map.of("UserName", "nobody")).body())
                .contains("\"__type\":\"NoSuchEntity\"");
        assertThat(root.post("aws/none/getNothing", Map.of()).statusCode()).isEqualTo(404);
    }

    @Test
    void aRetriedWriteTakesEffectOnceInItsRegionAndIsAnnounced() throws Exception {
        Browser abroad = root.with("x-gantry-region", "eu-west-1");
        String before = abroad.call("changes", Map.of()).path("version").asString();
        Map<String, ?> definition = Map.of(
                "family", "once", "containerDefinitions", List.of(Map.of("name", "c", "image", "c", "memory", 64)));
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(abroad.with("amz-sdk-invocation-id", "1")
                            .call("aws/ecs/registerTaskDefinition", definition)
                            .at("/taskDefinition/taskDefinitionArn")
                            .asString())
                    .contains(":eu-west-1:")
                    .endsWith("/once:1");
        }
        assertThat(abroad.call("changes", Map.of("version", before))
                        .path("version")
                        .asString())
                .isNotEqualTo(before);
        assertThat(root.call("session", Map.of()).path("regions").toString())
                .isEqualTo("[\"eu-west-1\",\"us-east-1\"]");
    }

    @Test
    void withoutAuthenticationOnlyTheOriginCounts() throws Exception {
        try (ControlPlane open = start("open", "none")) {
            var browser = new Browser("http://127.0.0.1:" + open.port());
            await(() -> browser.post(LIST, Map.of()).statusCode() == 200);
            assertThat(browser.call("session", Map.of()).path("signedIn").asBoolean())
                    .isFalse();
            assertThat(browser.with("origin", "http://example.com")
                            .post(LIST, Map.of())
                            .statusCode())
                    .isEqualTo(403);
        }
    }
}
