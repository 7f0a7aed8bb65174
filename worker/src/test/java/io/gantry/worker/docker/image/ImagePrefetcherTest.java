package io.gantry.worker.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.acs.ImagePull.Phase;
import io.gantry.common.acs.ImagePull.Status;
import io.gantry.common.net.TestRegistry;
import io.gantry.common.time.VirtualTime;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.linux.DiskSpace;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests pulls ahead of tasks by this machine's container engine from a test registry. */
@Tag("docker")
final class ImagePrefetcherTest {
    private static final long GIB = 1L << 30;
    private static final String OWNER = "111111111111";

    private final DockerClient client = DockerConnection.open();
    private final TestRegistry registry = new TestRegistry();
    private final PulledImages memory = new PulledImages(null);
    private final DockerImages pulls =
            new DockerImages(client, PullBehavior.PREFER_CACHED, ImageSettings.defaults(), memory);
    private final AtomicLong freeGib = new AtomicLong(50);
    private final List<String> images = new ArrayList<>();
    private final AtomicReference<List<Status>> reported = new AtomicReference<>(List.of());
    private final ContainerNeeds needs = new ContainerNeeds() {
        @Override
        public Map<String, String> fileEnvironment(AcsTask task, AcsContainer container) {
            return Map.of();
        }

        @Override
        public Map<String, String> secretValues(AcsTask task, List<AcsContainer.Secret> secrets) {
            return Map.of();
        }

        @Override
        public @Nullable RegistryLogin login(AcsTask task, AcsContainer container) {
            return task.arn().contains(OWNER) ? new RegistryLogin("joe", "hush", null) : null;
        }
    };
    private final VirtualTime time = new VirtualTime();

    /** Has the behaviour that uses the machine's images least. */
    private final DockerImages eager = new DockerImages(client, PullBehavior.DEFAULT, ImageSettings.defaults(), memory);

    private final ImagePrefetcher prefetcher =
            new ImagePrefetcher(eager, needs, () -> new DiskSpace(100 * GIB, freeGib.get() * GIB, 0, 0), time);

    ImagePrefetcherTest() throws IOException {}

    @AfterEach
    void removeEverything() throws IOException {
        prefetcher.close();
        images.stream()
                .filter(pulls::has)
                .forEach(image -> client.removeImageCmd(image).withForce(true).exec());
        client.close();
        registry.close();
    }

    private String push(String repository) throws IOException {
        String image = registry.host()
                + '/'
                + repository
                + '@'
                + registry.put(repository, "1", UUID.randomUUID().toString());
        images.add(image);
        return image;
    }

    private static AcsTask task(String account, String id, String image) {
        var secret = new AcsContainer.RegistryAuthentication(
                "asm", null, new AcsContainer.AsmAuthData("login", "us-east-1"));
        return AcsTask.run("arn:aws:ecs:us-east-1:" + account + ":task/demo/" + id, "app", "1")
                .containers(List.of(AcsContainer.of("main", image)
                        .registryAuthentication(secret)
                        .build()))
                .build();
    }

    private void prefetch(boolean urgent, String... wanted) {
        prefetcher.update(
                Stream.of(wanted)
                        .map(image -> new ImagePull(task(OWNER, "prefetch.web.1", image), urgent))
                        .toList(),
                reported::set);
    }

