package io.gantry.control.services.servicediscovery.core;

import static io.gantry.control.services.servicediscovery.core.CloudMapState.INSTANCES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.OPERATIONS;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.DnsProperties;
import software.amazon.awssdk.services.servicediscovery.model.Instance;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceProperties;
import software.amazon.awssdk.services.servicediscovery.model.Operation;
import software.amazon.awssdk.services.servicediscovery.model.OperationStatus;
import software.amazon.awssdk.services.servicediscovery.model.OperationType;
import software.amazon.awssdk.services.servicediscovery.model.Service;

/**
 * The commands of Cloud Map. Those that AWS runs asynchronously finish at once, and are answered by
 * {@link ResourceCommands.Stored} with their operation.
 */
public final class CloudMapCommands {
    /** Creates a namespace from its name, type, description and SOA record. */
    public record CreateNamespace(NamespaceRow draft, Map<String, String> tags) implements Command {}

    /** Changes a namespace; a null member stays as it is. */
    public record UpdateNamespace(
            String id,
            @Nullable String description,
            @Nullable Long soaTtl) implements Command {}

    /** Deletes a namespace with its hosted zone. */
    public record DeleteNamespace(String id) implements Command {}

    /** Creates a service. Answered by {@link ResourceCommands.Stored} with the service. */
    public record CreateService(Service draft, Map<String, String> tags) implements Command {}

    /** Replaces the description and the DNS configuration of a service. */
    public record UpdateService(
            String id,
            @Nullable String description,
            @Nullable DnsConfig dns) implements Command {}

    /** Creates an instance, or replaces its attributes. */
    public record RegisterInstance(String serviceId, Instance instance) implements Command {}

    /** Deletes an instance. */
    public record DeregisterInstance(String serviceId, String instanceId) implements Command {}

    private static final long OPERATION_RETENTION_MILLIS = Duration.ofHours(1).toMillis();

    private CloudMapCommands() {}

    static void declare(Schema.Builder schema) {
        schema.command(
                        "servicediscovery.createNamespace",
                        FeatureLevel.V2,
                        CreateNamespace.class,
                        CloudMapCommands::createNamespace)
                .command(
                        "servicediscovery.updateNamespace",
                        FeatureLevel.V2,
                        UpdateNamespace.class,
                        CloudMapCommands::updateNamespace)
                .command(
                        "servicediscovery.deleteNamespace",
                        FeatureLevel.V2,
                        DeleteNamespace.class,
                        CloudMapCommands::deleteNamespace)
                .command(
                        "servicediscovery.createService",
                        FeatureLevel.V2,
                        CreateService.class,
                        (tx, create) -> CloudMapServices.create(tx, create.draft(), create.tags()))
                .command(
                        "servicediscovery.updateService",
                        FeatureLevel.V2,
                        UpdateService.class,
                        CloudMapCommands::updateService)
                .command(
                        "servicediscovery.registerInstance",
                        FeatureLevel.V2,
                        RegisterInstance.class,
                        CloudMapCommands::register)
                .command(
                        "servicediscovery.deregisterInstance",
                        FeatureLevel.V2,
                        DeregisterInstance.class,
                        CloudMapCommands::deregister);
    }

    private static Reply createNamespace(Tx tx, CreateNamespace create) {
        Reply reply = CloudMapNamespaces.create(tx, create.draft(), create.tags());
        return reply instanceof ResourceCommands.Stored stored
                ? complete(
                        tx,
                        reply,
                        OperationType.CREATE_NAMESPACE,
                        Map.of("NAMESPACE", stored.resource().id()))
                : reply;
    }

