package io.gantry.worker.docker.image;

import io.gantry.common.model.ManagedTasks;
import io.gantry.worker.docker.image.FargateImages.Cached;
import io.gantry.worker.docker.image.FargateImages.Resolved;
import io.gantry.worker.docker.image.FargateImages.Source;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the image of a database, cache, queue engine or function. It needs a registry only if there is no copy. */
record ManagedImages(DockerImages images) {
    /** Takes the container's value of {@link ManagedTasks#IMAGE_REFRESH}. */
    Resolved resolve(List<Source> sources, @Nullable String refresh) throws IOException, InterruptedException {
        Cached cached = newestCopy(sources);
        Resolved resolved;
        if (cached == null) {
            resolved = new FargateImages(images).resolve(sources);
        } else {
            boolean due = refresh != null && !images.memory().wasRefreshed(refresh) && canBeReplaced(cached);
            resolved = Objects.requireNonNullElse(
                    due ? tryPull(sources) : null,
                    new Resolved(cached.source().image(), cached.copy().digest(), null));
        }
        if (refresh != null) {
            images.memory().refreshed(refresh);
        }
        return resolved;
    }

    private @Nullable Cached newestCopy(List<Source> sources) {
        return sources.stream()
                .flatMap(source -> Stream.ofNullable(images.accessibleCopy(source.image(), source.access()))
                        .map(copy -> new Cached(source, copy)))
                .filter(cached -> !cached.copy().needsLogin())
                .max(Comparator.comparingLong(
                        cached -> images.memory().pulledAtMillis(cached.copy().id())))
                .orElse(null);
    }

    private static boolean canBeReplaced(Cached cached) {
        return !cached.needsNoPull() && ImageName.of(cached.source().image()).digest() == null;
    }

    private @Nullable Resolved tryPull(List<Source> sources) throws IOException, InterruptedException {
        for (Source source : sources) {
            try {
                return new Resolved(
                        source.image(),
                        images.refresh(source.image(), source.login().login(), source.access()),
                        null);
            } catch (NamedFailureException failure) {
                source.addFailure(failure, new ArrayList<>());
            }
        }
        return null;
    }
}
