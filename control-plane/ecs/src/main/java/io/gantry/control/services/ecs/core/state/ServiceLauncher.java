package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Table;

/**
 * The user or session that created or last updated a service or a daemon. There is no row if an account's own key did.
 *
 * @param launchedBy as in {@link TaskOrigin#launchedBy}
 */
public record ServiceLauncher(ServiceKey service, String launchedBy) {
    public static final Table<ServiceKey, ServiceLauncher> TABLE =
            Table.of("ecs.serviceLaunchers", ServiceLauncher.class, ServiceLauncher::service);
}