    private static Reply updateNamespace(Tx tx, UpdateNamespace update) {
        Resource<NamespaceRow> row = NAMESPACES.find(tx, update.id());
        if (row == null) {
            return NAMESPACES.notFound(update.id());
        }
        Namespace.Builder changed = row.model().namespace().toBuilder();
        if (update.description() != null) {
            changed.description(update.description());
        }
        if (update.soaTtl() != null) {
            NamespaceProperties properties = row.model().namespace().properties();
            DnsProperties dns = properties.dnsProperties().toBuilder()
                    .soa(soa -> soa.ttl(update.soaTtl()))
                    .build();
            changed.properties(properties.toBuilder().dnsProperties(dns).build());
        }
        Reply reply = NAMESPACES.put(
                tx, row.withModel(new NamespaceRow(changed.build(), row.model().vpcId())));
        return complete(tx, reply, OperationType.UPDATE_NAMESPACE, Map.of("NAMESPACE", row.id()));
    }

    private static Reply deleteNamespace(Tx tx, DeleteNamespace delete) {
        return complete(
                tx,
                CloudMapNamespaces.delete(tx, delete.id()),
                OperationType.DELETE_NAMESPACE,
                Map.of("NAMESPACE", delete.id()));
    }

    private static Reply updateService(Tx tx, UpdateService update) {
        Resource<ServiceRow> row = SERVICES.find(tx, update.id());
        if (row == null) {
            return SERVICES.notFound(update.id());
        }
        Service changed = row.model().service().toBuilder()
                .description(update.description())
                .dnsConfig(update.dns())
                .build();
        Reply reply = SERVICES.put(
                tx, row.withModel(new ServiceRow(changed, row.model().attributes())));
        return complete(tx, reply, OperationType.UPDATE_SERVICE, Map.of("SERVICE", row.id()));
    }

    private static Reply register(Tx tx, RegisterInstance register) {
        String serviceId = register.serviceId();
        Resource<ServiceRow> service = SERVICES.find(tx, serviceId);
        if (service == null) {
            return SERVICES.notFound(serviceId);
        }
        Instance instance = register.instance();
        Resource<InstanceRow> old = INSTANCES.find(tx, InstanceRow.key(serviceId, instance.id()));
        int max = CloudMapInstances.MAX_INSTANCES_PER_SERVICE;
        if (old == null && CloudMapInstances.ofService(tx, serviceId).count() >= max) {
            return new Rejected("ResourceLimitExceeded", "A service can have at most %d instances.".formatted(max));
        }
        boolean healthy = service.model().service().healthCheckCustomConfig() == null
                || !"UNHEALTHY".equals(instance.attributes().get(CloudMapInstances.INITIAL_HEALTH));
        InstanceRow row = old == null
                ? new InstanceRow(serviceId, instance, healthy, null)
                : new InstanceRow(
                        serviceId, instance, old.model().healthy(), old.model().taskId());
        return complete(
                tx,
                CloudMapInstances.register(tx, row),
                OperationType.REGISTER_INSTANCE,
                Map.of("SERVICE", serviceId, "INSTANCE", instance.id()));
    }

    private static Reply deregister(Tx tx, DeregisterInstance deregister) {
        return complete(
                tx,
                CloudMapInstances.deregister(tx, deregister.serviceId(), deregister.instanceId()),
                OperationType.DEREGISTER_INSTANCE,
                Map.of("SERVICE", deregister.serviceId(), "INSTANCE", deregister.instanceId()));
    }

    /** Stores the operation of a change that was not rejected. */
    private static Reply complete(Tx tx, Reply change, OperationType type, Map<String, String> targets) {
        if (change instanceof Reply.Rejection) {
            return change;
        }
        String id = CloudMapIds.derive(tx, "operation");
        Instant now = Instant.ofEpochMilli(tx.nowMillis());
        Operation operation = Operation.builder()
                .id(id)
                .type(type)
                .status(OperationStatus.SUCCESS)
                .createDate(now)
                .updateDate(now)
                .targetsWithStrings(new TreeMap<>(targets))
                .build();
        return OPERATIONS.put(tx, Resource.of(id, operation).expiringAt(tx.nowMillis() + OPERATION_RETENTION_MILLIS));
    }
}
