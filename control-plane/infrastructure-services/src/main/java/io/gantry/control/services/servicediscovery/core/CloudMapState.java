package io.gantry.control.services.servicediscovery.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.servicediscovery.model.Instance;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.Operation;
import software.amazon.awssdk.services.servicediscovery.model.Service;

/** Declares the state of Cloud Map. A row's id is the resource's id, not its ARN. */
public final class CloudMapState {
    /**
     * A namespace.
     *
     * @param vpcId the VPC in which a private DNS namespace is resolved
     */
    public record NamespaceRow(
            Namespace namespace, @Nullable String vpcId) {
        /** The name for DiscoverInstances, which is unique although names are not. */
        public String httpName() {
            return namespace.properties() == null
                    ? namespace.name()
                    : namespace.properties().httpProperties().httpName();
        }
    }

    /** A service, with its service attributes. It refers to its namespace. */
    public record ServiceRow(Service service, Map<String, String> attributes) {}

    /**
     * An instance. It refers to its service.
     *
     * @param healthy always true unless the service has a custom health check
     * @param taskId the ECS task that it stands for; null if it was registered through the API
     */
    public record InstanceRow(
            String serviceId,
            Instance instance,
            boolean healthy,
            @Nullable String taskId) {
        /** The id of the row, as an instance's id is unique only in its service. */
        public static String key(String serviceId, String instanceId) {
            return serviceId + '/' + instanceId;
        }
    }

    public static final ResourceType<NamespaceRow> NAMESPACES = ResourceType.of(
                    "servicediscovery.namespaces",
                    NamespaceRow.class,
                    id -> new Rejected("NamespaceNotFound", "Namespace %s was not found.".formatted(id)))
            .uniqueName(NamespaceRow::httpName)
            .duplicate(name -> new Rejected("NamespaceAlreadyExists", "Namespace %s already exists.".formatted(name)))
            .inUse(id -> new Rejected(
                    "ResourceInUse",
                    "Namespace %s has associated services; delete the services before deleting the namespace."
                            .formatted(id)))
            .quota(50, "ResourceLimitExceeded")
            .build();

    public static final ResourceType<ServiceRow> SERVICES = ResourceType.of(
                    "servicediscovery.services",
                    ServiceRow.class,
                    id -> new Rejected("ServiceNotFound", "Service %s was not found.".formatted(id)))
            .uniqueName(row -> CloudMapServices.uniqueName(row.service()))
            .duplicate(name -> new Rejected("ServiceAlreadyExists", "Service %s already exists.".formatted(name)))
            .inUse(id -> new Rejected(
                    "ResourceInUse",
                    "Service %s contains registered instances; delete the instances before deleting the service."
                            .formatted(id)))
            .quota(10_000, "ResourceLimitExceeded")
            .build();

    public static final ResourceType<InstanceRow> INSTANCES = ResourceType.of(
                    "servicediscovery.instances",
                    InstanceRow.class,
                    key -> new Rejected("InstanceNotFound", "Instance %s was not found.".formatted(key)))
            .uniqueName(InstanceRow::taskId)
            .quota(1_000_000, "ResourceLimitExceeded")
            .build();

    public static final ResourceType<Operation> OPERATIONS = ResourceType.of(
                    "servicediscovery.operations",
                    Operation.class,
                    id -> new Rejected("OperationNotFound", "Operation %s was not found.".formatted(id)))
            .quota(100_000, "RequestLimitExceeded")
            .build();

    private CloudMapState() {}

    public static void declare(Schema.Builder schema) {
        NAMESPACES.declare(schema);
        SERVICES.declare(schema);
        INSTANCES.declare(schema);
        OPERATIONS.declare(schema);
        CloudMapCommands.declare(schema);
    }
}
