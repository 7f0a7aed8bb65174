package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.cloudformation.resource.Properties;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ClusterField;
import software.amazon.awssdk.services.ecs.model.DescribeClustersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionField;
import tools.jackson.databind.JsonNode;

/** Compares the resources of ECS, and Auto Scaling groups. */
final class ComputeDrift {
    private ComputeDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                "ECS::Cluster", ComputeDrift::cluster,
                "ECS::Service", ComputeDrift::service,
                "ECS::TaskDefinition", ComputeDrift::taskDefinition,
                "AutoScaling::AutoScalingGroup", ComputeDrift::group);
    }

    private static void cluster(Comparison check) {
        JsonNode cluster = active(check.require(
                DescribeClustersRequest.builder()
                        .clusters(check.id())
                        .include(ClusterField.SETTINGS, ClusterField.CONFIGURATIONS, ClusterField.TAGS),
                "/clusters/0"));
        // The API answers the name of a namespace with its ARN.
        if (check.expected().has("ServiceConnectDefaults")
                && !check.expected()
                        .object("ServiceConnectDefaults")
                        .text("Namespace", "")
                        .startsWith("arn:")) {
            check.cannotCheck("ServiceConnectDefaults");
        }
        check.tags(cluster.path("tags"));
        check.members(cluster);
    }

    private static JsonNode active(JsonNode model) {
        if (model.path("status").asString("").matches("INACTIVE|DRAINING|DELETE_IN_PROGRESS")) {
            throw new Comparison.DeletedException();
        }
        return model;
    }

    private static void service(Comparison check) {
        JsonNode service = active(check.model());
        Properties expected = check.expected();
        check.ignore("Cluster", "ForceNewDeployment", "Role");
        check.member("EnableExecuteCommand", false, service.path("enableExecuteCommand"));
        check.member("LoadBalancers", List.of(), service.path("loadBalancers"));
        check.tagsOf(check.id());
        Properties network = expected.object("NetworkConfiguration").object("AwsvpcConfiguration");
        if (expected.has("NetworkConfiguration") && !network.has("AssignPublicIp")) {
            check.exactly(
                    "AssignPublicIp",
                    "DISABLED",
                    service.at("/networkConfiguration/awsvpcConfiguration/assignPublicIp")
                            .asString("DISABLED"));
        }
        check.members(service);
        // Other controllers move a service to other task definitions and target groups without the stack.
        if (!service.at("/deploymentController/type").asString("ECS").equals("ECS")) {
            Stream.of(
                            "TaskDefinition",
                            "LoadBalancers",
                            "NetworkConfiguration",
                            "AssignPublicIp",
                            "PlatformVersion",
                            "LaunchType",
                            "CapacityProviderStrategy")
                    .filter(check::differs)
                    .forEach(check::cannotCheck);
        }
    }

    /** A revision never changes. */
    private static void taskDefinition(Comparison check) {
        JsonNode found = check.require(
                DescribeTaskDefinitionRequest.builder()
                        .taskDefinition(check.id())
                        .include(TaskDefinitionField.TAGS),
                "");
        var _ = active(found.path("taskDefinition"));
        check.ignore(check.expected().json().propertyNames().toArray(String[]::new));
        check.tags(found.path("tags"));
    }

    private static void group(Comparison check) {
        JsonNode group = check.model();
        check.ignore("UpdatePolicy", "CreationPolicy");
        check.tags(group.path("Tags"));
        // A group with subnets takes its zones from them.
        if (check.expected().has("VPCZoneIdentifier")) {
            check.ignore("AvailabilityZones");
        }
        check.members(group);
    }
}
