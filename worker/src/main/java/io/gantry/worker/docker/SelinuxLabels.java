package io.gantry.worker.docker;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Has the container engine label the files that the worker itself mounts into containers, for SELinux. */
final class SelinuxLabels {
    private SelinuxLabels() {}

    static boolean areUsedBy(Info engine) {
        List<String> options = engine.getSecurityOptions();
        return options != null && options.contains("name=selinux");
    }

    /**
     * Turns the mounts into binds, as the Engine API can only relabel those. All mounts are the worker's; the host
     * paths of a task definition are binds already, and keep their labels.
     */
    static void relabelMounts(HostConfig host) {
        List<Bind> binds = new ArrayList<>(List.of(host.getBinds()));
        for (Mount mount : Objects.requireNonNullElse(host.getMounts(), List.<Mount>of())) {
            binds.add(sharedBind(
                    String.valueOf(mount.getSource()),
                    String.valueOf(mount.getTarget()),
                    Boolean.TRUE.equals(mount.getReadOnly()) ? AccessMode.ro : AccessMode.rw));
        }
        host.withBinds(binds).withMounts(List.of());
    }

    /** The label is the shared one, because each container of a task has its own categories. */
    static Bind sharedBind(String source, String target, AccessMode access) {
        return new Bind(source, new Volume(target), access, SELContext.shared);
    }
}
