package io.gantry.control.services.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.control.services.cloudformation.types.TestStack;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.autoscaling.model.Instance;
import software.amazon.awssdk.services.autoscaling.model.TagDescription;

/** Groups, launch templates and launch configurations in CloudFormation stacks. */
@Tag("slow")
class GroupStackTest {
    private static final String TEMPLATE = """
        Hosts:
          Type: AWS::EC2::LaunchTemplate
          Properties:
            TagSpecifications: [{ResourceType: launch-template, Tags: [{Key: type, Value: %1$s}]}]
            LaunchTemplateData: {InstanceType: %1$s, UserData: !Base64 'echo ECS_CLUSTER=blue >> /etc/ecs/ecs.config'}
        Group:
          Type: AWS::AutoScaling::AutoScalingGroup
          CreationPolicy: {ResourceSignal: {Count: 2, Timeout: PT15M}}
          Properties: {MinSize: 2, MaxSize: 3, AvailabilityZones: !GetAZs '' %2$s,
            LaunchTemplate: {LaunchTemplateId: !Ref Hosts, Version: !GetAtt Hosts.LatestVersionNumber}}
        """;
    private static final String ROLLING =
            TEMPLATE + "  UpdatePolicy: {AutoScalingRollingUpdate: {MinInstancesInService: 2, MaxBatchSize: 5}}";

    private final GroupFixture groups = new GroupFixture();
    private final TestStack stack = new TestStack(groups.node);

    GroupStackTest() {
        stack.stacks.onTick = groups::join;
    }

    @Test
    void withoutAnUpdatePolicyInstancesStay() {
        stack.deploy(
                TEMPLATE.formatted("t3.small", ", Cooldown: 5, Tags: [{Key: a, Value: b, PropagateAtLaunch: false}]"),
                "Group.AutoScalingGroupARN");
        assertThat(groups.states()).containsExactly("InService", "InService");
        assertThat(groups.group().autoScalingGroupARN()).isEqualTo(stack.attribute("Group.AutoScalingGroupARN"));
        assertThat(groups.group().defaultCooldown()).isEqualTo(5);
        assertThat(groups.group().tags())
                .extracting(TagDescription::key, TagDescription::propagateAtLaunch)
                .containsExactly(tuple("a", false));

        stack.deploy(TEMPLATE.formatted("t3.medium", ""));
        assertThat(groups.group().launchTemplate().version()).isEqualTo("2");
        assertThat(groups.group().defaultCooldown()).isEqualTo(300);
        assertThat(groups.group().tags()).isEmpty();
        assertThat(instanceTypes()).containsExactly("t3.small", "t3.small");
        assertThat(groups.ec2
                        .describeLaunchTemplates(r -> r.launchTemplateIds(stack.id("Hosts")))
                        .launchTemplates()
                        .getFirst()
                        .tags())
                .extracting(tag -> tag.value())
                .containsExactly("t3.medium");
        deleteAll();
    }

    @Test
    void aGroupThatPreventsForcedDeletionIsDeletedWithItsStack() {
        stack.deploy(TEMPLATE.formatted("t3.small", ", DeletionProtection: prevent-force-deletion"));
        deleteAll();
    }

    @Test
    void deletionProtectionEndsWhenThePropertyIsRemoved() {
        stack.deploy(TEMPLATE.formatted("t3.small", ", DeletionProtection: prevent-all-deletion"));
        stack.deploy(TEMPLATE.formatted("t3.small", ""));
        deleteAll();
    }

    @Test
    void rollingUpdateKeepsInstancesInService() {
        stack.deploy(ROLLING.formatted("t3.small", ""));
        var inService = new ArrayList<Integer>();
        stack.stacks.onTick = () -> {
            inService.add(Collections.frequency(groups.states(), "InService"));
            groups.join();
        };
        stack.deploy(ROLLING.formatted("t3.medium", ""));
        assertThat(instanceTypes()).containsOnly("t3.medium");
        assertThat(Collections.min(inService)).isEqualTo(2);
        assertThat(groups.group().desiredCapacity()).isEqualTo(2);
    }

