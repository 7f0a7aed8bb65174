package io.gantry.control.services.route53.api;

import static io.gantry.control.services.route53.api.Route53Requests.INVALID;
import static io.gantry.control.services.route53.api.Route53Requests.ZONE;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.route53.core.ZoneQuota;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.route53.model.AssociateVpcWithHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.AssociateVpcWithHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.DisassociateVpcFromHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DisassociateVpcFromHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.HostedZoneOwner;
import software.amazon.awssdk.services.route53.model.HostedZoneSummary;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByVpcRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByVpcResponse;
import software.amazon.awssdk.services.route53.model.VPC;

/** Associates private zones with the VPCs of their account. */
public final class VpcAssociations {
    static final String CONDITION_KEY = "route53:VPCs";
    static final String CLOUD_MAP = "servicediscovery.amazonaws.com";
    private static final int MAX_VPCS = 300;
    private static final int MAX_ITEMS = 100;
    private static final Paging PAGING =
            new Paging(MAX_ITEMS, MAX_ITEMS, new ErrorType("InvalidPaginationToken"), null);

    private VpcAssociations() {}

    public static void declare(ServiceApi service) {
        service.write(AssociateVpcWithHostedZoneRequest.class, VpcAssociations::associate)
                .action("route53:AssociateVPCWithHostedZone")
                .on(ZONE)
                .condition(CONDITION_KEY, VpcAssociations::conditionValue);
        service.write(DisassociateVpcFromHostedZoneRequest.class, VpcAssociations::disassociate)
                .action("route53:DisassociateVPCFromHostedZone")
                .on(ZONE)
                .condition(CONDITION_KEY, VpcAssociations::conditionValue);
        service.read(ListHostedZonesByVpcRequest.class, VpcAssociations::list)
                .action("route53:ListHostedZonesByVPC")
                .condition(CONDITION_KEY, VpcAssociations::conditionValue);
    }

    static @Nullable String conditionValue(SdkPojo request) {
        String id = RequestMembers.text(request, "VPC.VPCId", "VPCId");
        String region = RequestMembers.text(request, "VPC.VPCRegion", "VPCRegion");
        return id.isEmpty() ? null : "VPCId=%s,VPCRegion=%s".formatted(id, region);
    }

    private static ZoneRow.Vpc vpc(VPC vpc) {
        String region = vpc.vpcRegionAsString();
        if (vpc.vpcId() == null || region == null || !AccountRegion.isRegion(region)) {
            throw INVALID.apply("A VPC needs a VPCId and a VPCRegion");
        }
        return new ZoneRow.Vpc(region, vpc.vpcId());
    }

    /** Validates that a VPC exists and has no zone of a name, other than that of the reference. */
    static ZoneRow.Vpc validate(RequestContext context, VPC requested, String name, String callerReference) {
        ZoneRow.Vpc vpc = vpc(requested);
        State state = context.scope()
                .root()
                .in(new AccountRegion(vpc.region(), context.region().account()));
        if (Ec2State.VPCS.find(DefaultVpc.include(state), vpc.id()) == null) {
            throw AwsErrors.of(
                    "InvalidVPCId", "The VPC ID %s in region %s is invalid.".formatted(vpc.id(), vpc.region()));
        }
        for (ZoneRecords other : Route53Requests.zones(context.scope()).toList()) {
            ZoneRow model = other.model();
            if (model.name().equals(name)
                    && model.vpcs().contains(vpc)
                    && !model.callerReference().equals(callerReference)) {
                throw AwsErrors.of(
                        "ConflictingDomainExists",
                        "The VPC %s in region %s has already been associated with the hosted zone %s with the same domain name."
                                .formatted(vpc.id(), vpc.region(), other.id()));
            }
        }
        return vpc;
    }

    private static AssociateVpcWithHostedZoneResponse associate(
            RequestContext context, AssociateVpcWithHostedZoneRequest request) {
        Route53Requests.update(context, request.hostedZoneId(), row -> {
            ZoneRow zone = row.model();
            if (!zone.isPrivate()) {
                throw AwsErrors.of("PublicZoneVPCAssociation", "A public hosted zone cannot be associated with a VPC.");
            }
            ZoneRow.Vpc vpc = validate(context, request.vpc(), zone.name(), zone.callerReference());
            List<ZoneRow.Vpc> vpcs = Stream.concat(zone.vpcs().stream(), Stream.of(vpc))
                    .distinct()
                    .toList();
            if (vpcs.size() > MAX_VPCS) {
                throw AwsErrors.of(
                        "LimitsExceeded", "A hosted zone can be associated with at most %d VPCs.".formatted(MAX_VPCS));
            }
            if (vpcs.size() > zone.vpcs().size()) {
                ZoneQuota.problemOfCopy(
                                context.scope().root(),
                                context.region().account(),
                                new ZoneRecords(context.state(), row))
                        .ifPresent(problem -> {
                            throw AwsErrors.of("LimitsExceeded", problem);
                        });
            }
            return row.withModel(zone.withVpcs(vpcs));
        });
        return AssociateVpcWithHostedZoneResponse.builder()
                .changeInfo(Route53Requests.committed(context, request.comment()))
                .build();
    }

    private static DisassociateVpcFromHostedZoneResponse disassociate(
            RequestContext context, DisassociateVpcFromHostedZoneRequest request) {
        ZoneRow.Vpc vpc = vpc(request.vpc());
        Route53Requests.update(context, request.hostedZoneId(), row -> {
            var vpcs = new ArrayList<>(row.model().vpcs());
            if (!vpcs.remove(vpc)) {
                throw AwsErrors.of(
                        "VPCAssociationNotFound",
                        "The VPC %s is not associated with the hosted zone %s.".formatted(vpc.id(), row.id()));
            } else if (vpcs.isEmpty()) {
                throw AwsErrors.of(
                        "LastVPCAssociation", "The last VPC of a private hosted zone cannot be disassociated.");
            }
            return row.withModel(row.model().withVpcs(vpcs));
        });
        return DisassociateVpcFromHostedZoneResponse.builder()
                .changeInfo(Route53Requests.committed(context, request.comment()))
                .build();
    }

    private static ListHostedZonesByVpcResponse list(RequestContext context, ListHostedZonesByVpcRequest request) {
        var vpc = new ZoneRow.Vpc(request.vpcRegionAsString(), request.vpcId());
        int max = Route53Requests.maxItems(request.maxItems(), MAX_ITEMS);
        var zones =
                ZONE.list(context.scope()).filter(zone -> zone.model().vpcs().contains(vpc));
        var page = PAGING.page(request, zones, Resource::id);
        return ListHostedZonesByVpcResponse.builder()
                .hostedZoneSummaries(page.map(zone -> summary(context, zone)))
                .nextToken(page.nextToken())
                .maxItems(Integer.toString(max))
                .build();
    }

    private static HostedZoneSummary summary(RequestContext context, Resource<ZoneRow> zone) {
        var owner = HostedZoneOwner.builder();
        return HostedZoneSummary.builder()
                .hostedZoneId(zone.id())
                .name(zone.model().name())
                .owner((zone.model().namespaceArn() == null
                                ? owner.owningAccount(context.region().account())
                                : owner.owningService(CLOUD_MAP))
                        .build())
                .build();
    }
}
