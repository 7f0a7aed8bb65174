package io.gantry.worker.docker.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import io.gantry.common.model.EcrImage;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.ContainerEngineSocket;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pulls images through the container engine. Concurrent requests for one image share a single pull and its result. */
public final class DockerImages {
    private static final Logger log = LoggerFactory.getLogger(DockerImages.class);
    private static final double BACKOFF = 1.5;
    private static final double JITTER = 0.2;

    /** The limits of a pull whose task can start without it. */
    private static final Duration MAX_REFRESH_SILENCE = Duration.ofSeconds(10);

    private static final Duration MAX_REFRESH_TIME = Duration.ofMinutes(3);

    private final DockerClient client;
    private final PullBehavior behavior;
    private final ImageSettings settings;
    private final PulledImages memory;
    private final Semaphore slots;
    private final Runnable check;
    private final boolean prefetches;

    private @Nullable ContainerEngineKind kind;
    private final Map<PullKey, CompletableFuture<@Nullable String>> underWay = new ConcurrentHashMap<>();

    public DockerImages(DockerClient client, PullBehavior behavior, ImageSettings settings, PulledImages memory) {
        this(client, behavior, settings, memory, false, () -> {});
    }

    private DockerImages(
            DockerClient client,
            PullBehavior behavior,
            ImageSettings settings,
            PulledImages memory,
            boolean prefetches,
            Runnable check) {
        this.prefetches = prefetches;
        this.check = check;
        this.client = client;
        this.behavior = behavior;
        this.settings = settings;
        this.memory = memory;
        slots = new Semaphore(settings.parallel(), true);
    }

    /**
     * Pulls ahead of tasks by the same rules, but makes one attempt, and shares no pull and no slot with this object.
     *
     * @param check runs before and during each pull, and aborts it by throwing
     */
    DockerImages separate(Runnable check) {
        var once = new ImageSettings(
                settings.memory(),
                settings.auth(),
                settings.inactivity(),
                settings.limit(),
                settings.parallel(),
                1,
                settings.firstPause(),
                settings.cleanup(),
                settings.mirrors());
        return new DockerImages(client, behavior, once, memory, true, check);
    }

    List<RegistryMirror> mirrors() {
        return settings.mirrors();
    }

    /** Asks for the login once it is needed. */
    @FunctionalInterface
    interface LoginSource {
        @Nullable RegistryLogin login() throws IOException, InterruptedException;
    }

    /** Identifies a pull in progress. Access depends on the login, so different logins share no pull. */
    private record PullKey(String image, @Nullable RegistryLogin login, ImageAccess access, Retries retries) {}

    /** Which failures of a pull are retried. */
    private enum Retries {
        ALL,
        /** A copy serves if the registry cannot be reached. */
        IF_REACHABLE,
        /** A copy serves after any failure, so the pull also has short time limits. */
        NONE;

        static Retries of(boolean hasCopy) {
            return hasCopy ? IF_REACHABLE : ALL;
        }
    }

    /**
     * The engine's copy of an image.
     *
     * @param digest null unless it is known to be from the registry that its name says
     * @param local it is known not to be from there
     * @param preferred the pull behaviour says to use it without a pull
     */
    record Copy(String id, @Nullable String digest, boolean local, boolean preferred, boolean needsLogin) {}

    /** The copy that a task may use if the pull behaviour allows any; null if there is none. */
    @Nullable Copy copyOf(String image, ImageAccess access) {
        return behavior == PullBehavior.ALWAYS ? null : accessibleCopy(image, access);
    }

    /** The same whatever the pull behaviour is. */
    @Nullable Copy accessibleCopy(String image, ImageAccess access) {
        InspectImageResponse here = inspect(image);
        ImageAccess.Use use = useOf(image, here, access);
        if (here == null || use == ImageAccess.Use.DENIED) {
            return null;
        }
        return new Copy(
                id(here),
                cachedDigest(image, here),
                isLocal(image, here),
                isGoodEnough(image, here, access),
                use == ImageAccess.Use.WITH_LOGIN);
    }

