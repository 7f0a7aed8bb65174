package io.gantry.control.services.route53.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.route53.model.AssociateVpcWithHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DisassociateVpcFromHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.GetChangeRequest;
import software.amazon.awssdk.services.route53.model.GetDnssecRequest;
import software.amazon.awssdk.services.route53.model.GetHostedZoneCountRequest;
import software.amazon.awssdk.services.route53.model.GetHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByNameRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByVpcRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesRequest;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.ListTagsForResourcesRequest;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import software.amazon.awssdk.services.route53.model.UpdateHostedZoneCommentRequest;
import software.amazon.awssdk.services.route53.model.VPC;

/** Declares the actions, resources and condition keys of Route 53. */
public final class Route53Permissions {
    private static final String ARN = "arn:aws:route53:::";
    private static final String CHANGE_KEY = "route53:ChangeResourceRecordSets";

    private Route53Permissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                ListHostedZonesRequest.class,
                                ListHostedZonesByNameRequest.class,
                                GetHostedZoneCountRequest.class)
                        .one(
                                CreateHostedZoneRequest.class,
                                (scope, request) ->
                                        withVpc(scope.on(Permission.ANY_RESOURCE), request.vpc()))
                        .one(
                                ListHostedZonesByVpcRequest.class,
                                (scope, request) ->
                                        withVpc(
                                                scope.on(Permission.ANY_RESOURCE),
                                                VPC.builder()
                                                        .vpcId(request.vpcId())
                                                        .vpcRegion(request.vpcRegionAsString())
                                                        .build()))
                        .one(
                                AssociateVpcWithHostedZoneRequest.class,
                                (scope, request) -> withVpc(zone(scope, request), request.vpc()))
                        .one(
                                DisassociateVpcFromHostedZoneRequest.class,
                                (scope, request) -> withVpc(zone(scope, request), request.vpc()))
                        .one(
                                GetChangeRequest.class,
                                (scope, request) ->
                                        scope.on(
                                                ARN
                                                        + "change/"
                                                        + Route53Requests.bareId(
                                                                RequestMembers.text(
                                                                        request, "id"))))
                        .one(ChangeResourceRecordSetsRequest.class, Route53Permissions::change)
                        .all(
                                ListTagsForResourcesRequest.class,
                                (scope, request) ->
                                        request.resourceIds().isEmpty()
                                                ? List.of(zone(scope, "*"))
                                                : RequestMembers.texts(request, "resourceIds")
                                                        .stream()
                                                        .map(id -> zone(scope, id))
                                                        .toList());
        List.<Class<? extends SdkPojo>>of(
                        GetHostedZoneRequest.class,
                        GetDnssecRequest.class,
                        UpdateHostedZoneCommentRequest.class,
                        DeleteHostedZoneRequest.class,
                        ListResourceRecordSetsRequest.class,
                        ChangeTagsForResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(type -> all.one(type, Route53Permissions::zone));
        return all;
    }

    private static Permission zone(Scope scope, SdkPojo request) {
        return zone(scope, RequestMembers.text(request, "hostedZoneId", "id", "resourceId"));
    }

    private static Permission zone(Scope scope, String id) {
        return scope.on(ARN + "hostedzone/" + Route53Requests.bareId(id));
    }

    private static Permission withVpc(Permission permission, @Nullable VPC vpc) {
        return permission.with(
                "route53:VPCs",
                vpc == null
                        ? null
                        : "VPCId=%s,VPCRegion=%s".formatted(vpc.vpcId(), vpc.vpcRegionAsString()));
    }

    private static Permission change(Scope scope, ChangeResourceRecordSetsRequest request) {
        List<Change> changes =
                request.changeBatch() == null ? List.of() : request.changeBatch().changes();
        List<ResourceRecordSet> sets = values(changes, Change::resourceRecordSet);
        List<String> names =
                values(sets, ResourceRecordSet::name).stream()
                        .map(name -> DomainNames.escape(name).replaceFirst("\\.$", ""))
                        .toList();
        return zone(scope, request)
                .with(
                        Map.of(
                                CHANGE_KEY + "Actions", values(changes, Change::actionAsString),
                                CHANGE_KEY + "RecordTypes",
                                        values(sets, ResourceRecordSet::typeAsString),
                                CHANGE_KEY + "NormalizedRecordNames", names));
    }

    /** The request is not validated yet, so any member may be missing. */
    private static <T, V> List<V> values(List<T> elements, Function<T, V> member) {
        return elements.stream()
                .filter(Objects::nonNull)
                .map(member)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }
}
