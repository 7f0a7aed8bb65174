package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.List;

/**
 * The definitions whose tasks have host access in a service or daemon. There is no row, and all of them have it, until
 * a principal without that permission deploys one.
 *
 * @param definitions the latest that were deployed with the permission, oldest first
 */
public record HostGrants(ServiceKey service, List<TaskDefinitionKey> definitions) {
    public static final Table<ServiceKey, HostGrants> TABLE =
            Table.of("ecs.hostGrants", HostGrants.class, HostGrants::service);

    public HostGrants {
        definitions = List.copyOf(definitions);
    }

    public static boolean allows(View view, ServiceKey service, TaskDefinitionKey definition) {
        HostGrants row = view.get(TABLE, service);
        return row == null || row.definitions().contains(definition);
    }
}
