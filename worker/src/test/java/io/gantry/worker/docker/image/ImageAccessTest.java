package io.gantry.worker.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.ImageFallback;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.docker.connection.FakeContainerEngine;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ImageSource;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which tasks may use the container engine's cached copy of an image that they cannot pull. */
final class ImageAccessTest {
    private static final String PULL = "POST /images/create";
    private static final String ID = "sha256:" + "a".repeat(64);
    private static final String DIGEST = "@sha256:" + "b".repeat(64);
    private static final String NODE = "node.test:8700";
    private static final String PRIVATE = "team/app:1";
    private static final String DOWN = "dial tcp: connection refused";

    @TempDir
    Path directory;

    @AutoClose
    private final FakeContainerEngine engine = new FakeContainerEngine();

    @AutoClose
    private final DockerClient client = engine.client(Duration.ofSeconds(30));

    private PullBehavior behavior = PullBehavior.DEFAULT;
    private ContainerEngineAuth auth = ContainerEngineAuth.NONE;
    private List<ImageSource> authorized = List.of();
    private boolean mayReadLogin = true;
    private String launchType = "EC2";
    private List<RegistryMirror> mirrors = List.of();
    private String cluster = "demo";
    private Map<String, String> variables = Map.of();
    private Duration inactivity = Duration.ofMinutes(1);

    ImageAccessTest() throws IOException {}

    private final class Needs implements ContainerNeeds {
        @Override
        public Map<String, String> fileEnvironment(AcsTask task, AcsContainer container) {
            return Map.of();
        }

        @Override
        public Map<String, String> secretValues(AcsTask task, List<AcsContainer.Secret> secrets) {
            return Map.of();
        }

        @Override
        public RegistryLogin login(AcsTask task, AcsContainer container) throws IOException {
            if (!mayReadLogin) {
                throw new IOException("the secret is denied");
            }
            return container.registryAuthentication() == null ? null : new RegistryLogin("joe", "hush", null);
        }

        @Override
        public List<ImageSource> installationImage(AcsTask task, AcsContainer container) {
            return authorized;
        }

        @Override
        public Set<String> installationRegistries() {
            return Set.of(NODE);
        }
    }

    private void cache(String repository, List<String> references) {
        String copy = """
    {"Id": "%s", "RepoTags": ["%s:1", "built:1"], "RepoDigests": ["%s"]}""".formatted(ID, repository, repository + DIGEST);
        references.forEach(each -> engine.on("GET /images/" + each + "/json", FakeContainerEngine.text(200, copy)));
        engine.on(PULL, FakeContainerEngine.text(200, "{\"status\": \"Status: Downloaded newer image for app\"}"));
    }

    private void failPulls(String error) {
        engine.on(PULL, FakeContainerEngine.text(500, "{\"message\":\"" + error + "\"}"));
    }

    /** Each pull is that of a worker that has just restarted. */
    private AgentEvent.Pulled pull(String image, String account, String secret) throws Exception {
        var settings = new ImageSettings(
                directory.resolve("images.json"),
                auth,
                inactivity,
                Duration.ofMinutes(1),
                1,
                1,
                Duration.ofMillis(1),
                ImageSettings.Cleanup.defaults());
        AcsContainer container = AcsContainer.of("web", image)
                .environment(variables)
                .registryAuthentication(
                        secret == null
                                ? null
                                : new AcsContainer.RegistryAuthentication(
                                        "asm", null, new AcsContainer.AsmAuthData(secret, "us-east-1")))
                .build();
        AcsTask task = AcsTask.run(
                        "arn:aws:ecs:us-east-1:" + account.repeat(12) + ":task/" + cluster + "/t1", "web", "1")
                .launchType(launchType)
                .containers(List.of(container))
                .build();
        var images = new DockerImages(client, behavior, settings, new PulledImages(settings.memory()));
        return new ContainerImages(images, new Needs(), mirrors)
                .pull(new AgentAction.Pull(new ContainerKey(task.arn(), "web"), task, container));
    }

