package io.gantry.control.services.route53.api;

import static io.gantry.control.services.route53.api.Route53Requests.INVALID;
import static io.gantry.control.services.route53.api.Route53Requests.ZONE;

import io.gantry.common.dns.RecordSet.Routing;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.route53.core.ChangeRecords;
import io.gantry.control.services.route53.core.RecordRow;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.ZoneQuota;
import io.gantry.control.services.route53.core.ZoneRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.GetChangeRequest;
import software.amazon.awssdk.services.route53.model.GetChangeResponse;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** Changes and lists resource record sets. */
public record RecordSets(List<RecordSource> sources) {
    private static final int MAX_ITEMS = 300;
    private static final int MAX_VALUES_PER_BATCH = 1_000;
    private static final int MAX_CHARACTERS_PER_BATCH = 32_000;
    private static final String KEY = "route53:ChangeResourceRecordSets";

    public void declare(ServiceApi service) {
        service.write(ChangeResourceRecordSetsRequest.class, RecordSets::change)
                .on(ZONE)
                .condition(KEY + "Actions", request -> changed(request, "Action"))
                .condition(KEY + "RecordTypes", request -> changed(request, "ResourceRecordSet.Type"))
                .condition(KEY + "NormalizedRecordNames", RecordSets::normalizedNames)
                .restricts("ChangeBatch", "simple, weighted and multivalue records without health checks");
        service.read(ListResourceRecordSetsRequest.class, this::list).on(ZONE);
        service.read(GetChangeRequest.class, (_, request) -> getChange(request)).permissions(RecordSets::onChange);
    }

    private static List<String> changed(SdkPojo request, String path) {
        return RequestMembers.texts(request, "ChangeBatch.Changes." + path).stream()
                .distinct()
                .toList();
    }

    private static List<String> normalizedNames(SdkPojo request) {
        return changed(request, "ResourceRecordSet.Name").stream()
                .map(name -> DomainNames.escape(name).replaceFirst("\\.$", ""))
                .toList();
    }

    /** A change has an ARN, but no row. */
    private static List<Permission> onChange(Scope scope, GetChangeRequest request) {
        String id = Route53Requests.bareId(RequestMembers.text(request, "Id"));
        return List.of(scope.on("arn:aws:route53:::change/" + id));
    }

    private static SdkPojo getChange(GetChangeRequest request) {
        return GetChangeResponse.builder()
                .changeInfo(Route53Requests.change(request.id()))
                .build();
    }

    private static ChangeResourceRecordSetsResponse change(
            RequestContext context, ChangeResourceRecordSetsRequest request) {
        ZoneRecords zone = Route53Requests.zone(context, request.hostedZoneId());
        Route53Requests.requireUnmanaged(zone);
        List<Change> requested = request.changeBatch().changes();
        validateSize(requested);
        var validator = new RecordValidator(
                zone.id(),
                zone.model().name(),
                BalancerNames.addresses(context.scope().root(), context.region().account()::equals));
        var changes = new ArrayList<ChangeRecords.Change>();
        var problems = new ArrayList<String>();
        for (Change change : requested) {
            try {
                changes.add(validator.validate(change));
            } catch (IllegalArgumentException invalid) {
                problems.add(String.valueOf(invalid.getMessage()));
            }
        }
        ZoneQuota.problem(context.scope().root(), context.region().account(), zone, changes)
                .ifPresent(problems::add);
        if (!problems.isEmpty()) {
            throw AwsErrors.of(ChangeRecords.invalid(problems));
        }
        context.commit(new ChangeRecords(zone.id(), changes));
        return ChangeResourceRecordSetsResponse.builder()
                .changeInfo(
                        Route53Requests.committed(context, request.changeBatch().comment()))
                .build();
    }

    /** An UPSERT counts twice, and an alias as one value. */
    private static void validateSize(List<Change> changes) {
        long values = 0;
        long characters = 0;
        for (Change change : changes) {
            long factor = change.action() == ChangeAction.UPSERT ? 2 : 1;
            List<ResourceRecord> records = change.resourceRecordSet().resourceRecords();
            values += factor * Math.max(1, records.size());
            characters += factor
                    * records.stream().mapToLong(each -> each.value().length()).sum();
        }
        if (values > MAX_VALUES_PER_BATCH || characters > MAX_CHARACTERS_PER_BATCH) {
            throw AwsErrors.of(ChangeRecords.invalid(List.of(
                    values > MAX_VALUES_PER_BATCH
                            ? "Number of records limit of %d exceeded.".formatted(MAX_VALUES_PER_BATCH)
                            : "RDATA character limit of %d exceeded.".formatted(MAX_CHARACTERS_PER_BATCH))));
        }
    }

    private ListResourceRecordSetsResponse list(RequestContext context, ListResourceRecordSetsRequest request) {
        ZoneRecords zone = Route53Requests.zone(context, request.hostedZoneId());
        int max = Route53Requests.maxItems(request.maxItems(), MAX_ITEMS);
        String name = request.startRecordName();
        String type = request.startRecordTypeAsString();
        String identifier = request.startRecordIdentifier();
        if ((name == null && type != null) || (type == null && identifier != null)) {
            throw INVALID.apply("The input is not valid: a type requires a name, and an identifier a type.");
        }
        String from = name == null
                ? zone.id() + '/'
                : RecordRow.key(
                        zone.id(),
                        DomainNames.escape(name),
                        Objects.requireNonNullElse(type, ""),
                        Objects.requireNonNullElse(identifier, ""));
        List<RecordRow> rows = zone.list(sources, from, max + 1);
        var response = ListResourceRecordSetsResponse.builder()
                .resourceRecordSets(
                        rows.stream().limit(max).map(RecordSets::described).toList())
                .isTruncated(rows.size() > max)
                .maxItems(Integer.toString(max));
        if (rows.size() > max) {
            ResourceRecordSet next = described(rows.get(max));
            response.nextRecordName(next.name())
                    .nextRecordType(next.typeAsString())
                    .nextRecordIdentifier(next.setIdentifier());
        }
        return response.build();
    }

    private static ResourceRecordSet described(RecordRow row) {
        var set = ResourceRecordSet.builder()
                .name(row.name())
                .type(row.type())
                .setIdentifier(row.routing() == Routing.SIMPLE ? null : row.setIdentifier())
                .weight(row.routing() == Routing.WEIGHTED ? row.weight() : null)
                .multiValueAnswer(row.routing() == Routing.MULTIVALUE ? true : null);
        RecordRow.Alias alias = row.alias();
        if (alias == null) {
            set.ttl(row.ttl())
                    .resourceRecords(row.values().stream()
                            .map(value -> ResourceRecord.builder().value(value).build())
                            .toList());
        } else {
            set.aliasTarget(target -> target.hostedZoneId(alias.hostedZoneId())
                    .dnsName(alias.dnsName())
                    .evaluateTargetHealth(alias.evaluateTargetHealth()));
        }
        return set.build();
    }
}
