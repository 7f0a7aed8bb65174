package io.gantry.control.services.cloudformation.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ImpliedDependenciesTest {
    /** A line has a logical id, a type and the ids that the resource refers to. */
    private static Map<String, Resource> order(String lines) {
        var resources = new LinkedHashMap<String, Resource>();
        lines.lines()
                .map(line -> List.of(line.split(" ", -1)))
                .forEach(words -> resources.put(
                        words.getFirst(),
                        new Resource(
                                words.getFirst(),
                                "AWS::" + words.get(1),
                                Set.copyOf(words.subList(2, words.size())),
                                null,
                                null,
                                null)));
        return DependencyOrder.of(ImpliedDependencies.addTo(resources));
    }

    @Test
    void aServiceWaitsForWhatIsAttachedToItsOwnResources() {
        var ordered = order("""
                App ECS::Service Task Subnet
                Task ECS::TaskDefinition Role Files
                Role IAM::Role
                OtherRole IAM::Role
                Policy IAM::Policy Role
                OtherPolicy IAM::Policy OtherRole
                Files EFS::FileSystem
                Mount EFS::MountTarget Files
                Vpc EC2::VPC
                Subnet EC2::Subnet Vpc
                Table EC2::RouteTable Vpc
                Association EC2::SubnetRouteTableAssociation Subnet Table
                Gateway EC2::InternetGateway
                Route EC2::Route Table Gateway
                Attachment EC2::VPCGatewayAttachment Vpc Gateway
                """);
        assertThat(ordered.get("App").dependencies())
                .containsExactlyInAnyOrder("Task", "Subnet", "Policy", "Mount", "Association", "Route");
        assertThat(ordered.get("Route").dependencies()).containsExactlyInAnyOrder("Table", "Gateway", "Attachment");
    }

    @Test
    void aResourceWaitsForWhatItCanOnlyHaveByName() {
        var ordered = order("""
                Target ApplicationAutoScaling::ScalableTarget
                ByName ECS::Service
                ByReference ECS::Service Blue
                Blue ECS::Cluster
                Green ECS::Cluster
                """);
        assertThat(ordered.get("ByName").dependencies()).containsExactlyInAnyOrder("Blue", "Green");
        assertThat(ordered.get("ByReference").dependencies()).containsExactly("Blue");
        assertThat(ordered.keySet()).last().isEqualTo("Target");
    }

    @Test
    void aPolicyThatNamesTheServiceStaysAfterIt() {
        var ordered = order("""
                Policy IAM::Policy Role App
                App ECS::Service Role
                Role IAM::Role
                """);
        assertThat(ordered.keySet()).containsExactly("Role", "App", "Policy");
    }
}
