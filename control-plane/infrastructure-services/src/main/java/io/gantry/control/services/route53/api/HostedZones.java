package io.gantry.control.services.route53.api;

import static io.gantry.control.services.route53.api.Route53Requests.INVALID;
import static io.gantry.control.services.route53.api.Route53Requests.ZONE;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.route53.core.DeleteZone;
import io.gantry.control.services.route53.core.RecordRow;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.Records;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.DelegationSet;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.GetDnssecRequest;
import software.amazon.awssdk.services.route53.model.GetDnssecResponse;
import software.amazon.awssdk.services.route53.model.GetHostedZoneCountRequest;
import software.amazon.awssdk.services.route53.model.GetHostedZoneCountResponse;
import software.amazon.awssdk.services.route53.model.GetHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.GetHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.HostedZone;
import software.amazon.awssdk.services.route53.model.HostedZoneConfig;
import software.amazon.awssdk.services.route53.model.LinkedService;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByNameRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByNameResponse;
import software.amazon.awssdk.services.route53.model.ListHostedZonesRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesResponse;
import software.amazon.awssdk.services.route53.model.UpdateHostedZoneCommentRequest;
import software.amazon.awssdk.services.route53.model.UpdateHostedZoneCommentResponse;
import software.amazon.awssdk.services.route53.model.VPC;

/** Creates, reads, lists and deletes hosted zones. */
public record HostedZones(List<RecordSource> sources) {
    private static final int MAX_ITEMS = 100;

    public void declare(ServiceApi service) {
        service.write(CreateHostedZoneRequest.class, this::create)
                .condition(VpcAssociations.CONDITION_KEY, VpcAssociations::conditionValue)
                .rejects(
                        "DelegationSetId",
                        "ChangeGuardrails",
                        "EnablePublicDNSFallback",
                        "HostedZoneConfig.HostedZoneTier");
        service.read(GetHostedZoneRequest.class, this::get).on(ZONE);
        service.read(ListHostedZonesRequest.class, this::list).rejects("DelegationSetId");
        service.read(ListHostedZonesByNameRequest.class, this::listByName);
        service.read(GetHostedZoneCountRequest.class, (context, _) -> count(context));
        service.read(GetDnssecRequest.class, HostedZones::getDnssec)
                .action("route53:GetDNSSEC")
                .on(ZONE);
        service.write(UpdateHostedZoneCommentRequest.class, this::updateComment).on(ZONE);
        service.write(DeleteHostedZoneRequest.class, HostedZones::delete).on(ZONE);
        service.rejectsWith(new ErrorType("NoSuchDelegationSet"));
    }

    private static SdkPojo count(RequestContext context) {
        long count = ZONE.list(context.scope()).count();
        return GetHostedZoneCountResponse.builder().hostedZoneCount(count).build();
    }

    private CreateHostedZoneResponse create(RequestContext context, CreateHostedZoneRequest request) {
        String name = zoneName(request.name());
        HostedZoneConfig config = Objects.requireNonNullElse(
                request.hostedZoneConfig(), HostedZoneConfig.builder().build());
        if (request.vpc() == null && Boolean.TRUE.equals(config.privateZone())) {
            throw AwsErrors.of("InvalidVPCId", "A private hosted zone needs a VPC.");
        }
        List<ZoneRow.Vpc> vpcs = request.vpc() == null
                ? List.of()
                : List.of(VpcAssociations.validate(context, request.vpc(), name, request.callerReference()));
        String id = Route53State.zoneId(context.node().ids().uuid().toString().replace("-", ""));
        Resource<ZoneRow> row = context.resources(Route53State.ZONES)
                .create(Resource.of(id, new ZoneRow(name, request.callerReference(), config.comment(), vpcs, null)));
        return CreateHostedZoneResponse.builder()
                .hostedZone(described(new ZoneRecords(context.state(), row)))
                .changeInfo(Route53Requests.committed(context, null))
                .delegationSet(delegationSet(row.model()))
                .vpc(request.vpc())
                .location("/2013-04-01/hostedzone/" + row.id())
                .build();
    }

    private static String zoneName(String text) {
        try {
            String name = DomainNames.parse(text);
            if (name.startsWith("\\052.")) {
                throw new IllegalArgumentException("the name of a zone cannot be a wildcard");
            }
            // The zone's own NS records must be valid too.
            Records.nameServers(name).forEach(DomainNames::parse);
            return name;
        } catch (IllegalArgumentException malformed) {
            throw AwsErrors.of("InvalidDomainName", String.valueOf(malformed.getMessage()));
        }
    }

    private static @Nullable DelegationSet delegationSet(ZoneRow zone) {
        return zone.isPrivate()
                ? null
                : DelegationSet.builder()
                        .nameServers(Records.nameServers(zone.name()).stream()
                                .map(name -> name.substring(0, name.length() - 1))
                                .toList())
                        .build();
    }