    private void assertDenied(String image, String account, String secret) {
        assertThatThrownBy(() -> pull(image, account, secret), image)
                .hasMessageStartingWith("CannotPullContainerError");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ONCE", "PREFER_CACHED"})
    void aPrivateCopyIsOnlyForTasksWithTheSameLogin(PullBehavior chosen) throws Exception {
        List<String> spellings = List.of(
                PRIVATE, "index.docker.io/" + PRIVATE, "team/app" + DIGEST, "built" + DIGEST, ID, "aaaa", "app:1");
        cache("team/app", spellings);
        pull(PRIVATE, "1", "login");
        behavior = chosen;
        failPulls(DOWN);

        for (String image : spellings) {
            assertDenied(image, "1", null);
            assertDenied(image, "1", "other");
            assertDenied(image, "2", "login");
        }
        pull(PRIVATE, "1", "login");
        mayReadLogin = false;
        assertThatThrownBy(() -> pull(PRIVATE, "1", "login")).hasMessage("the secret is denied");
    }

    @Test
    void aLoginThatTheRegistryNowRejectsGetsNoCopy() throws Exception {
        cache("team/app", List.of(PRIVATE));
        pull(PRIVATE, "1", "login");
        failPulls("unauthorized");
        assertDenied(PRIVATE, "1", "login");
    }

    @Test
    void aCopyThatWasAlsoPulledWithoutALoginIsPublic() throws Exception {
        cache("team/app", List.of(PRIVATE));
        pull(PRIVATE, "1", "login");
        pull(PRIVATE, "2", null);
        failPulls(DOWN);
        assertThatCode(() -> pull(PRIVATE, "3", null)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "PREFER_CACHED"})
    void aCopyFromTheInstallationAlwaysNeedsANodesAuthorization(PullBehavior chosen) throws Exception {
        behavior = chosen;
        String image = NODE + "/app:1";
        cache(NODE + "/app", List.of(image, NODE + "/app" + DIGEST, ID, "built:1"));
        failPulls(DOWN);

        assertDenied(image, "1", "login");
        assertDenied(NODE + "/app" + DIGEST, "2", null);
        assertDenied(ID, "1", null);
        pull("built:1", "2", null);
        authorized = List.of(new ImageSource(image, new RegistryLogin("AWS", "token", null)));
        pull(image, "1", null);
    }

    @Test
    void theOperatorsLoginToTheInstallationIsNotTried() {
        failPulls("unauthorized");
        String logins = """
    {"localhost:8700": {"username": "AWS", "password": "%s"}}""";
        auth = ContainerEngineAuth.of(ContainerEngineAuth.Type.DOCKER, logins.formatted("eyJjYWxsZXIiOnt9fQ.c2ln"));
        assertDenied("localhost:8700/app:1", "1", "login");
        assertThat(engine.count(PULL)).isOne();

        auth = ContainerEngineAuth.of(ContainerEngineAuth.Type.DOCKER, logins.formatted("of another registry"));
        assertDenied("localhost:8700/app:1", "1", "login");
        assertThat(engine.count(PULL)).isEqualTo(3);
    }

    @Test
    void aFileWithoutGrantsOpens() throws IOException {
        Path file = Files.writeString(directory.resolve("old.json"), """
    {"images": [{"id": "1", "names": ["app:1"], "ours": true, "pulledAtMillis": 1, "usedAtMillis": 1}]}""");
        assertThat(new PulledImages(file).knows("app:1")).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ONCE", "PREFER_CACHED"})
    void aFargateTaskResolvesItsTagAndFallsBackOnlyInAnOutage(PullBehavior chosen) throws Exception {
        behavior = chosen;
        launchType = "FARGATE";
        cache("team/app", List.of(PRIVATE));
        pull(PRIVATE, "1", null);
        engine.on(PULL, FakeContainerEngine.text(200, "{\"status\": \"Digest: sha256:moved\"}"));
        var moved = pull(PRIVATE, "1", null);
        assertThat(moved.imageDigest()).isEqualTo("sha256:moved");
        assertThat(moved.fallback()).isNull();

        for (String outage : List.of(DOWN, "503 Service Unavailable", "500 Internal Server Error")) {
            failPulls(outage);
            assertThat(pull(PRIVATE, "1", null).fallback()).isEqualTo(ImageFallback.UNREACHABLE);
        }
        for (String rejection : List.of("pull access denied", "manifest unknown", "toomanyrequests")) {
            failPulls(rejection);
            assertDenied(PRIVATE, "1", null);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ONCE", "PREFER_CACHED"})
    void aFargateTaskRunsALocalBuildWithoutAPull(PullBehavior chosen) throws Exception {
        behavior = chosen;
        launchType = "FARGATE";
        mirrors = List.of(RegistryMirror.parse("docker.io=mirror.test"));
        cache("team/app", List.of("built:1"));

        assertThat(pull("built:1", "1", null).fallback()).isEqualTo(ImageFallback.LOCAL);
        assertThat(engine.count(PULL)).isZero();
    }

    private void runManagedTasks() {
        launchType = "FARGATE";
        cluster = "gantry.managed";
    }

    @ParameterizedTest
    @EnumSource
    void aManagedTaskWithACopyAsksNoRegistry(PullBehavior chosen) throws Exception {
        behavior = chosen;
        runManagedTasks();
        cache("team/app", List.of(PRIVATE));
        failPulls("toomanyrequests");
        assertThat(pull(PRIVATE, "1", null).imageDigest()).isEqualTo(DIGEST.substring(1));
        assertThat(engine.count(PULL)).isZero();
        assertDenied("team/other:1", "1", null);
    }

    @Test
    void eachRebootOfAManagedTaskTriesOnePull() throws Exception {
        runManagedTasks();
        cache("team/app", List.of(PRIVATE));
        engine.on(PULL, FakeContainerEngine.text(200, "{\"status\": \"Digest: sha256:moved\"}"));
        variables = Map.of("GANTRY_IMAGE_REFRESH", "db/1");
        assertThat(pull(PRIVATE, "1", null).imageDigest()).isEqualTo("sha256:moved");
        pull(PRIVATE, "1", null);
        assertThat(engine.count(PULL)).isOne();

        for (String failure : List.of("toomanyrequests", "pull access denied", "manifest unknown", DOWN)) {
            failPulls(failure);
            variables = Map.of("GANTRY_IMAGE_REFRESH", failure);
            assertThat(pull(PRIVATE, "1", null).imageDigest()).isEqualTo(DIGEST.substring(1));
            pull(PRIVATE, "1", null);
        }
        assertThat(engine.count(PULL)).isEqualTo(5);

        inactivity = Duration.ofMillis(100);
        engine.on(PULL, engine.silence());
        variables = Map.of("GANTRY_IMAGE_REFRESH", "db/2");
        assertThat(pull(PRIVATE, "1", null).imageDigest()).isEqualTo(DIGEST.substring(1));
    }

    @Test
    void aRebootDoesNotReplaceALocalBuild() throws Exception {
        runManagedTasks();
        cache("team/app", List.of("built:1"));
        variables = Map.of("GANTRY_IMAGE_REFRESH", "db/1");
        pull("built:1", "1", null);
        assertThat(engine.count(PULL)).isZero();
    }

    @Test
    void aFunctionGetsNoPrivateCopyOfAnotherAccount() throws Exception {
        cache("team/app", List.of(PRIVATE, ID, "team/app" + DIGEST));
        pull(PRIVATE, "1", "login");
        runManagedTasks();
        failPulls("toomanyrequests");
        List.of(PRIVATE, ID, "team/app" + DIGEST).forEach(image -> assertDenied(image, "2", null));
        cache(NODE + "/app", List.of(NODE + "/app:1"));
        failPulls("toomanyrequests");
        assertDenied(NODE + "/app:1", "2", null);
    }

    @Test
    void theCleanerKeepsWhatANodeHasListedAlsoAfterARestart() {
        Path file = directory.resolve("kept.json");
        var memory = new PulledImages(file);
        List.of("postgres:17", NODE + "/123/app" + DIGEST, "unused:1")
                .forEach(name -> memory.pulled(name, name, true, false, 0));
        memory.keep(List.of("docker.io/library/postgres:17", "123.dkr.ecr.us-east-1.amazonaws.com/app" + DIGEST))
                .join();

        var restarted = new PulledImages(file);
        var cleaner = new ImageCleaner(client, ImageSettings.Cleanup.defaults(), restarted, PullBehavior.DEFAULT);
        cleaner.clean(List::of, Duration.ofDays(1).toMillis());
        assertThat(restarted.ours())
                .extracting(PulledImages.Entry::id)
                .containsExactlyInAnyOrder("postgres:17", NODE + "/123/app" + DIGEST);

        restarted.keep(List.of()).join();
        cleaner.clean(List::of, Duration.ofDays(1).toMillis());
        assertThat(engine.count("DELETE /images/postgres:17")).isOne();
    }

    @Test
    void aFargateTaskGetsNoPrivateCopyWithoutItsLogin() throws Exception {
        behavior = PullBehavior.PREFER_CACHED;
        launchType = "FARGATE";
        cache("team/app", List.of(PRIVATE, ID, "team/app" + DIGEST));
        pull(PRIVATE, "1", "login");
        failPulls(DOWN);
        for (String image : List.of(PRIVATE, ID, "team/app" + DIGEST)) {
            mayReadLogin = true;
            assertDenied(image, "2", "login");
            mayReadLogin = false;
            assertThatThrownBy(() -> pull(image, "1", "login")).hasMessage("the secret is denied");
        }
    }

    @Test
    void aNodeThatIsDownHidesNeitherAnothersImageNorItsDenial() throws Exception {
        launchType = "FARGATE";
        String image = NODE + "/app:1";
        cache(NODE + "/app", List.of(image, "live.test/app:1"));
        var login = new RegistryLogin("AWS", "token", null);
        authorized = List.of(new ImageSource(image, login), new ImageSource("live.test/app:1", login));
        var live = new AtomicReference<>(FakeContainerEngine.text(200, "{\"status\": \"Digest: sha256:moved\"}"));
        engine.on(
                PULL,
                exchange -> (exchange.getRequestURI().getQuery().contains("live.test")
                                ? live.get()
                                : FakeContainerEngine.text(500, DOWN))
                        .to(exchange));

        assertThat(pull(image, "1", null).imageDigest()).isEqualTo("sha256:moved");
        live.set(FakeContainerEngine.text(500, "denied"));
        assertDenied(image, "1", null);
    }

    @Test
    void aFargateTaskPullsALoadedImageThatItsRegistryHasToo() throws Exception {
        behavior = PullBehavior.DEFAULT;
        launchType = "FARGATE";
        cache("team/app", List.of("registry.test/loaded:1"));
        assertThat(pull("registry.test/loaded:1", "1", null).fallback()).isNull();
        assertThat(engine.count(PULL)).isOne();
    }
}