    private boolean isLocal(String image, InspectImageResponse here) {
        return ImageName.of(image).digestAmong(here.getRepoDigests()) == null && !memory.wasPulled(id(here), image);
    }

    PulledImages memory() {
        return memory;
    }

    void markUsed(Copy copy) {
        memory.used(copy.id(), !prefetches, System.currentTimeMillis());
    }

    /**
     * Pulls what the name means now, and returns its digest.
     *
     * @param hasCopy whether to give up on an unreachable registry after one attempt
     */
    @Nullable String resolve(String image, @Nullable RegistryLogin login, ImageAccess access, boolean hasCopy)
            throws InterruptedException {
        boolean joins = underWay.keySet().stream()
                .anyMatch(pullKey -> pullKey.image().equals(image) && (login == null || login.equals(pullKey.login())));
        if (joins && ImageName.of(image).digest() == null) {
            // The pull that this joins may have read the tag before it moved.
            var _ = pullWithLogins(image, login, access, Retries.of(hasCopy));
        }
        return pullWithLogins(image, login, access, Retries.of(hasCopy));
    }

    /** Makes one short attempt to pull what the name means now, and returns its digest. */
    @Nullable String refresh(String image, @Nullable RegistryLogin login, ImageAccess access) throws InterruptedException {
        return pullWithLogins(image, login, access, Retries.NONE);
    }

    /** Makes sure of the image; returns its digest in its registry, if it came from one. */
    @Nullable String provide(String image, LoginSource source, ImageAccess access) throws IOException, InterruptedException {
        InspectImageResponse here = inspect(image);
        ImageAccess.Use use = useOf(image, here, access);
        if (here != null && use != ImageAccess.Use.DENIED && isGoodEnough(image, here, access)) {
            if (use == ImageAccess.Use.WITH_LOGIN) {
                // Fails if the task may not read it.
                var _ = source.login();
            }
            memory.used(id(here), !prefetches, System.currentTimeMillis());
            return cachedDigest(image, here);
        }
        RegistryLogin asked = source.login();
        try {
            return pullWithLogins(
                    image, asked, access, Retries.of(behavior != PullBehavior.ALWAYS && use != ImageAccess.Use.DENIED));
        } catch (NamedFailureException failure) {
            if (here == null
                    || behavior == PullBehavior.ALWAYS
                    || use == ImageAccess.Use.DENIED
                    || (use == ImageAccess.Use.WITH_LOGIN && PullErrors.isDenied(failure))) {
                throw failure;
            }
            log.atWarn()
                    .addKeyValue("image", image)
                    .addKeyValue("error", failure.getMessage())
                    .log("pull failed, using the image that is here");
            memory.used(id(here), !prefetches, System.currentTimeMillis());
            return cachedDigest(image, here);
        }
    }

    private ImageAccess.Use useOf(String image, @Nullable InspectImageResponse here, ImageAccess access) {
        if (here == null) {
            return ImageAccess.Use.DENIED;
        }
        List<String> names = Stream.concat(
                        Stream.ofNullable(here.getRepoTags()), Stream.ofNullable(here.getRepoDigests()))
                .flatMap(List::stream)
                .toList();
        return access.useOf(image, names, memory.grantsOf(id(here)));
    }

    /** Tries the task's login, then the one that the operator has configured for all tasks. */
    private @Nullable String pullWithLogins(
            String image, @Nullable RegistryLogin ofTask, ImageAccess access, Retries retries)
            throws InterruptedException {
        if (ofTask == null) {
            return startOrJoinPull(new PullKey(image, engineLogin(image), access, retries));
        }
        try {
            return startOrJoinPull(new PullKey(image, ofTask, access, retries));
        } catch (NamedFailureException failure) {
            RegistryLogin ofEngine = PullErrors.isDenied(failure) ? engineLogin(image) : null;
            if (ofEngine == null) {
                throw failure;
            }
            return startOrJoinPull(new PullKey(image, ofEngine, access, retries));
        }
    }