    private HostedZone described(ZoneRecords zone) {
        ZoneRow model = zone.model();
        return HostedZone.builder()
                .id("/hostedzone/" + zone.id())
                .name(model.name())
                .callerReference(model.callerReference())
                .config(config -> config.comment(model.comment()).privateZone(model.isPrivate()))
                .resourceRecordSetCount(zone.count(sources))
                .linkedService(linkedService(model))
                .build();
    }

    private static @Nullable LinkedService linkedService(ZoneRow zone) {
        return zone.namespaceArn() == null
                ? null
                : LinkedService.builder()
                        .servicePrincipal(VpcAssociations.CLOUD_MAP)
                        .description(zone.namespaceArn())
                        .build();
    }

    private GetHostedZoneResponse get(RequestContext context, GetHostedZoneRequest request) {
        ZoneRecords zone = Route53Requests.zone(context, request.id());
        var response =
                GetHostedZoneResponse.builder().hostedZone(described(zone)).delegationSet(delegationSet(zone.model()));
        if (zone.model().isPrivate()) {
            response.vpCs(zone.model().vpcs().stream()
                    .map(vpc -> VPC.builder()
                            .vpcRegion(vpc.region())
                            .vpcId(vpc.id())
                            .build())
                    .toList());
        }
        return response.build();
    }

    private ListHostedZonesResponse list(RequestContext context, ListHostedZonesRequest request) {
        int max = Route53Requests.maxItems(request.maxItems(), MAX_ITEMS);
        String from = Objects.requireNonNullElse(request.marker(), "");
        List<ZoneRecords> zones = Route53Requests.zones(context.scope())
                .filter(zone -> zone.id().compareTo(from) >= 0)
                .filter(zone -> request.hostedZoneType() == null || zone.model().isPrivate())
                .sorted(Comparator.comparing(ZoneRecords::id))
                .toList();
        return ListHostedZonesResponse.builder()
                .hostedZones(zones.stream().limit(max).map(this::described).toList())
                .marker(request.marker())
                .isTruncated(zones.size() > max)
                .nextMarker(zones.size() > max ? zones.get(max).id() : null)
                .maxItems(Integer.toString(max))
                .build();
    }

    private ListHostedZonesByNameResponse listByName(RequestContext context, ListHostedZonesByNameRequest request) {
        if (request.dnsName() == null && request.hostedZoneId() != null) {
            throw INVALID.apply("HostedZoneId requires DNSName");
        }
        int max = Route53Requests.maxItems(request.maxItems(), MAX_ITEMS);
        String from = request.dnsName() == null
                ? ""
                : nameKey(
                        DomainNames.escape(request.dnsName()),
                        Route53Requests.bareId(Objects.requireNonNullElse(request.hostedZoneId(), "")));
        Function<ZoneRecords, String> key = zone -> nameKey(zone.model().name(), zone.id());
        List<ZoneRecords> zones = Route53Requests.zones(context.scope())
                .filter(zone -> key.apply(zone).compareTo(from) >= 0)
                .sorted(Comparator.comparing(key))
                .toList();
        var response = ListHostedZonesByNameResponse.builder()
                .hostedZones(zones.stream().limit(max).map(this::described).toList())
                .dnsName(request.dnsName())
                .hostedZoneId(request.hostedZoneId())
                .isTruncated(zones.size() > max)
                .maxItems(Integer.toString(max));
        if (zones.size() > max) {
            response.nextDNSName(zones.get(max).model().name())
                    .nextHostedZoneId(zones.get(max).id());
        }
        return response.build();
    }

    /** Zones sort by name as records do. */
    private static String nameKey(String name, String id) {
        return RecordRow.key("", name, "", id);
    }

    /** No zone is signed. Terraform asks before it empties a zone. */
    private static GetDnssecResponse getDnssec(RequestContext context, GetDnssecRequest request) {
        if (Route53Requests.zone(context, request.hostedZoneId()).model().isPrivate()) {
            throw AwsErrors.of("InvalidArgument", "Operation is unsupported for private hosted zones.");
        }
        return GetDnssecResponse.builder()
                .status(status -> status.serveSignature("NOT_SIGNING"))
                .keySigningKeys(List.of())
                .build();
    }

    private UpdateHostedZoneCommentResponse updateComment(
            RequestContext context, UpdateHostedZoneCommentRequest request) {
        Route53Requests.update(
                context, request.id(), row -> row.withModel(row.model().withComment(request.comment())));
        return UpdateHostedZoneCommentResponse.builder()
                .hostedZone(described(Route53Requests.zone(context, request.id())))
                .build();
    }

    private static DeleteHostedZoneResponse delete(RequestContext context, DeleteHostedZoneRequest request) {
        if (context.earlierReply() == null) {
            Route53Requests.requireUnmanaged(Route53Requests.zone(context, request.id()));
        }
        context.commit(new DeleteZone(Route53Requests.bareId(request.id())));
        return DeleteHostedZoneResponse.builder()
                .changeInfo(Route53Requests.committed(context, null))
                .build();
    }
}
