package io.gantry.worker.docker.image;

import io.gantry.common.model.ImageFallback;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the tag of a Fargate container's image at each start, as Fargate has no image cache. */
final class FargateImages {
    private static final Logger log = LoggerFactory.getLogger(FargateImages.class);

    private final DockerImages images;

    FargateImages(DockerImages images) {
        this.images = images;
    }

    /** A place to pull from. */
    record Source(String image, DockerImages.LoginSource login, ImageAccess access, boolean mirror) {
        /** A mirror's failure is only logged, as it says nothing about the image. */
        void addFailure(NamedFailureException failure, List<NamedFailureException> failures) {
            log.atWarn()
                    .addKeyValue("image", image)
                    .addKeyValue("error", failure.getMessage())
                    .log("pull from this source failed");
            if (!mirror) {
                failures.add(failure);
            }
        }
    }

    /** An image on the container engine, by its name there. */
    record Resolved(
            String image, @Nullable String digest, @Nullable ImageFallback fallback) {}

    /** A source's copy. */
    record Cached(Source source, DockerImages.Copy copy) {
        boolean isLocal() {
            return !source.access().equals(ImageAccess.AUTHORIZED) && (copy.local() || mayBeLocalBuild());
        }

        /** No user can push to a name without a slash. */
        boolean needsNoPull() {
            return isLocal()
                    && (copy.preferred() || (copy.local() && !source.image().contains("/")));
        }

        /** Every name without a host is Docker Hub's, which denies what it does not have. */
        boolean mayBeLocalBuild() {
            return copy.digest() == null
                    && ImageName.of(source.image()).registry().equals(ImageName.DOCKER_HUB);
        }
    }

    /** Tries every source before it falls back to the copy from any of them. */
    Resolved resolve(List<Source> sources) throws IOException, InterruptedException {
        Cached fallback = null;
        for (Source source : sources) {
            DockerImages.Copy copy = images.copyOf(source.image(), source.access());
            if (copy == null) {
                continue;
            }
            var cached = new Cached(source, copy);
            if (copy.preferred() && ImageName.of(source.image()).digest() != null) {
                return use(cached, null);
            }
            if (cached.needsNoPull()) {
                return use(cached, ImageFallback.LOCAL);
            }
            fallback = fallback == null ? cached : fallback;
        }
        return pull(sources, fallback);
    }

    private Resolved pull(List<Source> sources, @Nullable Cached fallback) throws IOException, InterruptedException {
        var failures = new ArrayList<NamedFailureException>();
        for (Source source : sources) {
            RegistryLogin login = source.login().login();
            try {
                return new Resolved(
                        source.image(), images.resolve(source.image(), login, source.access(), fallback != null), null);
            } catch (NamedFailureException failure) {
                source.addFailure(failure, failures);
            }
        }
        var rejections =
                failures.stream().filter(each -> !PullErrors.isOutage(each)).toList();
        if (fallback != null && rejections.isEmpty()) {
            return use(fallback, ImageFallback.UNREACHABLE);
        }
        if (fallback != null
                && fallback.copy().digest() == null
                && (fallback.isLocal() || rejections.stream().noneMatch(PullErrors::isDenied))) {
            return use(fallback, ImageFallback.LOCAL);
        }
        throw (rejections.isEmpty() ? failures : rejections).getFirst();
    }

    private Resolved use(Cached cached, @Nullable ImageFallback reason) throws IOException, InterruptedException {
        if (cached.copy().needsLogin()) {
            // Fails if the task may not read it.
            var _ = cached.source().login().login();
        }
        images.markUsed(cached.copy());
        return new Resolved(cached.source().image(), cached.copy().digest(), reason);
    }
}
