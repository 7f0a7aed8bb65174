package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.HostedZone;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByNameRequest;
import software.amazon.awssdk.services.route53.model.ListHostedZonesByNameResponse;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import tools.jackson.databind.JsonNode;

/** The resource types of Route 53. A record set is handled as a group of one. */
final class Route53Types {
    private static final String SETS = "RecordSets";
    private static final String ZONE = "ZoneId";

    /** The keys of the sets that the last successful batch left; no other set is ever deleted. */
    private static final String OWNED = "Owned";

    private Route53Types() {}

    static List<ResourceHandler> all() {
        return List.of(
                HostedZoneType.handler(),
                recordSet(),
                records("AWS::Route53::RecordSetGroup", ResourceContext::token)
                        .properties(SETS)
                        .build());
    }

    private static ResourceHandler recordSet() {
        return records(
                        "AWS::Route53::RecordSet",
                        context -> context.properties().required("Name"))
                .model(ResourceRecordSet::builder)
                .properties("ResourceRecords")
                .unsupported(
                        "CidrRoutingConfig",
                        "Failover",
                        "GeoLocation",
                        "GeoProximityLocation",
                        "HealthCheckId",
                        "Region")
                .normalize(set -> set.with(SETS, List.of(set)))
                .build();
    }

    private static ResourceHandler.Builder records(String type, Function<ResourceContext, String> id) {
        return ResourceHandler.of(type)
                .properties("HostedZoneId", "HostedZoneName")
                .withoutEffect("Comment")
                .attributes("Id")
                .create(context -> {
                    context.setAttribute(ZONE, zoneId(context));
                    change(context);
                    return context.identifiedBy("Id", id.apply(context));
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        if (!zoneId(context).equals(context.attribute(ZONE))) {
                            throw new ResourceException(
                                    "The records cannot move to another hosted zone. Rename the resource.");
                        }
                        change(context);
                    }
                })
                .delete(Route53Types::delete, "NoSuchHostedZone");
    }

    private static String zoneId(ResourceContext context) {
        List<Properties> named = Stream.concat(
                        Stream.of(context.properties()), context.properties().objects(SETS).stream())
                .map(each -> each.only("HostedZoneId", "HostedZoneName"))
                .filter(each -> each.has("HostedZoneId") || each.has("HostedZoneName"))
                .distinct()
                .toList();
        if (named.size() != 1
                || named.getFirst().has("HostedZoneId") == named.getFirst().has("HostedZoneName")) {
            throw new ResourceException("Name exactly one hosted zone, with HostedZoneId or HostedZoneName.");
        }
        String id = named.getFirst().text("HostedZoneId");
        if (id != null) {
            return id;
        }
        String name = absolute(named.getFirst().required("HostedZoneName"));
        List<HostedZone> zones = context
                .call(
                        ListHostedZonesByNameRequest.builder().dnsName(name).maxItems("2"),
                        ListHostedZonesByNameResponse.class)
                .hostedZones()
                .stream()
                .filter(zone -> zone.name().equals(name))
                .toList();
        if (zones.size() != 1) {
            throw new ResourceException(
                    (zones.isEmpty() ? "No hosted zone is named " : "Use HostedZoneId: several hosted zones are named ")
                            + name);
        }
        return zones.getFirst().id().replace("/hostedzone/", "");
    }

    private static String absolute(String name) {
        return name.toLowerCase(Locale.ROOT) + (name.endsWith(".") ? "" : ".");
    }

    private static Map<String, ResourceRecordSet> sets(Properties properties) {
        var sets = new TreeMap<String, ResourceRecordSet>();
        for (Properties set : properties.objects(SETS)) {
            var built = set.without("ResourceRecords")
                    .change("AliasTarget", alias -> alias.withDefaults(Map.of("EvaluateTargetHealth", false)))
                    .into(ResourceRecordSet.builder());
            if (set.has("ResourceRecords")) {
                built.resourceRecords(set.texts("ResourceRecords").stream()
                        .map(value -> ResourceRecord.builder().value(value).build())
                        .toList());
            }
            String key = String.join(
                            " ", absolute(set.required("Name")), set.required("Type"), set.text("SetIdentifier", ""))
                    .strip();
            if (sets.put(key, built.build()) != null) {
                throw new ResourceException("The record set %s is declared twice.".formatted(key));
            }
        }
        return sets;
    }

    private static void change(ResourceContext context) {
        Set<String> owned = context.attributes()
                .path(OWNED)
                .valueStream()
                .map(JsonNode::asString)
                .collect(Collectors.toSet());
        Map<String, ResourceRecordSet> wanted = sets(context.properties());
        var changes = new ArrayList<Change>();
        if (!wanted.keySet().containsAll(owned)) {
            sets(context.previous()).forEach((key, set) -> {
                if (owned.contains(key) && !wanted.containsKey(key)) {
                    changes.add(change(ChangeAction.DELETE, set));
                }
            });
        }
        wanted.forEach((key, set) ->
                changes.add(change(owned.contains(key) ? ChangeAction.UPSERT : ChangeAction.CREATE, set)));
        if (!changes.isEmpty()) {
            submit(context, changes);
        }
        context.setAttribute(OWNED, List.copyOf(wanted.keySet()));
    }

    private static Change change(ChangeAction action, ResourceRecordSet set) {
        return Change.builder().action(action).resourceRecordSet(set).build();
    }

    private static void submit(ResourceContext context, List<Change> changes) {
        context.call(ChangeResourceRecordSetsRequest.builder()
                .hostedZoneId(context.attribute(ZONE))
                .changeBatch(batch -> batch.changes(changes)));
    }

    private static void delete(ResourceContext context) {
        for (ResourceRecordSet set : sets(context.properties()).values()) {
            try {
                submit(context, List.of(change(ChangeAction.DELETE, set)));
            } catch (AwsServiceException error) {
                // A set that is gone and one with other values have the same error code.
                if (!String.valueOf(error.awsErrorDetails().errorMessage()).contains("but it was not found")) {
                    throw error;
                }
            }
        }
    }
}
