package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.NAMESPACE;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.PAGING;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.SERVICE;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.INSTANCES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.servicediscovery.core.CloudMapCommands;
import io.gantry.control.services.servicediscovery.core.CloudMapInstances;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.CustomHealthStatus;
import software.amazon.awssdk.services.servicediscovery.model.DeregisterInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesResponse;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesRevisionRequest;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesRevisionResponse;
import software.amazon.awssdk.services.servicediscovery.model.GetInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetInstanceResponse;
import software.amazon.awssdk.services.servicediscovery.model.GetInstancesHealthStatusRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetInstancesHealthStatusResponse;
import software.amazon.awssdk.services.servicediscovery.model.HealthStatus;
import software.amazon.awssdk.services.servicediscovery.model.HealthStatusFilter;
import software.amazon.awssdk.services.servicediscovery.model.HttpInstanceSummary;
import software.amazon.awssdk.services.servicediscovery.model.Instance;
import software.amazon.awssdk.services.servicediscovery.model.InstanceSummary;
import software.amazon.awssdk.services.servicediscovery.model.ListInstancesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListInstancesResponse;
import software.amazon.awssdk.services.servicediscovery.model.RegisterInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.UpdateInstanceCustomHealthStatusRequest;

/** Serves instances, their health and their discovery. */
final class InstanceApi {
    private static final int DEFAULT_DISCOVERY_RESULTS = 100;

    private InstanceApi() {}

    static void declare(ServiceApi service) {
        service.write(RegisterInstanceRequest.class, InstanceApi::register)
                .on(SERVICE)
                .idempotentBy("CreatorRequestId")
                .restricts("Attributes", "keys other than `AWS_EC2_INSTANCE_ID`");
        service.write(DeregisterInstanceRequest.class, InstanceApi::deregister).on(SERVICE);
        service.read(GetInstanceRequest.class, InstanceApi::get).on(SERVICE);
        service.read(ListInstancesRequest.class, InstanceApi::list).on(SERVICE);
        service.read(GetInstancesHealthStatusRequest.class, InstanceApi::getHealth)
                .on(SERVICE);
        service.writeVoid(UpdateInstanceCustomHealthStatusRequest.class, InstanceApi::updateHealth)
                .on(SERVICE);
        service.read(DiscoverInstancesRequest.class, InstanceApi::discover)
                .permissions(InstanceApi::discovery)
                .withoutEffect("OwnerAccount");
        service.read(DiscoverInstancesRevisionRequest.class, InstanceApi::discoverRevision)
                .permissions(InstanceApi::discovery)
                .withoutEffect("OwnerAccount");
    }

    private static SdkPojo register(RequestContext context, RegisterInstanceRequest request) {
        Service service = SERVICE.get(context, request).model().service();
        Instance instance = Instance.builder()
                .id(request.instanceId())
                .creatorRequestId(request.creatorRequestId())
                .attributes(new TreeMap<>(request.attributes()))
                .build();
        InstanceValidator.validate(
                service,
                NAMESPACE.get(context.scope(), service.namespaceId()).model().namespace(),
                instance);
        return operation(context, request, new CloudMapCommands.RegisterInstance(service.id(), instance));
    }

    private static SdkPojo deregister(RequestContext context, DeregisterInstanceRequest request) {
        var command = new CloudMapCommands.DeregisterInstance(
                SERVICE.get(context, request).id(), request.instanceId());
        return operation(context, request, command);
    }

    private static InstanceRow instance(RequestContext context, String serviceId, String instanceId) {
        return context.resources(INSTANCES)
                .get(InstanceRow.key(serviceId, instanceId))
                .model();
    }

    private static SdkPojo get(RequestContext context, GetInstanceRequest request) {
        Instance instance = instance(context, SERVICE.get(context, request).id(), request.instanceId())
                .instance();
        String account = context.region().account();
        return GetInstanceResponse.builder()
                .resourceOwner(account)
                .instance(instance.toBuilder().createdByAccount(account).build())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListInstancesRequest request) {
        String account = context.region().account();
        var rows = CloudMapInstances.ofService(
                context.state(), SERVICE.get(context, request).id());
        var page = PAGING.page(request, rows.map(InstanceRow::instance), Instance::id);
        return ListInstancesResponse.builder()
                .resourceOwner(account)
                .instances(page.map(each -> summary(each, account)))
                .nextToken(page.nextToken())
                .build();
    }

    private static InstanceSummary summary(Instance row, String account) {
        return ModelCopy.into(InstanceSummary.builder(), row)
                .createdByAccount(account)
                .build();
    }

    private static HealthStatus health(Service service, InstanceRow row) {
        if (service.healthCheckCustomConfig() == null) {
            return HealthStatus.UNKNOWN;
        }
        return row.healthy() ? HealthStatus.HEALTHY : HealthStatus.UNHEALTHY;
    }

    private static SdkPojo getHealth(RequestContext context, GetInstancesHealthStatusRequest request) {
        Service service = SERVICE.get(context, request).model().service();
        Stream<InstanceRow> rows = request.instances().isEmpty()
                ? CloudMapInstances.ofService(context.state(), service.id())
                : request.instances().stream().sorted().distinct().map(id -> instance(context, service.id(), id));
        var page = PAGING.page(request, rows, row -> row.instance().id());
        var status = new TreeMap<String, HealthStatus>();
        page.rows().forEach(row -> status.put(row.instance().id(), health(service, row)));
        return GetInstancesHealthStatusResponse.builder()
                .status(status)
                .nextToken(page.nextToken())
                .build();
    }

