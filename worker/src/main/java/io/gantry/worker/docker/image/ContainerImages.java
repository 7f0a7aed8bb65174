package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.ManagedTasks;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.docker.image.FargateImages.Resolved;
import io.gantry.worker.docker.image.FargateImages.Source;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ImageSource;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pulls a container's image from the installation's registry, from a mirror, or from where its name says. The container
 * engine knows the image by the name that it was pulled under.
 */
public final class ContainerImages {

    private final DockerImages images;
    private final ContainerNeeds needs;
    private final List<RegistryMirror> mirrors;
    private final Map<ContainerKey, String> pulledAs = new ConcurrentHashMap<>();

    public ContainerImages(DockerImages images, ContainerNeeds needs, List<RegistryMirror> mirrors) {
        this.images = images;
        this.needs = needs;
        this.mirrors = mirrors;
    }

    public AgentEvent.Pulled pull(AgentAction.Pull order) throws IOException, InterruptedException {
        return pull(order, needs.installationImage(order.task(), order.container()));
    }

    /**
     * Pulls for a task that is never started, and returns the engine's name or id for the image. It asks no registry
     * for a digest that is here, or for a local build.
     */
    String prefetch(AcsTask task, AcsContainer container) throws IOException, InterruptedException {
        var order = new AgentAction.Pull(new ContainerKey(task.arn(), container.name()), task, container);
        List<Source> sources = sources(order, needs.installationImage(task, container));
        for (Source source : sources) {
            DockerImages.Copy copy = images.accessibleCopy(source.image(), source.access());
            if (copy != null
                    && (ImageName.of(source.image()).digest() != null
                            || new FargateImages.Cached(source, copy).isLocal())) {
                return copy.id();
            }
        }
        return resolve(order, sources).image();
    }

    private AgentEvent.Pulled pull(AgentAction.Pull order, List<ImageSource> own)
            throws IOException, InterruptedException {
        String local = localImage(order.task(), order.container());
        if (local != null) {
            pulledAs.put(order.key(), local);
            return new AgentEvent.Pulled(order.key(), null, null);
        }
        Resolved resolved = resolve(order, sources(order, own));
        pulledAs.put(order.key(), resolved.image());
        return new AgentEvent.Pulled(order.key(), resolved.digest(), resolved.fallback());
    }

    private Resolved resolve(AgentAction.Pull order, List<Source> sources) throws IOException, InterruptedException {
        if (ManagedTasks.owns(order.task().arn())) {
            return new ManagedImages(images)
                    .resolve(sources, order.container().environment().get(ManagedTasks.IMAGE_REFRESH));
        }
        return order.task().onFargate() ? new FargateImages(images).resolve(sources) : provide(sources);
    }

    /** The image that {@code gantry images engines} has built for a database or cache, if any. */
    private @Nullable String localImage(AcsTask task, AcsContainer container) {
        String name = container.environment().get(ManagedTasks.LOCAL_IMAGE);
        return name != null && ManagedTasks.owns(task.arn()) && images.has(name) ? name : null;
    }

    private List<Source> sources(AgentAction.Pull order, List<ImageSource> own) {
        if (!own.isEmpty()) {
            return own.stream()
                    .map(node -> new Source(node.image(), node::login, ImageAccess.AUTHORIZED, false))
                    .toList();
        }
        String image = String.valueOf(order.container().image());
        var sources = new ArrayList<>(mirrored(image));
        sources.add(new Source(
                image,
                () -> needs.login(order.task(), order.container()),
                ImageAccess.of(order.task(), order.container(), needs.installationRegistries()),
                false));
        return sources;
    }

    /** Follows the worker's pull behaviour. */
    private Resolved provide(List<Source> sources) throws IOException, InterruptedException {
        var failures = new ArrayList<NamedFailureException>();
        for (Source source : sources) {
            try {
                return new Resolved(
                        source.image(), images.provide(source.image(), source.login(), source.access()), null);
            } catch (NamedFailureException failure) {
                source.addFailure(failure, failures);
            }
        }
        throw failures.getFirst();
    }

    /** A mirror never gets the task's login, which is for another registry. */
    private List<Source> mirrored(String image) {
        return mirrors.stream()
                .flatMap(mirror -> Stream.ofNullable(mirror.referenceOf(image)))
                .map(reference -> new Source(reference, () -> null, ImageAccess.SHARED, true))
                .toList();
    }

    /** The engine's name for a container's image. After a restart, finding it may take a pull. */
    public String nameFor(AgentAction.Create order) throws IOException, InterruptedException {
        String image = String.valueOf(order.container().image());
        if (!pulledAs.containsKey(order.key())) {
            List<ImageSource> own = needs.installationImage(order.task(), order.container());
            if (!own.isEmpty() || !mirrored(image).isEmpty() || localImage(order.task(), order.container()) != null) {
                var _ = pull(new AgentAction.Pull(order.key(), order.task(), order.container()), own);
            }
        }
        return pulledAs.getOrDefault(order.key(), image);
    }

    /** Protects images from the cleaner, also under their names at the mirrors. */
    public void keep(List<String> needed) {
        var _ = images.memory()
                .keep(needed.stream()
                        .flatMap(image -> Stream.concat(
                                Stream.of(image), mirrored(image).stream().map(Source::image)))
                        .toList());
    }

    public void forget(AcsTask task) {
        task.containers().forEach(container -> pulledAs.remove(new ContainerKey(task.arn(), container.name())));
    }
}
