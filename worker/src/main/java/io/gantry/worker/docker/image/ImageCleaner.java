package io.gantry.worker.docker.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes unused images that this worker pulled. */
public final class ImageCleaner {
    private static final Logger log = LoggerFactory.getLogger(ImageCleaner.class);

    private final DockerClient client;
    private final ImageSettings.Cleanup settings;
    private final PulledImages memory;
    private final boolean keepsTaskImages;

    public ImageCleaner(
            DockerClient client, ImageSettings.Cleanup settings, PulledImages memory, PullBehavior behavior) {
        // As with Amazon's agent, a pull behaviour that prefers the machine's images keeps those of tasks.
        this.keepsTaskImages = behavior == PullBehavior.PREFER_CACHED || behavior == PullBehavior.PREFER_LOCAL;
        this.client = client;
        this.settings = settings;
        this.memory = memory;
    }

    /**
     * One round.
     *
     * @param wanted references or ids of images that tasks need
     */
    public void clean(Supplier<? extends Collection<String>> wanted, long nowMillis) {
        List<PulledImages.Entry> removable = memory.ours().stream()
                .filter(one -> !keepsTaskImages || one.onlyPrefetched())
                .toList();
        Set<String> inUse = new HashSet<>();
        for (Container container : client.listContainersCmd().withShowAll(true).exec()) {
            inUse.add(container.getImageId());
        }
        Collection<String> references = wanted.get();
        inUse.addAll(references);
        Set<ImageName> needed = names(references);
        needed.addAll(names(settings.kept()));
        needed.addAll(names(memory.kept()));
        // An image of the installation's registry is pulled under the name of a node.
        Set<String> digests = needed.stream()
                .flatMap(name -> Stream.ofNullable(name.digest()))
                .collect(Collectors.toSet());
        int removed = 0;
        for (PulledImages.Entry one : removable) {
            boolean isNeeded = inUse.contains(one.id())
                    || names(one.names()).stream()
                            .anyMatch(name -> needed.contains(name) || digests.contains(name.tagOrDigest()));
            boolean isOld =
                    nowMillis - one.pulledAtMillis() >= settings.minimumAge().toMillis();
            if (isNeeded) {
                memory.used(one.id(), false, nowMillis);
            } else if (isOld && removed < settings.perRound()) {
                removed += remove(one) ? 1 : 0;
            }
        }
    }

    private static Set<ImageName> names(Collection<String> references) {
        Set<ImageName> names = new HashSet<>();
        references.forEach(one -> names.add(ImageName.of(one)));
        return names;
    }

    private boolean remove(PulledImages.Entry image) {
        // Removes it by its names, so that an image with a further tag stays.
        List<String> references = image.names().isEmpty() ? List.of(image.id()) : image.names();
        for (String reference : references) {
            try {
                client.removeImageCmd(reference).exec();
            } catch (NotFoundException removed) {
                log.atDebug().addKeyValue("image", reference).log("already removed");
            } catch (ConflictException inUse) {
                log.atDebug().addKeyValue("image", reference).log("image is in use");
                return false;
            }
        }
        memory.forget(image.id());
        log.atInfo()
                .addKeyValue("image", references.getFirst())
                .addKeyValue("id", image.id())
                .log("unused image removed");
        return true;
    }
}
