package io.gantry.control.services.autoscaling;

import static io.gantry.control.services.ec2.Ec2Fixture.code;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ec2.Ec2Fixture;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.connect.InstanceSecurityGroups;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateOverrides;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.autoscaling.model.Tag;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateBlockDeviceMappingRequest;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;

final class AutoScalingTest {
    private static final CapacityProviderStrategyItem POOL = CapacityProviderStrategyItem.builder()
            .capacityProvider("pool")
            .weight(1)
            .build();

    private final GroupFixture f = new GroupFixture();

    @Test
    void versionsInheritFromTheirSource() {
        f.ec2.createLaunchTemplateVersion(r -> r.launchTemplateName("hosts")
                .sourceVersion("1")
                .launchTemplateData(d -> d.instanceType("m5.large")
                        .blockDeviceMappings(LaunchTemplateBlockDeviceMappingRequest.builder()
                                .deviceName("/dev/xvda")
                                .ebs(e -> e.volumeSize(30))
                                .build())));
        var latest = f.ec2.describeLaunchTemplateVersions(
                        r -> r.launchTemplateName("hosts").versions("$Latest"))
                .launchTemplateVersions()
                .getFirst();
        assertThat(latest.defaultVersion()).isFalse();
        assertThat(latest.launchTemplateData().userData()).isNotEmpty();
        assertThat(latest.launchTemplateData()
                        .blockDeviceMappings()
                        .getFirst()
                        .ebs()
                        .volumeSize())
                .isEqualTo(30);
        assertThat(code(() -> f.ec2.deleteLaunchTemplateVersions(
                        r -> r.launchTemplateName("hosts").versions("1"))))
                .isEqualTo("InvalidParameterValue");

        f.ec2.modifyLaunchTemplate(r -> r.launchTemplateName("hosts").defaultVersion("2"));
        f.create(r -> r.desiredCapacity(1));
        assertThat(f.running.values())
                .singleElement()
                .satisfies(machine -> assertThat(machine.size().memoryMib()).isEqualTo(8_192));

        f.ec2.deleteLaunchTemplate(r -> r.launchTemplateName("hosts"));
        assertThat(f.ec2.describeLaunchTemplates().launchTemplates()).isEmpty();
    }

    @Test
    void aGroupFollowsItsDesiredCapacityAndSparesProtectedInstances() throws IOException {
        f.create(r ->
                r.desiredCapacity(2).tags(Tag.builder().key("team").value("a").build()));
        assertThat(f.states()).containsExactly("Pending", "Pending");
        assertThat(f.ec2.describeInstances(r -> r.filters(Ec2Fixture.filter("tag:team", "a")))
                        .reservations())
                .hasSize(2);
        f.join();
        assertThat(f.states()).containsExactly("InService", "InService");
        assertThat(f.group().instances())
                .extracting(each -> each.availabilityZone())
                .containsExactly("us-east-1a", "us-east-1b");
        assertThat(f.ecs.listAttributes(r -> r.cluster("blue")
                                .targetType("container-instance")
                                .attributeName("tier")
                                .attributeValue("web"))
                        .attributes())
                .hasSize(2);
        assertThat(f.node.restored()
                        .client(AutoScalingClient.builder())
                        .describeAutoScalingGroups()
                        .autoScalingGroups())
                .containsExactly(f.group());

        String oldest = f.group().instances().getFirst().instanceId();
        f.scaling.setInstanceProtection(
                r -> r.autoScalingGroupName("g").instanceIds(oldest).protectedFromScaleIn(true));
        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(0));
        f.pass(8);
        assertThat(f.running).containsOnlyKeys(oldest);
        assertThat(f.activities().getFirst().cause())
                .isEqualTo("A user request changed the desired capacity from 2 to 0.");
        assertThatThrownBy(() -> f.scaling.deleteAutoScalingGroup(r -> r.autoScalingGroupName("g")))
                .hasMessageContaining("instances still in the group");

