package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.namespace;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.service;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.common.check.Check;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.servicediscovery.core.CloudMapIds;
import io.gantry.control.services.servicediscovery.core.CloudMapNamespaces;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.CreateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeregisterInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesRevisionRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetInstancesHealthStatusRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetOperationRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListInstancesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListNamespacesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListOperationsRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListServicesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.RegisterInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.TagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UntagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateInstanceCustomHealthStatusRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceRequest;

/** Declares the actions, resources and condition keys of Cloud Map. */
public final class CloudMapPermissions {
    private static final String TAG = "servicediscovery:TagResource";

    private CloudMapPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                ListNamespacesRequest.class,
                                ListServicesRequest.class,
                                ListOperationsRequest.class,
                                GetOperationRequest.class)
                        .all(
                                CreateServiceRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request,
                                                namespace(scope, ServiceApi.namespaceOf(request)),
                                                TAG));
        all.all(CreateHttpNamespaceRequest.class, CloudMapPermissions::newNamespace)
                .all(CreatePublicDnsNamespaceRequest.class, CloudMapPermissions::newZone)
                .all(CreatePrivateDnsNamespaceRequest.class, CloudMapPermissions::newZone);
        List.<Class<? extends SdkPojo>>of(
                        GetNamespaceRequest.class,
                        DeleteNamespaceRequest.class,
                        UpdateHttpNamespaceRequest.class,
                        UpdatePrivateDnsNamespaceRequest.class,
                        UpdatePublicDnsNamespaceRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                namespace(
                                                        scope,
                                                        RequestMembers.text(request, "id"))));
        List.<Class<? extends SdkPojo>>of(
                        GetServiceRequest.class,
                        UpdateServiceRequest.class,
                        DeleteServiceRequest.class,
                        GetServiceAttributesRequest.class,
                        UpdateServiceAttributesRequest.class,
                        DeleteServiceAttributesRequest.class,
                        RegisterInstanceRequest.class,
                        DeregisterInstanceRequest.class,
                        GetInstanceRequest.class,
                        ListInstancesRequest.class,
                        GetInstancesHealthStatusRequest.class,
                        UpdateInstanceCustomHealthStatusRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                service(
                                                        scope,
                                                        RequestMembers.text(
                                                                request, "id", "serviceId"))));
        List.<Class<? extends SdkPojo>>of(
                        DiscoverInstancesRequest.class, DiscoverInstancesRevisionRequest.class)
                .forEach(type -> all.one(type, CloudMapPermissions::discovery));
        List.<Class<? extends SdkPojo>>of(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(type -> all.one(type, CloudMapPermissions::tagging));
        return all;
    }

    private static List<Permission> newNamespace(Scope scope, SdkPojo request) {
        return RequestMembers.creating(request, scope.on("*"), TAG);
    }

    /** A DNS namespace has a hosted zone, which can hide any domain from the account's tasks. */
    private static List<Permission> newZone(Scope scope, SdkPojo request) {
        if (RequestMembers.text(request, "name").isEmpty()) {
            // Validation rejects it.
            return newNamespace(scope, request);
        }
        Permission zone =
                Permission.of("route53:CreateHostedZone", Permission.ANY_RESOURCE)
                        .with(
                                "route53:VPCs",
                                request instanceof CreatePrivateDnsNamespaceRequest create
                                        ? "VPCId=%s,VPCRegion=%s"
                                                .formatted(
                                                        create.vpc(),
                                                        Check.present(
                                                                        scope.state().realm(),
                                                                        "realm")
                                                                .region())
                                        : null);
        return Stream.concat(newNamespace(scope, request).stream(), Stream.of(zone)).toList();
    }

    private static Permission namespace(Scope scope, String idOrArn) {
        return on(scope, NAMESPACES, "namespace/", "NamespaceArn", idOrArn);
    }

    private static Permission service(Scope scope, String idOrArn) {
        return on(scope, SERVICES, "service/", "ServiceArn", idOrArn);
    }

    private static Permission on(
            Scope scope, ResourceType<?> type, String prefix, String conditionKey, String idOrArn) {
        String id = CloudMapIds.idOf(idOrArn);
        String arn = scope.arn("servicediscovery", prefix + id);
        Resource<?> row = type.find(scope.state(), id);
        return scope.on(arn)
                .with("servicediscovery:" + conditionKey, arn)
                .withResourceTags(row == null ? Map.of() : row.tags());
    }

    /** The condition keys have the stored names, however the request spells them. */
    private static Permission discovery(Scope scope, SdkPojo request) {
        String namespaceName = RequestMembers.text(request, "namespaceName");
        String serviceName = RequestMembers.text(request, "serviceName");
        Resource<NamespaceRow> namespace = CloudMapNamespaces.find(scope.state(), namespaceName);
        Resource<ServiceRow> service =
                namespace == null
                        ? null
                        : CloudMapServices.findByName(scope.state(), namespace.id(), serviceName);
        return scope.on("*")
                .with(
                        "servicediscovery:NamespaceName",
                        namespace == null ? namespaceName : namespace.model().httpName())
                .with(
                        "servicediscovery:ServiceName",
                        service == null ? serviceName : service.model().service().name());
    }

    private static Permission tagging(Scope scope, SdkPojo request) {
        String arn = RequestMembers.text(request, "resourceARN");
        return RequestMembers.withTagsOf(
                request,
                TagApi.typeOf(arn).equals(NAMESPACES)
                        ? namespace(scope, arn)
                        : service(scope, arn));
    }
}
