package io.gantry.control.services.servicediscovery.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.INSTANCES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.OPERATIONS;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;
import software.amazon.awssdk.services.servicediscovery.model.*;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.invalid;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.require;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.matches;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.page;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.service;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.namespace;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions.Scope;

/** Declares the actions, resources and condition keys of Cloud Map. */
public final class CloudMapPermissions {
    private static final String TAG = "servicediscovery:TagResource";

    private CloudMapPermissions() {}

    public static Permissions declare() {
        var all = new Permissions()
                .withoutResource(ListNamespacesRequest.class, ListServicesRequest.class, ListOperationsRequest.class, GetOperationRequest.class)
                .all(CreateServiceRequest.class, (scope, request) -> RequestMembers.creating(request, namespace(scope, ServiceApi.namespaceOf(request)), TAG));
        Stream.of(CreateHttpNamespaceRequest.class, CreatePrivateDnsNamespaceRequest.class, CreatePublicDnsNamespaceRequest.class)
                .forEach(type -> all.all(type, (scope, request) -> RequestMembers.creating(request, scope.on("*"), TAG)));
        Stream.of(GetNamespaceRequest.class, DeleteNamespaceRequest.class, UpdateHttpNamespaceRequest.class, UpdatePrivateDnsNamespaceRequest.class, UpdatePublicDnsNamespaceRequest.class)
                .forEach(type -> all.one(type, (scope, request) -> namespace(scope, RequestMembers.text(request, "id"))));
        Stream.of(GetServiceRequest.class, UpdateServiceRequest.class, DeleteServiceRequest.class, GetServiceAttributesRequest.class, UpdateServiceAttributesRequest.class,
                        DeleteServiceAttributesRequest.class, RegisterInstanceRequest.class, DeregisterInstanceRequest.class, GetInstanceRequest.class, ListInstancesRequest.class,
                        GetInstancesHealthStatusRequest.class, UpdateInstanceCustomHealthStatusRequest.class)
                .forEach(type -> all.one(type, (scope, request) -> service(scope, RequestMembers.text(request, "id", "serviceId"))));
        Stream.of(DiscoverInstancesRequest.class, DiscoverInstancesRevisionRequest.class).forEach(type -> all.one(type, CloudMapPermissions::discovery));
        Stream.of(TagResourceRequest.class, UntagResourceRequest.class, ListTagsForResourceRequest.class).forEach(type -> all.one(type, CloudMapPermissions::tagging));
        return all;
    }

    private static Permission namespace(Scope scope, String idOrArn) {
        return on(scope, NAMESPACES, "namespace/", "NamespaceArn", idOrArn);
    }

    private static Permission service(Scope scope, String idOrArn) {
        return on(scope, SERVICES, "service/", "ServiceArn", idOrArn);
    }

    private static Permission on(Scope scope, ResourceType<?> type, String prefix, String conditionKey, String idOrArn) {
        String id = CloudMapIds.idOf(idOrArn);
        String arn = scope.arn("servicediscovery", prefix + id);
        Resource<?> row = type.find(scope.state(), id);
        return scope.on(arn).with("servicediscovery:" + conditionKey, arn).withResourceTags(row == null ? Map.of() : row.tags());
    }

    /** The condition keys have the stored names, however the request spells them. */
    private static Permission discovery(Scope scope, SdkPojo request) {
        String namespaceName = RequestMembers.text(request, "namespaceName");
        String serviceName = RequestMembers.text(request, "serviceName");
        Resource<NamespaceRow> namespace = CloudMapNamespaces.find(scope.state(), namespaceName);
        Resource<ServiceRow> service = namespace == null ? null : CloudMapServices.findByName(scope.state(), namespace.id(), serviceName);
        return scope.on("*")
                .with("servicediscovery:NamespaceName", namespace == null ? namespaceName : namespace.model().httpName())
                .with("servicediscovery:ServiceName", service == null ? serviceName : service.model().service().name());
    }

    private static Permission tagging(Scope scope, SdkPojo request) {
        String arn = RequestMembers.text(request, "resourceARN");
        return RequestMembers.withTagsOf(request, TagApi.typeOf(arn).equals(NAMESPACES) ? namespace(scope, arn) : service(scope, arn));
    }
}
