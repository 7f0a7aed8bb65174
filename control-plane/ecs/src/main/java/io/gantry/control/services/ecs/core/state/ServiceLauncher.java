package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Table;

/**
 * The launching principal of a service or a daemon: the user or session that created or last updated it. There is no
 * row if an account's own key did. "Launcher" in this stored name does not mean the {@code gantry} command.
 *
 * @param launchedBy as in {@link TaskOrigin#launchedBy}
 */
public record ServiceLauncher(ServiceKey service, String launchedBy) {
    public static final Table<ServiceKey, ServiceLauncher> TABLE =
            Table.of("ecs.serviceLaunchers", ServiceLauncher.class, ServiceLauncher::service);
}