    @Test
    void failedLaunchFailsTheStackWithItsReason() {
        groups.launchError = "no room in the rack";
        assertThat(stack.fail(TEMPLATE.formatted("t3.small", ""))).contains("no room in the rack");
        assertThat(groups.scaling.describeAutoScalingGroups().autoScalingGroups())
                .isEmpty();
    }

    @Test
    void withoutAMachineProviderTheStackFails() {
        assertThat(new TestStack().fail(TEMPLATE.formatted("t3.small", ""))).contains("machine-provider");
    }

    @Test
    void launchConfigurationIsReplaced() {
        String template = """
            Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.1.0.0/16}}
            Subnet: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.1.0.0/24}}
            Hosts:
              Type: AWS::AutoScaling::LaunchConfiguration
              Properties: {ImageId: ami-1, InstanceType: %s, IamInstanceProfile: hosts, SecurityGroups: [!GetAtt Vpc.DefaultSecurityGroup],
                UserData: !Base64 'echo ECS_CLUSTER=blue >> /etc/ecs/ecs.config'}
            Group:
              Type: AWS::AutoScaling::AutoScalingGroup
              UpdatePolicy: {AutoScalingReplacingUpdate: {WillReplace: true}}
              Properties: {MinSize: 1, MaxSize: 1, VPCZoneIdentifier: [!Ref Subnet], LaunchConfigurationName: !Ref Hosts}
            """;
        stack.deploy(template.formatted("t3.small"));
        stack.deploy(template.formatted("t3.medium"));
        assertThat(instanceTypes()).containsExactly("t3.medium");
        deleteAll();
    }

    private List<String> instanceTypes() {
        return groups.group().instances().stream().map(Instance::instanceType).toList();
    }

    private void deleteAll() {
        stack.delete();
        assertThat(groups.running).isEmpty();
        assertThat(groups.scaling.describeAutoScalingGroups().autoScalingGroups())
                .isEmpty();
        assertThat(groups.ec2.describeLaunchTemplates().launchTemplates())
                .extracting(each -> each.launchTemplateName())
                .containsExactly("hosts");
    }

    @Test
    void groupsAndConfigurationsTakeTheirSettingsFromAnInstance() {
        String userData = Base64.getEncoder()
                .encodeToString("echo ECS_CLUSTER=blue >> /etc/ecs/ecs.config".getBytes(StandardCharsets.UTF_8));
        stack.deploy("""
            Model: {Type: AWS::EC2::Instance, Properties: {ImageId: ami-0123456789abcdef0, InstanceType: t3.nano, UserData: %s}}
            Group: {Type: AWS::AutoScaling::AutoScalingGroup, Properties: {InstanceId: !Ref Model, MinSize: 1, MaxSize: 1}}
            Copy: {Type: AWS::AutoScaling::LaunchConfiguration, Properties: {InstanceId: !Ref Model, ImageId: ami-0123456789abcdef0, InstanceType: t3.small}}
            """.formatted(userData));
        assertThat(instanceTypes()).containsExactly("t3.nano");
        assertThat(groups.group().vpcZoneIdentifier()).startsWith("subnet-");
        assertThat(groups.scaling.describeLaunchConfigurations().launchConfigurations())
                .extracting(each -> each.launchConfigurationName(), each -> each.userData())
                .containsExactly(tuple(stack.id("Group"), userData));
        var copy = groups.ec2
                .describeLaunchTemplateVersions(r -> r.launchTemplateName(stack.id("Copy")))
                .launchTemplateVersions()
                .getFirst()
                .launchTemplateData();
        assertThat(copy.instanceTypeAsString()).isEqualTo("t3.small");
        assertThat(copy.userData()).isEqualTo(userData);

        assertThatThrownBy(() -> groups.scaling.createAutoScalingGroup(r -> r.autoScalingGroupName("wrong")
                        .instanceId(stack.id("Model"))
                        .minSize(2)
                        .maxSize(1)))
                .hasMessageContaining("MinSize");
        deleteAll();
        assertThat(groups.scaling.describeLaunchConfigurations().launchConfigurations())
                .isEmpty();
    }
}
