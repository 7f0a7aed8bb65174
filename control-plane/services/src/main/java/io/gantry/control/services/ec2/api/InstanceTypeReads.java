package io.gantry.control.services.ec2.api;

import io.gantry.common.model.Resources;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.ec2.core.InstanceTypes;
import java.util.List;
import java.util.TreeSet;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypesResponse;
import software.amazon.awssdk.services.ec2.model.InstanceTypeInfo;

/** Serves DescribeInstanceTypes. */
final class InstanceTypeReads {
    private static final Filters<InstanceTypeInfo> FILTERS =
            new Filters<>("instance-type", InstanceTypeInfo::instanceTypeAsString, _ -> List.of());

    private InstanceTypeReads() {}

    static void serve(Ec2Operations ec2) {
        ec2.reads(
                DescribeInstanceTypesRequest.class,
                "InstanceTypes",
                (_, request) -> {
                    var names =
                            new TreeSet<>(
                                    request.instanceTypes().isEmpty()
                                            ? InstanceTypes.ALL.keySet()
                                            : request.instanceTypesAsStrings());
                    var page =
                            FILTERS.page(request, names.stream().map(InstanceTypeReads::describe));
                    return DescribeInstanceTypesResponse.builder()
                            .instanceTypes(page.rows())
                            .nextToken(page.nextToken())
                            .build();
                });
    }

    private static InstanceTypeInfo describe(String name) {
        Resources size = InstanceTypes.ALL.get(name);
        if (size == null) {
            throw AwsErrors.of(
                    "InvalidInstanceType",
                    "The following supplied instance types do not exist: [" + name + "]");
        }
        return InstanceTypeInfo.builder()
                .instanceType(name)
                .burstablePerformanceSupported(name.startsWith("t"))
                .vCpuInfo(cpu -> cpu.defaultVCpus(size.cpuUnits() / 1_024))
                .memoryInfo(memory -> memory.sizeInMiB((long) size.memoryMib()))
                .build();
    }
}
