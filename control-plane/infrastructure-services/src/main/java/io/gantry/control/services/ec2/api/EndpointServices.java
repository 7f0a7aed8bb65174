package io.gantry.control.services.ec2.api;

import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.Zones;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointServicesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointServicesResponse;
import software.amazon.awssdk.services.ec2.model.ServiceDetail;
import software.amazon.awssdk.services.ec2.model.ServiceTypeDetail;

/** Serves DescribeVpcEndpointServices. Endpoints are only stored, so any service that a request names exists. */
final class EndpointServices {
    private static final List<String> COMMON =
            List.of("dynamodb", "ecr.api", "ecr.dkr", "ecs", "logs", "s3", "secretsmanager", "ssm");
    private static final Filters<ServiceDetail> FILTERS = new Filters<ServiceDetail>(
                    "service-id", ServiceDetail::serviceId, _ -> List.of())
            .on("service-name", ServiceDetail::serviceName)
            .on("owner", ServiceDetail::owner)
            .any("service-type", ServiceDetail::serviceType, ServiceTypeDetail::serviceTypeAsString);

    private EndpointServices() {}

    static SdkPojo describe(Scope scope, DescribeVpcEndpointServicesRequest request) {
        Stream<String> names = request.serviceNames().isEmpty()
                ? COMMON.stream().map(name -> "com.amazonaws.%s.%s".formatted(scope.region(), name))
                : request.serviceNames().stream().distinct();
        var page = FILTERS.page(
                request,
                names.flatMap(name -> (name.endsWith(".s3") || name.endsWith(".dynamodb")
                                        ? Stream.of("Gateway", "Interface")
                                        : Stream.of("Interface"))
                                .map(type -> detail(scope, name, type)))
                        .sorted(Comparator.comparing(ServiceDetail::serviceId)));
        return DescribeVpcEndpointServicesResponse.builder()
                .serviceDetails(page.rows())
                .serviceNames(page.map(ServiceDetail::serviceName))
                .nextToken(page.nextToken())
                .build();
    }

    private static ServiceDetail detail(Scope scope, String name, String type) {
        return ServiceDetail.builder()
                .serviceId(Ec2Ids.derive("vpce-svc", name + type))
                .serviceName(name)
                .serviceType(ServiceTypeDetail.builder().serviceType(type).build())
                .owner("amazon")
                .availabilityZones(Zones.standard(scope.region()))
                .vpcEndpointPolicySupported(true)
                .build();
    }
}