        f.scaling.deleteAutoScalingGroup(r -> r.autoScalingGroupName("g").forceDelete(true));
        f.pass(8);
        assertThat(f.running).isEmpty();
        assertThat(f.scaling.describeAutoScalingGroups().autoScalingGroups()).isEmpty();
        assertThat(f.ecs.listContainerInstances(r -> r.cluster("blue")).containerInstanceArns())
                .isEmpty();
    }

    @Test
    void aMachineThatNeverJoinsIsTerminatedAndReported() {
        f.create(r -> r.desiredCapacity(1));
        String first = f.group().instances().getFirst().instanceId();
        f.pass(630);
        assertThat(f.running).hasSize(1).doesNotContainKey(first);
        assertThat(f.activities().getLast().statusCodeAsString()).isEqualTo("Failed");
        assertThat(f.activities().getLast().statusMessage()).contains("did not join the cluster blue");
    }

    @Test
    void failedLaunchesAndTheLimitAreReported() {
        f.launchError = "no power";
        f.create(r -> r.desiredCapacity(1));
        assertThat(f.activities().getLast().statusMessage()).isEqualTo("no power");
        f.launchError = null;
        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(10));
        f.pass(20);
        assertThat(f.running).hasSize(6);
        assertThat(f.activities().getFirst().statusMessage()).contains("limit of 6 machines");
    }

    @Test
    void aBrokenProviderDoesNotFillTheInstallationsLimit() {
        f.launchError = "no power";
        f.terminateError = "no power";
        f.create(r -> r.desiredCapacity(1));
        for (int hour = 0; hour < 10; hour++) {
            f.node.time.skip(Duration.ofHours(1));
            f.pass(5);
        }
        assertThat(f.group().instances()).hasSize(3);
        assertThat(f.node.logic.modules().stream().flatMap(each -> each.headroom(f.node.log.state())))
                .filteredOn(each -> each.kind().label().equals("machines"))
                .singleElement()
                .satisfies(each -> assertThat(each.remaining()).isEqualTo(3));

        f.launchError = null;
        f.terminateError = null;
        f.pass(40);
        f.join();
        assertThat(f.states()).containsExactly("InService");
    }

    @Test
    void theKeysOfTerminatedMachinesAreDeletedAfterAMonth() {
        f.node.submit(new WorkerKeyCommand.Create(
                new InstallationIdentity.AccessKey("AKIARACK", "secret"), "rack1", "blue", false, null));
        f.node.submit(new WorkerKeyCommand.Revoke("AKIARACK"));
        f.create(r -> r.desiredCapacity(0));
        for (int days : List.of(0, 20, 20)) {
            f.node.time.skip(Duration.ofDays(days));
            f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(1));
            f.pass(5);
            f.join();
            f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(0));
            f.pass(10);
        }
        List<String> machines = List.copyOf(f.joined.keySet());
        assertThat(f.node.log.state().get(WorkerKey.TABLE).values().map(WorkerKey::name))
                .containsExactlyInAnyOrder("rack1", machines.get(1), machines.get(2));
    }

    @Test
    void aNewLeaderLaunchesNoSecondMachine() {
        f.create(r -> r.desiredCapacity(2));
        var launched = List.copyOf(f.running.keySet());
        new TestNode(f.node.log.state(), f).time.advance(Duration.ofSeconds(30));
        assertThat(f.running.keySet()).containsExactlyElementsOf(launched).hasSize(2);
    }

    @Test
    void anInterruptedSpotMachineIsReplaced() {
        f.create(r -> r.desiredCapacity(3)
                .launchTemplate((LaunchTemplateSpecification) null)
                .mixedInstancesPolicy(p -> p.launchTemplate(
                                t -> t.launchTemplateSpecification(s -> s.launchTemplateName("hosts"))
                                        .overrides(LaunchTemplateOverrides.builder()
                                                .instanceType("c5.large")
                                                .build()))
                        .instancesDistribution(d -> d.onDemandBaseCapacity(1).onDemandPercentageAboveBaseCapacity(0))));
        f.join();
        assertThat(f.running.values())
                .extracting(machine -> machine.spec().spot())
                .containsExactly(false, true, true);
        String last = f.group().instances().getLast().instanceId();
        f.node.submit(new InstanceCommand.InterruptWorker(f.joined.get(last), 120_000));
        f.pass(8);
        assertThat(f.running).hasSize(3).doesNotContainKey(last);
    }

    @Test
    void invalidGroupsAreRejected() {
        assertThatThrownBy(() -> f.create(r -> r.desiredCapacity(11))).hasMessageContaining("max size:10");
        assertThatThrownBy(() -> f.create(r -> r.vpcZoneIdentifier("subnet-1"))).hasMessageContaining("subnet-1");
        assertThatThrownBy(() -> f.create(r -> r.launchTemplate(t -> t.launchTemplateName("absent"))))
                .hasMessageContaining("does not exist");
        assertThatThrownBy(() -> f.create(r -> r.targetGroupARNs("arn"))).hasMessageContaining("TargetGroupARNs");
    }

    private void managedPool(int maxStep) {
        f.create(r -> r.newInstancesProtectedFromScaleIn(true));
        f.ecs.createCapacityProvider(r -> r.name("pool")
                .autoScalingGroupProvider(g -> g.autoScalingGroupArn(f.group().autoScalingGroupARN())
                        .managedTerminationProtection("ENABLED")
                        .managedScaling(s ->
                                s.status("ENABLED").instanceWarmupPeriod(30).maximumScalingStepSize(maxStep))));
        f.ecs.putClusterCapacityProviders(
                r -> r.cluster("blue").capacityProviders("pool").defaultCapacityProviderStrategy(POOL));
        f.ecs.registerTaskDefinition(r -> r.family("app")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("app")
                        .cpu(128)
                        .memory(1_000)
                        .build()));
    }

    @Test
    void waitingTasksScaleOutFromZeroWithoutOvershoot() {
        managedPool(100);
        List<Task> tasks = f.ecs.runTask(
                        r -> r.cluster("blue").taskDefinition("app").count(5))
                .tasks();
        assertThat(tasks).extracting(Task::lastStatus).hasSize(5).containsOnly("PROVISIONING");
        f.pass(50);
        assertThat(f.running).hasSize(3);
        f.join();
        assertThat(f.ecs.describeTasks(r -> r.cluster("blue")
                                .tasks(tasks.stream().map(Task::taskArn).toList()))
                        .tasks())
                .extracting(Task::lastStatus)
                .containsOnly("PENDING");
        f.pass(100);
        assertThat(f.group().desiredCapacity()).isEqualTo(3);
        assertThat(f.group().instances()).hasSize(3).allMatch(each -> each.protectedFromScaleIn());
    }

    @Test
    void anImpairedMachineOffersNoRoom() {
        managedPool(2);
        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(1));
        f.pass(5);
        f.join();
        f.joined.values().forEach(id -> f.node.submit(new SetImpairment(id, "no engine")));
        f.ecs.runTask(r -> r.cluster("blue").taskDefinition("app"));
        f.pass(50);
        assertThat(f.running).hasSize(2);
    }

    @Test
    void aServiceScalesOutInSteps() {
        managedPool(2);
        f.ecs.createService(
                r -> r.cluster("blue").serviceName("web").taskDefinition("app").desiredCount(6));
        f.pass(10);
        assertThat(f.running).hasSize(2);
        f.join();
        f.pass(10);
        assertThat(f.running).hasSize(3);
    }

    @Test
    void idleMachinesAreTerminatedAfterADelay() {
        managedPool(100);
        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(3));
        f.pass(5);
        f.join();
        f.ecs.runTask(r -> r.cluster("blue").taskDefinition("app"));
        f.pass(30);
        assertThat(f.running).hasSize(3);
        f.pass(40);
        assertThat(f.running).hasSize(1);

        String busy = f.group().instances().getFirst().instanceId();
        f.scaling.terminateInstanceInAutoScalingGroup(r -> r.instanceId(busy).shouldDecrementDesiredCapacity(true));
        f.pass(20);
        assertThat(f.states()).containsExactly("Terminating:Wait");
    }

    @Test
    void deletionProtectionRejectsDeletions() {
        f.create(r -> r.deletionProtection("prevent-all-deletion"));
        assertThatThrownBy(() -> f.scaling.deleteAutoScalingGroup(r -> r.autoScalingGroupName("g")))
                .hasMessageContaining("DeletionProtection");
        f.scaling.updateAutoScalingGroup(r -> r.autoScalingGroupName("g").deletionProtection("prevent-force-deletion"));
        assertThatThrownBy(() -> f.scaling.deleteAutoScalingGroup(
                        r -> r.autoScalingGroupName("g").forceDelete(true)))
                .hasMessageContaining("DeletionProtection");
        f.scaling.deleteAutoScalingGroup(r -> r.autoScalingGroupName("g"));
        f.pass(5);
        assertThat(f.scaling.describeAutoScalingGroups().autoScalingGroups()).isEmpty();
    }

    @Test
    void aPolicySeesTheTagValueOfEachGroup() {
        f.create(_ -> {});
        f.create(r -> r.autoScalingGroupName("h"));
        var user = f.node.client(
                AutoScalingClient.builder(), TestNode.REGION, TestUsers.allowedIf(f.node, "aws:RequestTag/team", "a"));
        Tag allowed = Tag.builder().resourceId("h").key("team").value("a").build();
        Tag denied = allowed.copy(tag -> tag.resourceId("g").value("b"));
        user.createOrUpdateTags(r -> r.tags(allowed));
        assertThatThrownBy(() -> user.createOrUpdateTags(r -> r.tags(denied, allowed)))
                .hasMessageContaining("not authorized");
    }

    @Test
    void anInstanceHasTheSecurityGroupsOfItsTemplateInTheirVpc() {
        String vpc = f.ec2.describeVpcs().vpcs().getFirst().vpcId();
        String group = f.ec2.createSecurityGroup(
                        r -> r.vpcId(vpc).groupName("hosts").description("hosts"))
                .groupId();
        f.ec2.createLaunchTemplateVersion(r ->
                r.launchTemplateName("hosts").sourceVersion("1").launchTemplateData(d -> d.securityGroupIds(group)));
        f.create(r -> r.desiredCapacity(1)
                .launchTemplate(t -> t.launchTemplateName("hosts").version("2")));
        f.join();
        var state = f.node.log.state();
        var worker = ClusterState.of(state).workers().values().findFirst().orElseThrow();
        assertThat(InstanceSecurityGroups.of(state, worker, vpc)).containsExactly(group);
        assertThat(InstanceSecurityGroups.of(state, worker, "vpc-other"))
                .hasSize(1)
                .doesNotContain(group);

        f.ec2.authorizeSecurityGroupIngress(
                r -> r.groupId(group).ipProtocol("tcp").fromPort(80).toPort(81).cidrIp("192.0.2.0/24"));
        assertThat(InstanceSecurityGroups.ingress(f.node.log.state(), worker))
                .containsExactly(new VpcNetwork.Rule(6, 80, 81, "192.0.2.0/24", null));
    }
}
