package io.gantry.control.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Resource;

class LostWorkersTest {
    @Test
    void workersOfAllRegionsAreDeregistered() {
        var node = new TestNode();
        List<String> regions = List.of(TestNode.REGION, "eu-west-1");
        for (String region : regions) {
            EcsClient ecs = node.client(EcsClient.builder(), region, TestNode.ACCOUNT);
            ecs.createCluster();
            ecs.registerContainerInstance(r -> r.totalResources(resource("CPU"), resource("MEMORY")));
            assertThat(ecs.listContainerInstances().containerInstanceArns()).hasSize(1);
        }
        var restored = new TestNode(LostWorkers.deregister(node.log.state()).asRestored());
        for (String region : regions) {
            EcsClient ecs = restored.client(EcsClient.builder(), region, TestNode.ACCOUNT);
            assertThat(ecs.listContainerInstances().containerInstanceArns()).isEmpty();
        }
    }

    private static Resource resource(String name) {
        return Resource.builder().name(name).type("INTEGER").integerValue(1024).build();
    }
}
