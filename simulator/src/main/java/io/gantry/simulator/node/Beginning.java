package io.gantry.simulator.node;

import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What an installation begins with, and what is known of the programs of its users.
 *
 * @param state of the control plane; without a realm for an installation that is new
 * @param images what the program in an image does, by the image's name
 * @param hooks where life-cycle hooks are called that have no address of their own
 * @param reportsUsage whether containers report a fixed use of CPU and memory, or none
 */
public record Beginning(
        ClusterState state, Function<@Nullable String, Image> images, HookTargets hooks, boolean reportsUsage) {

    InstallationIdentity realm() {
        InstallationIdentity known = state.realm();
        return known == null ? ControlNode.REALM : known;
    }
}
