package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;

import io.gantry.control.services.ec2.core.Zones;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.ec2.model.AvailabilityZone;
import software.amazon.awssdk.services.ec2.model.AvailabilityZoneOptInStatus;
import software.amazon.awssdk.services.ec2.model.AvailabilityZoneState;
import software.amazon.awssdk.services.ec2.model.DescribeAvailabilityZonesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAvailabilityZonesResponse;

/** Serves the zones of a region: a, b and c, and those of its instances. */
record AvailabilityZones(InstanceSource source) {
    private static final Filters<AvailabilityZone> FILTERS = new Filters<AvailabilityZone>(
                    "zone-name", AvailabilityZone::zoneName, _ -> List.of())
            .on("zone-id", AvailabilityZone::zoneId)
            .on("zone-type", AvailabilityZone::zoneType)
            .on("state", AvailabilityZone::stateAsString)
            .on("opt-in-status", AvailabilityZone::optInStatusAsString)
            .on("region-name group-name network-border-group", AvailabilityZone::regionName);

    void serve(Ec2Operations ec2) {
        ec2.reads(
                        DescribeAvailabilityZonesRequest.class,
                        "ZoneNames ZoneIds AllAvailabilityZones",
                        (scope, request) -> {
                            var zones = FILTERS.page(
                                    request, select(scope, request.zoneNames(), request.zoneIds()).stream());
                            return DescribeAvailabilityZonesResponse.builder()
                                    .availabilityZones(zones.rows())
                                    .build();
                        })
                .withoutEffect("AllAvailabilityZones");
    }

    /** The zones with one of the names or ids, all of which must exist; all zones if there are none. */
    List<AvailabilityZone> select(Scope scope, List<String> names, List<String> ids) {
        String region = scope.region();
        // The standard zones come first, because stacks select zones by position.
        var known = new LinkedHashSet<>(Zones.standard(region));
        source.instances(scope.view())
                .map(instance -> instance.placement().availabilityZone())
                .filter(Objects::nonNull)
                .sorted()
                .forEach(known::add);

        names.stream().filter(name -> Zones.isAlwaysValid(region, name)).forEach(known::add);
        requireKnown(names, known);
        requireKnown(ids, known.stream().map(name -> Zones.idOf(region, name)).toList());
        return known.stream()
                .map(name -> AvailabilityZone.builder()
                        .zoneName(name)
                        .zoneId(Zones.idOf(region, name))
                        .zoneType("availability-zone")
                        .state(AvailabilityZoneState.AVAILABLE)
                        .optInStatus(AvailabilityZoneOptInStatus.OPT_IN_NOT_REQUIRED)
                        .regionName(region)
                        .groupName(region)
                        .networkBorderGroup(region)
                        .messages(List.of())
                        .build())
                .filter(zone -> (names.isEmpty() && ids.isEmpty())
                        || names.contains(zone.zoneName())
                        || ids.contains(zone.zoneId()))
                .toList();
    }

    private static void requireKnown(List<String> requested, Collection<String> known) {
        for (String zone : requested) {
            if (!known.contains(zone)) {
                throw INVALID.apply("Invalid availability zone: [" + zone + "]. The zones are: "
                        + String.join(", ", known) + ". Use one of them, or deploy to the region of that zone.");
            }
        }
    }
}