    private static void updateHealth(RequestContext context, UpdateInstanceCustomHealthStatusRequest request) {
        Service service = SERVICE.get(context, request).model().service();
        if (service.healthCheckCustomConfig() == null) {
            throw AwsErrors.of(
                    "CustomHealthNotFound", "Service %s has no custom health check.".formatted(service.id()));
        }
        boolean healthy = request.status() == CustomHealthStatus.HEALTHY;
        context.resources(INSTANCES)
                .update(
                        InstanceRow.key(service.id(), request.instanceId()),
                        row -> row.withModel(new InstanceRow(
                                service.id(),
                                row.model().instance(),
                                healthy,
                                row.model().taskId())));
    }

    /** The condition keys have the stored names, however the request spells them. */
    private static List<Permission> discovery(Scope scope, SdkPojo request) {
        String namespaceName = RequestMembers.text(request, "NamespaceName");
        String serviceName = RequestMembers.text(request, "ServiceName");
        Resource<NamespaceRow> namespace = findNamespace(scope, namespaceName);
        String namespaceId = "*";
        String serviceId = "*";
        if (namespace != null) {
            var service = CloudMapServices.findByName(scope.state(), namespace.id(), serviceName);
            namespaceId = namespace.id();
            serviceId = service == null ? "*" : service.id();
            namespaceName = namespace.model().httpName();
            serviceName =
                    service == null ? serviceName : service.model().service().name();
        }
        var names = Map.of(
                "servicediscovery:NamespaceName",
                List.of(namespaceName),
                "servicediscovery:ServiceName",
                List.of(serviceName));
        return List.of(
                NAMESPACE.permission(scope, namespaceId).with(names),
                SERVICE.permission(scope, serviceId).with(names));
    }

    private static @Nullable Resource<NamespaceRow> findNamespace(Scope scope, String reference) {
        Resource<NamespaceRow> row = NAMESPACE.find(scope, reference);
        return row != null ? row : NAMESPACES.findByName(scope.state(), reference);
    }

    private static Resource<ServiceRow> discoverService(
            RequestContext context, String namespaceName, String serviceName) {
        Resource<NamespaceRow> namespace = findNamespace(context.scope(), namespaceName);
        if (namespace == null) {
            throw AwsErrors.of(NAMESPACES.notFound(namespaceName));
        }
        Resource<ServiceRow> service = CloudMapServices.findByName(context.state(), namespace.id(), serviceName);
        if (service == null) {
            throw AwsErrors.of(SERVICES.notFound(serviceName));
        }
        return service;
    }

    private static SdkPojo discover(RequestContext context, DiscoverInstancesRequest request) {
        Resource<ServiceRow> row = discoverService(context, request.namespaceName(), request.serviceName());
        Service service = row.model().service();
        List<InstanceRow> found =
                having(CloudMapInstances.ofService(context.state(), row.id()).toList(), request.queryParameters());
        if (service.healthCheckCustomConfig() != null) {
            found = filterByHealth(
                    found, Objects.requireNonNullElse(request.healthStatus(), HealthStatusFilter.HEALTHY));
        }
        List<InstanceRow> preferred = having(found, request.optionalParameters());
        var shuffled = new ArrayList<>(preferred.isEmpty() ? found : preferred);
        Collections.shuffle(shuffled, context.node().random());
        String namespaceName =
                NAMESPACE.get(context.scope(), service.namespaceId()).model().httpName();
        return DiscoverInstancesResponse.builder()
                .instancesRevision(row.version())
                .instances(shuffled.stream()
                        .limit(Objects.requireNonNullElse(request.maxResults(), DEFAULT_DISCOVERY_RESULTS))
                        .map(each -> httpSummary(service, namespaceName, each))
                        .toList())
                .build();
    }

    private static HttpInstanceSummary httpSummary(Service service, String namespaceName, InstanceRow row) {
        return HttpInstanceSummary.builder()
                .instanceId(row.instance().id())
                .namespaceName(namespaceName)
                .serviceName(service.name())
                .healthStatus(health(service, row))
                .attributes(row.instance().attributes())
                .build();
    }

    private static List<InstanceRow> having(List<InstanceRow> rows, Map<String, String> attributes) {
        return rows.stream()
                .filter(row -> row.instance().attributes().entrySet().containsAll(attributes.entrySet()))
                .toList();
    }

    private static List<InstanceRow> filterByHealth(List<InstanceRow> rows, HealthStatusFilter filter) {
        List<InstanceRow> healthy = rows.stream().filter(InstanceRow::healthy).toList();
        return switch (filter) {
            case ALL -> rows;
            case UNHEALTHY -> rows.stream().filter(row -> !row.healthy()).toList();
            case HEALTHY_OR_ELSE_ALL -> healthy.isEmpty() ? rows : healthy;
            case HEALTHY, UNKNOWN_TO_SDK_VERSION -> healthy;
        };
    }

    private static SdkPojo discoverRevision(RequestContext context, DiscoverInstancesRevisionRequest request) {
        return DiscoverInstancesRevisionResponse.builder()
                .instancesRevision(discoverService(context, request.namespaceName(), request.serviceName())
                        .version())
                .build();
    }
}