    private @Nullable RegistryLogin engineLogin(String image) throws InterruptedException {
        ImageName name = ImageName.of(image);
        RegistryLogin configured = settings.auth().of(name);
        Path file = settings.auth().file();
        RegistryLogin login =
                configured == null && file != null ? new StoredLogins(file, System.getenv()).of(name) : configured;
        // It has the rights of the user who logged in on this machine, under any address of the
        // nodes.
        return login != null && EcrImage.isGantryPassword(login.password()) ? null : login;
    }

    /**
     * The containerd image store and Podman give local builds a repository digest too, which no registry has. There it
     * counts only if this worker has pulled the image.
     */
    private @Nullable String cachedDigest(String image, InspectImageResponse here) {
        ImageName name = ImageName.of(image);
        String digest = name.digestAmong(here.getRepoDigests());
        return digest == null
                        || name.digest() != null
                        || memory.wasPulled(id(here), image)
                        || kind() == ContainerEngineKind.DOCKER
                ? digest
                : null;
    }

    private synchronized ContainerEngineKind kind() {
        if (kind == null) {
            kind = ContainerEngineKind.of(client);
        }
        return kind;
    }

    private static String id(InspectImageResponse image) {
        return String.valueOf(image.getId());
    }

    private boolean isGoodEnough(String image, InspectImageResponse here, ImageAccess access) {
        return switch (behavior) {
            case DEFAULT, ALWAYS -> false;
            case ONCE -> memory.knows(image);
            case PREFER_LOCAL ->
                ImageName.of(image).digest() != null
                        || (isLocal(image, here) && !access.equals(ImageAccess.AUTHORIZED));
            case PREFER_CACHED -> true;
        };
    }

    /** Names of the images that are being pulled now. */
    public List<String> underWay() {
        return underWay.keySet().stream().map(PullKey::image).toList();
    }

    boolean has(String image) {
        return inspect(image) != null;
    }

    private @Nullable InspectImageResponse inspect(String image) {
        try {
            return client.inspectImageCmd(image).exec();
        } catch (NotFoundException notHere) {
            return null;
        }
    }

    private @Nullable String startOrJoinPull(PullKey pullKey) throws InterruptedException {
        CompletableFuture<@Nullable String> result = underWay.computeIfAbsent(pullKey, _ -> {
            CompletableFuture<@Nullable String> begun = new CompletableFuture<>();
            Thread.ofVirtual().name("pull").start(() -> runPull(pullKey, begun));
            return begun;
        });
        try {
            return result.get();
        } catch (ExecutionException failure) {
            Throwable cause = failure.getCause();
            throw cause instanceof NamedFailureException named
                    ? named
                    : new NamedFailureException("CannotPullContainerError", String.valueOf(cause), failure);
        }
    }

    private void runPull(PullKey pullKey, CompletableFuture<@Nullable String> result) {
        try {
            String digest = pullWithRetries(pullKey);
            underWay.remove(pullKey);
            result.complete(digest);
        } catch (NamedFailureException failure) {
            underWay.remove(pullKey);
            result.completeExceptionally(failure);
        } catch (IOException | RuntimeException failure) {
            underWay.remove(pullKey);
            result.completeExceptionally(
                    new NamedFailureException("CannotPullContainerError", PullErrors.errorText(failure), failure));
        } catch (InterruptedException interrupted) {
            underWay.remove(pullKey);
            result.completeExceptionally(interrupted);
            Thread.currentThread().interrupt();
        }
    }

