package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.docker.image.DockerImages;
import io.gantry.worker.docker.image.ImageCleaner;
import io.gantry.worker.docker.image.PullErrors;
import io.gantry.worker.docker.image.PulledImages;
import io.gantry.worker.efs.EfsMounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes unused images, and the volumes of unknown tasks. */
final class DockerCleaner {
    private static final Logger log = LoggerFactory.getLogger(DockerCleaner.class);

    private final DockerClient client;
    private final DockerSettings settings;
    private final ImageCleaner imageCleaner;
    private final DockerImages images;
    private final Supplier<List<String>> prefetched;

    DockerCleaner(
            DockerClient client,
            DockerSettings settings,
            PulledImages memory,
            DockerImages images,
            Supplier<List<String>> prefetched) {
        this.prefetched = prefetched;
        this.client = client;
        this.settings = settings;
        this.images = images;
        imageCleaner = new ImageCleaner(client, settings.images().cleanup(), memory, settings.pullBehavior());
    }

    /**
     * One round.
     *
     * @param known called after the volumes are listed, so that a new task's do not seem orphaned
     */
    void cleanUp(Supplier<? extends Collection<AcsTask>> known) {
        try {
            new EfsMounts(settings.efs(), settings.agentId()).unmountUnknown(known);
            removeVolumesOfOthersThan(known);
            if (!settings.images().cleanup().interval().isZero()) {
                imageCleaner.clean(() -> wanted(known.get()), System.currentTimeMillis());
            }
        } catch (RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("error", PullErrors.errorText(failure))
                    .log("not everything that is unused could be removed");
        }
    }

    private List<String> wanted(Collection<AcsTask> known) {
        List<String> wanted = new ArrayList<>(images.underWay());
        wanted.addAll(prefetched.get());
        known.stream()
                .flatMap(task -> task.containers().stream())
                .map(AcsContainer::image)
                .filter(Objects::nonNull)
                .forEach(wanted::add);
        return wanted;
    }

    private void removeVolumesOfOthersThan(Supplier<? extends Collection<AcsTask>> known) {
        List<InspectVolumeResponse> unused = client.listVolumesCmd()
                .withDanglingFilter(true)
                .withFilter("label", List.of(DockerLabels.AGENT + '=' + settings.agentId()))
                .exec()
                .getVolumes();
        if (unused == null || unused.isEmpty()) {
            return;
        }
        Set<String> arns = known.get().stream().map(AcsTask::arn).collect(Collectors.toSet());
        for (InspectVolumeResponse volume : unused) {
            Map<String, String> labels = volume.getLabels();
            // Podman returns the volumes that match any of the filters, so the label is checked
            // here.
            boolean ours = labels != null && settings.agentId().equals(labels.get(DockerLabels.AGENT));
            // Shared volumes belong to no task and stay.
            String task = labels != null && ours ? labels.get(DockerLabels.TASK_ARN) : null;
            if (task != null && !arns.contains(task)) {
                remove(volume.getName());
            }
        }
    }

    private void remove(String volume) {
        try {
            client.removeVolumeCmd(volume).exec();
            log.atInfo().addKeyValue("volume", volume).log("left over volume removed");
        } catch (NotFoundException | ConflictException gone) {
            log.atDebug().addKeyValue("volume", volume).log("volume is gone or in use");
        }
    }
}