    private void pullForTask(String account, String image) throws IOException, InterruptedException {
        AcsTask task = task(account, "1", image);
        var _ = new ContainerImages(pulls, needs, List.of())
                .pull(new AgentAction.Pull(
                        new ContainerKey(task.arn(), "main"),
                        task,
                        task.containers().getFirst()));
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("in time").isNegative();
            Thread.sleep(20);
        }
    }

    private Status awaitEnd() throws InterruptedException {
        await(() -> reported.get().getFirst().phase() != Phase.PULLING);
        return reported.get().getFirst();
    }

    private void clean() {
        new ImageCleaner(client, ImageSettings.Cleanup.defaults(), memory, PullBehavior.PREFER_CACHED)
                .clean(prefetcher::images, System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1));
    }

    @Test
    void aPrivateImageServesItsOwnTasksWithoutAPullAndNoOthers() throws Exception {
        String pinned = push("private");
        String image = registry.host() + "/private:1";
        images.addFirst(image);
        registry.require("joe", "hush");
        prefetch(true, pinned);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.DONE);
        AcsTask foreign = task("222222222222", "1", pinned);
        assertThat(pulls.accessibleCopy(
                        pinned, ImageAccess.of(foreign, foreign.containers().getFirst(), Set.of())))
                .isNull();
        prefetch(true, image);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.DONE);

        int requests = registry.requests.size();
        pullForTask(OWNER, pinned);
        pullForTask(OWNER, image);
        assertThat(registry.requests).hasSize(requests);
        assertThatThrownBy(() -> pullForTask("222222222222", image))
                .hasMessageFindingMatch("no basic auth credentials|unauthorized");
    }

    @Test
    void aFailureDelaysNoOtherImageAndTheCleanerKeepsThoseWhileThereIsRoom() throws Exception {
        String first = push("first");
        String second = push("second");
        prefetch(false, registry.host() + "/missing:1", first, second);
        await(() -> memory.knows(first) && memory.knows(second));
        assertThat(reported.get()).isEmpty();

        prefetch(false, first);
        clean();
        assertThat(images).filteredOn(pulls::has).containsExactly(first);
        freeGib.set(9);
        clean();
        assertThat(pulls.has(first)).isFalse();
    }

    @Test
    void aBehaviourThatKeepsTheImagesOfTasksRemovesThoseThatNoTaskUsed() throws Exception {
        String before = push("before");
        String after = push("after");
        String unused = push("unused");
        pullForTask(OWNER, before);
        prefetch(false, before, after, unused);
        await(() -> memory.knows(unused));
        pullForTask(OWNER, after);
        clean();
        assertThat(images).allMatch(pulls::has);

        prefetch(false);
        clean();
        assertThat(images).filteredOn(pulls::has).containsExactly(before, after);
    }

    @Test
    void aDigestThatIsHereIsNotPulledAndIsKept() throws Exception {
        String pinned = push("app");
        String image = registry.host() + "/app:1";
        images.addFirst(image);
        prefetch(true, image);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.DONE);
        int requests = registry.requests.size();

        prefetch(true, pinned);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.DONE);
        assertThat(registry.requests).hasSize(requests);
        clean();
        assertThat(pulls.has(pinned)).isTrue();
    }

    @Test
    void aRetryPullsOnlyTheImageThatFailed() throws Exception {
        push("sibling");
        String sibling = registry.host() + "/sibling:1";
        String late = registry.host() + "/late:1";
        images.addAll(0, List.of(sibling, late));
        AcsTask task = task(OWNER, "prefetch.web.1", late)
                .withContainers(List.of(
                        AcsContainer.of("late", late).build(),
                        AcsContainer.of("sibling", sibling).build()));
        prefetcher.update(List.of(new ImagePull(task, true)), reported::set);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.FAILED);

        push("late");
        registry.requests.clear();
        time.advance(Duration.ofMinutes(1));
        prefetcher.update(List.of(new ImagePull(task, false)), reported::set);
        await(() -> memory.knows(late));
        prefetcher.update(List.of(new ImagePull(task, true)), reported::set);
        await(() -> reported.get().getFirst().phase() == Phase.DONE);
        assertThat(registry.requests).noneMatch(request -> request.contains("sibling"));
    }

    @Test
    void aLocalBuildIsNotPulled() throws Exception {
        String base = push("base");
        pullForTask(OWNER, base);
        client.tagImageCmd(base, registry.host() + "/built", "1").exec();
        String built = registry.host() + "/built:1";
        images.addFirst(built);
        registry.requests.clear();

        prefetch(true, built);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.DONE);
        assertThat(registry.requests).isEmpty();
    }

    @Test
    void aStandbyImageWaitsForRoom() throws Exception {
        String standby = push("standby");
        String urgent = push("urgent");
        freeGib.set(12);
        prefetcher.update(
                List.of(
                        new ImagePull(task(OWNER, "prefetch.a.1", standby), false),
                        new ImagePull(task(OWNER, "prefetch.b.1", urgent), true)),
                reported::set);
        assertThat(awaitEnd().phase()).isEqualTo(Phase.DONE);
        Thread.sleep(1_500);
        assertThat(registry.requests).noneMatch(request -> request.contains("standby"));

        freeGib.set(16);
        await(() -> memory.knows(standby));
    }

    @Test
    void aPullIsAbortedWhenTheDiskIsNearlyFull() throws Exception {
        String image = push("large");
        registry.stall();
        prefetch(true, image);
        await(() -> registry.blobsAsked() > 0);
        assertThat(eager.underWay()).as("no task can join it").isEmpty();

        freeGib.set(9);
        assertThat(awaitEnd().error()).endsWith("the disk is nearly full");
        assertThat(pulls.has(image)).isFalse();
    }
}