    private @Nullable String pullWithRetries(PullKey pullKey) throws IOException, InterruptedException {
        if (pullKey.retries() == Retries.NONE) {
            // It takes no slot, as pulls from a registry that hangs can hold all of them.
            return pull(
                    pullKey,
                    Collections.min(List.of(settings.inactivity(), MAX_REFRESH_SILENCE)),
                    Collections.min(List.of(settings.limit(), MAX_REFRESH_TIME)));
        }
        slots.acquire();
        try {
            double pause = settings.firstPause().toMillis();
            for (int attempt = 1; ; attempt++) {
                try {
                    return pull(pullKey, settings.inactivity(), settings.limit());
                } catch (IOException | RuntimeException failure) {
                    if (attempt >= settings.attempts()
                            || !PullErrors.isRetryable(failure)
                            || (PullErrors.isUnreachable(failure) && pullKey.retries() == Retries.IF_REACHABLE)) {
                        throw failure;
                    }
                    log.atWarn()
                            .addKeyValue("image", pullKey.image())
                            .addKeyValue("attempt", attempt)
                            .addKeyValue("error", PullErrors.errorText(failure))
                            .log("pull failed, trying again");
                }
                double jitter = 1 + JITTER * ThreadLocalRandom.current().nextDouble();
                TimeUnit.MILLISECONDS.sleep((long) (pause * jitter));
                pause *= BACKOFF;
            }
        } finally {
            slots.release();
        }
    }

    private @Nullable String pull(PullKey pullKey, Duration inactivity, Duration limit)
            throws IOException, InterruptedException {
        ImageName name = ImageName.of(pullKey.image());
        check.run();
        InspectImageResponse before = inspect(pullKey.image());
        if (before != null
                && name.digest() != null
                && kind() != ContainerEngineKind.PODMAN
                && useOf(pullKey.image(), before, pullKey.access()) == ImageAccess.Use.DENIED) {
            // Docker answers a pull by digest from its cache, so only this makes the registry check the login.
            ContainerEngineSocket.get(
                            DockerConnection.settings(),
                            "/distribution/%s@%s/json".formatted(name.from(), name.digest()),
                            authConfig(name, pullKey.login()))
                    .close();
        }
        log.atInfo().addKeyValue("image", pullKey.image()).log("pull begins");
        PullImageCmd command = client.pullImageCmd(name.from())
                .withTag(name.tagOrDigest())
                .withAuthConfig(authConfig(name, pullKey.login()));
        try (PullProgress progress = new PullProgress(pullKey.image())) {
            command.exec(progress);
            progress.await(inactivity, limit, check);
            return remember(pullKey, before, progress);
        }
    }

    /** It is empty without a login, because the client would otherwise send what "docker login" has stored. */
    private static AuthConfig authConfig(ImageName name, @Nullable RegistryLogin login) {
        if (login == null) {
            return new AuthConfig().withRegistryAddress(name.registry());
        }
        String server = login.server();
        AuthConfig auth = new AuthConfig().withRegistryAddress(server == null ? name.registry() : server);
        return login.username().equals(ContainerEngineAuth.TOKEN_USER)
                ? auth.withIdentityToken(login.password())
                : auth.withUsername(login.username()).withPassword(login.password());
    }

    private @Nullable String remember(PullKey pullKey, @Nullable InspectImageResponse before, PullProgress progress)
            throws IOException {
        String image = pullKey.image();
        InspectImageResponse now = inspect(image);
        if (now == null) {
            throw new IOException("the image was pulled, but the engine does not have it");
        }
        memory.granted(new PulledImages.Grant(
                id(now), ImageName.of(image).from(), pullKey.access().reader()));
        boolean isNew = before == null || !id(now).equals(id(before));
        memory.pulled(id(now), image, isNew, prefetches, System.currentTimeMillis());
        Long size = now.getSize();
        log.atInfo()
                .addKeyValue("image", image)
                .addKeyValue("new", isNew)
                .addKeyValue("megabytes", PullProgress.megabytes(size == null ? 0 : size))
                .addKeyValue("downloaded_megabytes", PullProgress.megabytes(progress.downloadedBytes()))
                .addKeyValue("millis", progress.taken().toMillis())
                .log("pulled");
        String told = progress.digest();
        return told == null ? ImageName.of(image).digestAmong(now.getRepoDigests()) : told;
    }
}
