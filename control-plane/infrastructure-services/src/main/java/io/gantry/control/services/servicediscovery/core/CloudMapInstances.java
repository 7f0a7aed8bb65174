package io.gantry.control.services.servicediscovery.core;

import static io.gantry.control.services.servicediscovery.core.CloudMapState.INSTANCES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.util.List;
import java.util.stream.Stream;

/** Finds, registers and deregisters instances. A service's version is the revision of its instances. */
public final class CloudMapInstances {
    public static final String IPV4 = "AWS_INSTANCE_IPV4";
    public static final String IPV6 = "AWS_INSTANCE_IPV6";
    public static final String PORT = "AWS_INSTANCE_PORT";
    public static final String CNAME = "AWS_INSTANCE_CNAME";
    public static final String ALIAS = "AWS_ALIAS_DNS_NAME";
    public static final String INITIAL_HEALTH = "AWS_INIT_HEALTH_STATUS";
    public static final int MAX_INSTANCES_PER_SERVICE = 1_000;

    private CloudMapInstances() {}

    /** The instances of a service, in the order of their ids. */
    public static Stream<InstanceRow> ofService(View view, String serviceId) {
        return INSTANCES.list(view, InstanceRow.key(serviceId, "")).map(Resource::model);
    }

    /** Creates or replaces an instance. */
    public static Reply register(Tx tx, InstanceRow instance) {
        String key = InstanceRow.key(instance.serviceId(), instance.instance().id());
        Resource<InstanceRow> old = INSTANCES.find(tx, key);
        if (old != null && old.model().equals(instance)) {
            return Reply.DONE;
        }
        Reply reply = INSTANCES.put(
                tx,
                old != null
                        ? old.withModel(instance)
                        : Resource.of(key, instance).withReferences(List.of(SERVICES.reference(instance.serviceId()))));
        if (old == null || !old.model().instance().equals(instance.instance())) {
            incrementRevision(tx, instance.serviceId());
        }
        return reply;
    }

    public static boolean hasTask(View view, String taskId) {
        return INSTANCES.findByName(view, taskId) != null;
    }

    /** Removes the instance of an ECS task, if it has one. */
    public static void deregisterTask(Tx tx, String taskId) {
        Resource<InstanceRow> row = INSTANCES.findByName(tx, taskId);
        if (row != null) {
            deregister(tx, row.model().serviceId(), row.model().instance().id());
        }
    }

    static Reply deregister(Tx tx, String serviceId, String instanceId) {
        incrementRevision(tx, serviceId);
        return INSTANCES.delete(tx, InstanceRow.key(serviceId, instanceId));
    }

    private static void incrementRevision(Tx tx, String serviceId) {
        Resource<ServiceRow> service = SERVICES.find(tx, serviceId);
        if (service != null) {
            SERVICES.put(tx, service);
        }
    }
}
