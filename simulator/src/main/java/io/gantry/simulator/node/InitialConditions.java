package io.gantry.simulator.node;

import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The initial state of an installation, and the behaviour of its users' containers.
 *
 * @param state of the control plane; without an identity for a new installation
 * @param images what the program in an image does, by the image's name
 * @param hooks the addresses of lifecycle hooks that name none themselves
 * @param reportsUsage whether containers report a fixed use of CPU and memory, or none
 */
public record InitialConditions(
        ClusterState state, Function<@Nullable String, Image> images, HookTargets hooks, boolean reportsUsage) {

    InstallationIdentity identity() {
        InstallationIdentity known = state.realm();
        return known == null ? ControlNode.DEFAULT_IDENTITY : known;
    }
}
