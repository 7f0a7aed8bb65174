package io.gantry.control.services.ec2.api;

import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.DescribeRegionsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeRegionsResponse;
import software.amazon.awssdk.services.ec2.model.Region;

/** Serves the regions of AWS's main partition, and the caller's. None needs an opt-in. */
final class Regions {
    private static final Filters<Region> FILTERS = new Filters<Region>(
                    "region-name", Region::regionName, _ -> List.of())
            .on("endpoint", Region::endpoint)
            .on("opt-in-status", Region::optInStatus);

    private Regions() {}

    static void serve(Ec2Operations ec2) {
        ec2.reads(DescribeRegionsRequest.class, "RegionNames AllRegions", Regions::describe)
                .withoutEffect("AllRegions");
    }

    private static SdkPojo describe(Scope scope, DescribeRegionsRequest request) {
        Stream<String> published = software.amazon.awssdk.regions.Region.regions().stream()
                .map(Object::toString)
                .filter(name -> name.matches("(?!cn)[a-z]{2}-[a-z]+-[0-9]"));
        Stream<Region> regions = Stream.concat(published, Stream.of(scope.region()))
                .distinct()
                .sorted()
                .filter(name ->
                        request.regionNames().isEmpty() || request.regionNames().contains(name))
                .map(name -> Region.builder()
                        .regionName(name)
                        .endpoint("ec2.%s.amazonaws.com".formatted(name))
                        .optInStatus("opt-in-not-required")
                        .build());
        return DescribeRegionsResponse.builder()
                .regions(FILTERS.page(request, regions).rows())
                .build();
    }
}
