package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.ec2.core.InstanceTypes;
import io.gantry.control.services.ec2.core.Zones;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypeOfferingsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypeOfferingsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypesResponse;
import software.amazon.awssdk.services.ec2.model.InstanceTypeInfo;
import software.amazon.awssdk.services.ec2.model.InstanceTypeOffering;

/** Serves the instance types, each of which is offered everywhere. */
final class InstanceTypeReads {
    private static final Filters<InstanceTypeInfo> FILTERS = new Filters<InstanceTypeInfo>(
                    "instance-type", InstanceTypeInfo::instanceTypeAsString, _ -> List.of())
            .on("vcpu-info.default-vcpus", type -> type.vCpuInfo().defaultVCpus())
            .on("memory-info.size-in-mib", type -> type.memoryInfo().sizeInMiB())
            .on("burstable-performance-supported", InstanceTypeInfo::burstablePerformanceSupported)
            .any(
                    "processor-info.supported-architecture",
                    type -> type.processorInfo().supportedArchitecturesAsStrings(),
                    name -> name);
    private static final Filters<InstanceTypeOffering> OFFERINGS = new Filters<InstanceTypeOffering>(
                    "instance-type", offer -> offer.instanceTypeAsString() + ' ' + offer.location(), _ -> List.of())
            .on("instance-type", InstanceTypeOffering::instanceTypeAsString)
            .on("location", InstanceTypeOffering::location);

    private InstanceTypeReads() {}

    static void serve(Ec2Operations ec2) {
        ec2.reads(DescribeInstanceTypeOfferingsRequest.class, "LocationType", InstanceTypeReads::offerings);
        ec2.reads(DescribeInstanceTypesRequest.class, "InstanceTypes", (_, request) -> {
            var names = new TreeSet<>(
                    request.instanceTypes().isEmpty() ? InstanceTypes.ALL.keySet() : request.instanceTypesAsStrings());
            var page = FILTERS.page(request, names.stream().map(InstanceTypeReads::describe));
            return DescribeInstanceTypesResponse.builder()
                    .instanceTypes(page.rows())
                    .nextToken(page.nextToken())
                    .build();
        });
    }

    private static InstanceTypeInfo describe(String name) {
        InstanceTypes.Type type = InstanceTypes.ALL.get(name);
        if (type == null) {
            throw AwsErrors.of(
                    "InvalidInstanceType", "The following supplied instance types do not exist: [" + name + "]");
        }
        return InstanceTypeInfo.builder()
                .instanceType(name)
                .burstablePerformanceSupported(name.matches("t[2-9].*"))
                .vCpuInfo(cpu -> cpu.defaultVCpus(type.vcpus()))
                .processorInfo(cpu -> cpu.supportedArchitecturesWithStrings(type.architecture()))
                .memoryInfo(memory -> memory.sizeInMiB((long) type.memoryMib()))
                .build();
    }

    private static SdkPojo offerings(Scope scope, DescribeInstanceTypeOfferingsRequest request) {
        String kind = Objects.requireNonNullElse(request.locationTypeAsString(), "region");
        List<String> zones = Zones.standard(scope.region());
        List<String> locations = switch (kind) {
            case "region" -> List.of(scope.region());
            case "availability-zone" -> zones;
            case "availability-zone-id" ->
                zones.stream().map(zone -> Zones.idOf(scope.region(), zone)).toList();
            default -> List.of();
        };
        var page = OFFERINGS.page(
                request,
                InstanceTypes.ALL.keySet().stream()
                        .flatMap(type -> locations.stream().map(location -> offering(kind, type, location))));
        return DescribeInstanceTypeOfferingsResponse.builder()
                .instanceTypeOfferings(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static InstanceTypeOffering offering(String locationType, String type, String location) {
        return InstanceTypeOffering.builder()
                .instanceType(type)
                .locationType(locationType)
                .location(location)
                .build();
    }
}
