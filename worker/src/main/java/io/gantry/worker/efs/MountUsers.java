package io.gantry.worker.efs;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.FileSystemMount;
import io.gantry.common.model.FileSystemMount.PosixUser;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides as which user a container's operations on an EFS volume are performed. */
final class MountUsers {
    private static final String ROOT = "(|root|[+-]?0+)(:.*)?";

    private MountUsers() {}

    static boolean mounts(AcsContainer container, AcsVolume volume) {
        return container.mountPoints().stream().anyMatch(point -> volume.name().equals(point.sourceVolume()));
    }

    /** Null if the container's own user is the right one, so that it keeps native speed and locks. */
    static @Nullable PosixUser toEnforce(
            AcsTask task, AcsContainer container, AcsVolume volume, Supplier<String> imageUser) {
        FileSystemMount mount = Objects.requireNonNull(volume.fileSystemMount());
        // These may inherit the mount. Their images may not have been pulled yet.
        Stream<AcsContainer> inheriting =
                task.containers().stream().filter(each -> !each.volumesFrom().isEmpty());
        PosixUser user = mount.user();
        if (user != null) {
            Stream<AcsContainer> mounting = task.containers().stream().filter(each -> mounts(each, volume));
            return Stream.concat(mounting, inheriting).allMatch(each -> runsAs(each, user)) ? null : user;
        }
        if (!mount.squashesRoot()) {
            return null;
        }
        String own = userOf(container);
        boolean root = (own.isEmpty() ? imageUser.get() : own).matches(ROOT)
                || inheriting.anyMatch(
                        each -> !each.equals(container) && userOf(each).matches(ROOT));
        return root ? PosixUser.NOBODY : null;
    }

    private static boolean runsAs(AcsContainer container, PosixUser user) {
        // Root can change to any other user.
        return user.uid() != 0
                && user.secondaryGids().isEmpty()
                && userOf(container).equals(user.uid() + ":" + user.gid());
    }

    /** The user in the container's definition; empty if it has none. */
    private static String userOf(AcsContainer container) {
        AcsContainer.DockerConfig docker = container.dockerConfig();
        return docker == null || docker.config() == null
                ? ""
                : AcsJson.mapper().readTree(docker.config()).path("User").asString("");
    }
}
