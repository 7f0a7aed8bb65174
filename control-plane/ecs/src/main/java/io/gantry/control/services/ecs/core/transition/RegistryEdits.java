package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskSet;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Targets;
import io.gantry.control.services.servicediscovery.core.CloudMapInstances;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.ServiceRegistry;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.Instance;

/** Registers and deregisters the Cloud Map instance of a task in the command that changes the task. */
final class RegistryEdits {
    /** The time between deregistration and SIGTERM, in which name servers learn of the change. */
    private static final long DEREGISTRATION_DELAY_MILLIS = 2_000;

    private final Transaction edit;

    RegistryEdits(Transaction edit) {
        this.edit = edit;
    }

    /** Returns the changed task, marked as draining while its agent must not stop it yet. */
    Task reconcile(Task before, Task after) {
        ServiceKey service = after.service();
        if (service == null || edit.tx.get(CloudMapState.SERVICES.table()).size() == 0) {
            return after;
        }
        if (serves(before) && !serves(after)) {
            CloudMapInstances.deregisterTask(edit.tx, after.id().toString());
        }
        ServiceRegistry registry = registryOf(service, after);
        if (registry == null) {
            return after;
        }
        if (serves(after) && !(serves(before) && before.containers().equals(after.containers()))) {
            register(service, after, registry);
        }
        long remaining = after.times().stoppingAt()
                + DEREGISTRATION_DELAY_MILLIS
                + cachedMillis(after, registry)
                - edit.nowMillis;
        if (after.wanted() || !runs(after) || before.mustStop() || remaining <= 0) {
            return after;
        }
        edit.due(remaining, EcsDeadline.END_DEREGISTRATION, after.id());
        return after.withTargets(TaskTargets.DRAINING);
    }

    /** Registers a task again that has left Cloud Map while its worker was silent. */
    void restore(Task task) {
        ServiceKey service = task.service();
        ServiceRegistry registry = service == null ? null : registryOf(service, task);
        if (service != null && registry != null && serves(task)) {
            register(service, task, registry);
        }
    }

    /** How long DNS caches may still name a task, as far as the drain of its targets would have covered that. */
    private long cachedMillis(Task task, ServiceRegistry registry) {
        var row = task.wanted() || !edit.tx.actsEarly() ? null : CloudMapServices.find(edit.tx, registry.registryArn());
        DnsConfig dns = row == null ? null : row.model().service().dnsConfig();
        if (dns == null) {
            return 0;
        }
        long ttl = dns.dnsRecords().stream()
                .mapToLong(record -> record.ttl() * 1_000)
                .max()
                .orElse(0);
        long drain = new TrafficEdits(edit)
                .balancersOf(task).stream()
                        .map(LoadBalancer::targetGroupArn)
                        .filter(group -> !ElbState.balancersOf(edit.tx, group).isEmpty())
                        .mapToLong(group -> Targets.delayMillis(edit.tx, group) - DEREGISTRATION_DELAY_MILLIS)
                        .max()
                        .orElse(0);
        return Math.max(0, Math.min(ttl, drain));
    }

    /** Lets the agent stop a task, unless its load balancer targets still drain. */
    void endDeregistration(TaskId id) {
        Task task = edit.taskRows().get(id);
        if (task != null && task.hasTargets(TaskTargets.State.DRAINING)) {
            edit.tasks().change(task, task);
        }
    }

    private static boolean runs(Task task) {
        return task.last() == Task.Status.RUNNING && !task.lost() && !TaskHealth.hasExited(task);
    }

    private static boolean serves(Task task) {
        return task.wanted() && runs(task);
    }

    private @Nullable TaskSet taskSet(ServiceKey key, Task task) {
        Service service = edit.serviceRows().get(key);
        Deployment deployment = service == null ? null : service.deployment(task.deployment());
        return deployment == null ? null : deployment.set();
    }

    private @Nullable ServiceRegistry registryOf(ServiceKey key, Task task) {
        TaskSet set = taskSet(key, task);
        ServiceRevision revision = edit.revisionRows().get(new ServiceRevision.Key(key, task.deployment()));
        List<ServiceRegistry> registries = set != null
                ? set.spec().serviceRegistries()
                : revision == null ? List.of() : revision.spec().serviceRegistries();
        return registries.isEmpty() ? null : registries.getFirst();
    }

    private void register(ServiceKey key, Task task, ServiceRegistry registry) {
        var service = CloudMapServices.find(edit.tx, registry.registryArn());
        if (service == null) {
            return;
        }
        String id = task.id().toString();
        boolean hasHealth = service.model().service().healthCheckCustomConfig() != null;
        Map<String, String> attributes = attributes(key, task, registry);
        boolean reachable = attributes.containsKey(CloudMapInstances.IPV4)
                && (registry.containerPort() == null || attributes.containsKey(CloudMapInstances.PORT));
        // A service without a health check answers all its instances, so it gets only healthy ones.
        if (reachable && (hasHealth || task.passing())) {
            Instance instance = Instance.builder().id(id).attributes(attributes).build();
            CloudMapInstances.register(edit.tx, new InstanceRow(service.id(), instance, task.passing(), id));
        } else {
            CloudMapInstances.deregisterTask(edit.tx, id);
        }
    }

    private Map<String, String> attributes(ServiceKey key, Task task, ServiceRegistry registry) {
        Worker host = edit.worker(task.worker());
        InterfaceAttachment attachment = task.attachment();
        TaskSet set = taskSet(key, task);
        var attributes = new TreeMap<String, String>();
        BiConsumer<String, @Nullable Object> put = (name, value) -> {
            if (value != null) {
                attributes.put(name, value.toString());
            }
        };
        put.accept(CloudMapInstances.IPV4, attachment == null ? HostAddress.of(host) : attachment.privateIp());
        put.accept(CloudMapInstances.PORT, port(task, registry));
        put.accept(CloudMapInstances.INITIAL_HEALTH, task.checked() ? "UNHEALTHY" : "HEALTHY");
        put.accept(
                "AVAILABILITY_ZONE",
                attachment == null ? host.attributes().get(Capacity.ZONE_ATTRIBUTE) : attachment.zone());
        put.accept("REGION", Check.present(edit.tx.realm(), "realm").region());
        put.accept("ECS_CLUSTER_NAME", key.cluster());
        put.accept("ECS_SERVICE_NAME", key.name());
        put.accept("ECS_TASK_DEFINITION_FAMILY", task.taskDefinition().family());
        put.accept("ECS_TASK_SET_EXTERNAL_ID", set == null ? null : set.spec().externalId());
        put.accept("EC2_INSTANCE_ID", task.launchType().equals(Capacity.EC2) ? host.instanceId() : null);
        return attributes;
    }

    private @Nullable Integer port(Task task, ServiceRegistry registry) {
        Integer containerPort = registry.containerPort();
        if (containerPort == null) {
            return registry.port();
        }
        TaskDefinitionRow row = edit.taskDefinitionRows().get(task.taskDefinition());
        if (task.attachment() != null || (row != null && row.definition().networkMode() == NetworkMode.HOST)) {
            return containerPort;
        }
        return task.bindings(registry.containerName(), containerPort)
                .map(NetworkBinding::hostPort)
                .findFirst()
                .orElse(null);
    }
}
