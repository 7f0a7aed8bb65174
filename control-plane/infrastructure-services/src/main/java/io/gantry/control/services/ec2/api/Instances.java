package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.StoredInstance;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.Reservation;

/** Serves DescribeInstances, with one reservation for each instance. */
final class Instances {
    private static final Filters<Instance> FILTERS = new Filters<Instance>(
                    "instance-id", Instance::instanceId, Instance::tags)
            .on("instance-state-name", instance -> instance.state().nameAsString())
            .on("instance-state-code", instance -> instance.state().code())
            .on("instance-type", Instance::instanceTypeAsString)
            .on("image-id", Instance::imageId)
            .on("architecture", Instance::architectureAsString)
            .on("availability-zone", instance -> instance.placement().availabilityZone())
            .on("private-ip-address", Instance::privateIpAddress)
            .on("vpc-id", Instance::vpcId)
            .on("subnet-id", Instance::subnetId);

    private Instances() {}

    static void serve(Ec2Operations ec2, InstanceSource source) {
        ec2.reads(DescribeInstancesRequest.class, "InstanceIds", (scope, request) -> {
            var wanted = new TreeSet<>(request.instanceIds());
            var found = new TreeMap<String, Instance>();
            source.instances(scope.view())
                    .filter(instance -> wanted.isEmpty() || wanted.contains(instance.instanceId()))
                    .forEach(instance -> found.put(instance.instanceId(), instance));
            scope.all(Ec2State.INSTANCES)
                    .filter(row -> wanted.isEmpty() || wanted.contains(row.id()))
                    .forEach(row -> found.put(row.id(), render(row, found.get(row.id()))));
            wanted.removeIf(found::containsKey);
            if (!wanted.isEmpty()) {
                throw AwsErrors.of(
                        "InvalidInstanceID.NotFound", "The instance ID '" + wanted.first() + "' does not exist");
            }
            var page = FILTERS.page(request, found.values().stream());
            List<Reservation> reservations = page.rows().stream()
                    .map(instance -> Reservation.builder()
                            .reservationId(Ec2Ids.derive("r", instance.instanceId()))
                            .ownerId(scope.account())
                            .instances(instance)
                            .build())
                    .toList();
            return DescribeInstancesResponse.builder()
                    .reservations(reservations)
                    .nextToken(page.nextToken())
                    .build();
        });
    }

    /** A single instance, with the address of its host if it has one. */
    static Instance render(Resource<StoredInstance> row, @Nullable Instance host) {
        return row.model().instance().toBuilder()
                .privateIpAddress(host == null ? null : host.privateIpAddress())
                .launchTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .tags(Tags.of(row))
                .build();
    }
}
