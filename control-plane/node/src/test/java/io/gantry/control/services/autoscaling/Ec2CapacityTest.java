package io.gantry.control.services.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.cloudformation.types.TestStack;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand.NamedAttribute;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateOverrides;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerStateChange;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.ssm.SsmClient;

/** Launch configurations, weights, hooks, policies and single instances. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class Ec2CapacityTest {
    private final GroupFixture f = new GroupFixture();
    private final CloudWatchClient metrics = f.node.client(CloudWatchClient.builder());

    private static String userData(String cluster) {
        return Base64.getEncoder().encodeToString(("ECS_CLUSTER=" + cluster).getBytes(StandardCharsets.UTF_8));
    }

    private String run(String userData) {
        String id = f.ec2.runInstances(r -> r.imageId("ami-1")
                        .instanceType("t2.micro")
                        .userData(userData)
                        .minCount(1)
                        .maxCount(1))
                .instances()
                .getFirst()
                .instanceId();
        f.pass(8);
        return id;
    }

    private Instance instance(String id) {
        return f.ec2.describeInstances(r -> r.instanceIds(id))
                .reservations()
                .getFirst()
                .instances()
                .getFirst();
    }

    @Test
    void aMachineOfALaunchConfigurationIsInServiceBeforeItsClusterExists() {
        f.scaling.createLaunchConfiguration(r -> r.launchConfigurationName("c")
                .imageId("ami-1")
                .instanceType("m4.large")
                .userData(userData("later")));
        f.create(r -> r.launchTemplate((LaunchTemplateSpecification) null)
                .launchConfigurationName("c")
                .minSize(1));
        String id = f.running.keySet().iterator().next();
        f.node.submit(new WorkerKeyCommand.Create(
                new InstallationIdentity.AccessKey(id, "secret"), id, "later", false, null));
        f.pass(900);
        assertThat(f.states()).containsExactly("InService");
        f.ecs.createCluster(r -> r.clusterName("later"));
        f.pass(60);
        f.join();
        f.pass(900);
        assertThat(f.running).containsOnlyKeys(id);
        assertThat(f.ecs.listContainerInstances(r -> r.cluster("later")).containerInstanceArns())
                .hasSize(1);
        assertThatThrownBy(() -> f.scaling.deleteLaunchConfiguration(r -> r.launchConfigurationName("c")))
                .hasMessageContaining("attached");
    }

    @Test
    void theDesiredCapacityCountsWeights() {
        f.create(r -> r.launchTemplate((LaunchTemplateSpecification) null)
                .desiredCapacity(5)
                .mixedInstancesPolicy(
                        p -> p.launchTemplate(t -> t.launchTemplateSpecification(s -> s.launchTemplateName("hosts"))
                                .overrides(LaunchTemplateOverrides.builder()
                                        .instanceType("m4.large")
                                        .weightedCapacity("2")
                                        .build()))));
        f.join();
        assertThat(f.running).hasSize(3);
        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(3));
        f.pass(10);
        assertThat(f.running).hasSize(2);
    }

    @Test
    void aTerminationHookDrainsUntilItsTimeout() {
        f.create(r -> r.desiredCapacity(1));
        f.join();
        f.scaling.putLifecycleHook(r -> r.autoScalingGroupName("g")
                .lifecycleHookName("drain")
                .lifecycleTransition("autoscaling:EC2_INSTANCE_TERMINATING")
                .heartbeatTimeout(60));
        runTask();
        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(0));
        f.pass(50);
        assertThat(f.states()).containsExactly("Terminating:Wait");
        f.pass(20);
        assertThat(f.running).isEmpty();
    }

    @Test
    void aScaleInKeepsATaskWithAVolumeForHalfTheHooksTimeoutAndThenStopsIt() {
        f.create(r -> r.desiredCapacity(1));
        f.join();
        WorkerId worker = f.joined.values().iterator().next();
        f.node.submit(new InstanceCommand.PutAttributes(List.of(
                new InstanceCommand.NamedAttribute(worker, "gantry.capability.ebs", ""),
                new InstanceCommand.NamedAttribute(worker, "gantry.capability.restic", ""))));
        f.scaling.putLifecycleHook(r -> r.autoScalingGroupName("g")
                .lifecycleHookName("drain")
                .lifecycleTransition("autoscaling:EC2_INSTANCE_TERMINATING")
                .heartbeatTimeout(120));
        f.ecs.registerTaskDefinition(r -> r.family("db")
                .volumes(v -> v.name("data").configuredAtLaunch(true))
                .containerDefinitions(c -> c.name("db").image("db").memory(64)));
        f.ecs.createService(r -> r.cluster("blue")
                .serviceName("db")
                .taskDefinition("db")
                .desiredCount(1)
                .tags(t -> t.key("gantry:volume").value("keep"))
                .volumeConfigurations(v -> v.name("data")
                        .managedEBSVolume(ebs -> ebs.roleArn("volumes").sizeInGiB(1))));
        f.pass(2);
        TaskId task = f.node.log.ecs().aliveOn(worker).findFirst().orElseThrow().id();
        f.node.submit(new TaskCommand.ObserveTasks(
                List.of(new TaskCommand.Observation(task, Status.RUNNING, null, List.of(), 0, 0, 0))));

        f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(0));
        f.pass(50);
        assertThat(f.node.log.ecs().tasks().get(task).wanted()).isTrue();

        f.pass(20);
        assertThat(f.node.log.ecs().tasks().get(task).stoppedReason()).contains("volume is saved");
        assertThat(f.states()).containsExactly("Terminating:Wait");
    }

    private String runTask() {
        f.ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image("web")
                        .memory(64)
                        .build()));
        return f.ecs.runTask(r -> r.cluster("blue").taskDefinition("web"))
                .tasks()
                .getFirst()
                .taskArn();
    }

    @Test
    void anAlarmOnAGroupMetricRunsItsPolicyOncePerCooldown() {
        f.create(r -> r.desiredCapacity(1));
        f.scaling.enableMetricsCollection(r -> r.autoScalingGroupName("g").granularity("1Minute"));
        String policy = f.scaling
                .putScalingPolicy(r -> r.autoScalingGroupName("g")
                        .policyName("out")
                        .adjustmentType("ChangeInCapacity")
                        .scalingAdjustment(2)
                        .cooldown(300))
                .policyARN();
        metrics.putMetricAlarm(r -> r.alarmName("small")
                .namespace("AWS/AutoScaling")
                .metricName("GroupMaxSize")
                .dimensions(Dimension.builder()
                        .name("AutoScalingGroupName")
                        .value("g")
                        .build())
                .statistic("Maximum")
                .period(60)
                .evaluationPeriods(1)
                .threshold(10.0)
                .comparisonOperator("GreaterThanOrEqualToThreshold")
                .alarmActions(policy));
        f.pass(300);
        assertThat(f.group().desiredCapacity()).isEqualTo(3);
        f.pass(300);
        assertThat(f.group().desiredCapacity()).isEqualTo(5);
    }

    @Test
    void targetTrackingGrowsAfterThreeMinutesAndShrinksAfterFifteen() {
        f.create(r -> r.desiredCapacity(2));
        f.scaling.putScalingPolicy(r -> r.autoScalingGroupName("g")
                .policyName("load")
                .policyType("TargetTrackingScaling")
                .targetTrackingConfiguration(t -> t.targetValue(50.0)
                        .customizedMetricSpecification(
                                m -> m.namespace("App").metricName("Load").statistic("Average"))));
        report(100, 4);
        assertThat(f.group().desiredCapacity()).isEqualTo(4);
        report(10, 14);
        assertThat(f.group().desiredCapacity()).isEqualTo(4);
        report(10, 2);
        assertThat(f.group().desiredCapacity()).isOne();
    }

    private void report(double load, int minutes) {
        for (int i = 0; i < minutes; i++) {
            metrics.putMetricData(r -> r.namespace("App")
                    .metricData(
                            MetricDatum.builder().metricName("Load").value(load).build()));
            f.pass(60);
        }
    }

    @Test
    void aSingleInstanceJoinsItsClusterAndIsInNoGroup() {
        String id = run(userData("blue"));
        assertThat(instance(id).state().nameAsString()).isEqualTo("pending");
        f.join();
        assertThat(instance(id).state().nameAsString()).isEqualTo("running");
        assertThat(runTask()).contains("/blue/");
        assertThat(f.scaling.describeAutoScalingGroups().autoScalingGroups()).isEmpty();
        f.ec2.terminateInstances(r -> r.instanceIds(id));
        f.pass(15);
        assertThat(instance(id).state().nameAsString()).isEqualTo("terminated");
        assertThat(f.running).isEmpty();
    }

    @Test
    void aSingleInstanceSaysWhyItHasNoMachine() {
        assertThat(instance(run(null)).stateReason().message()).contains("names no ECS cluster");
        f.launchError = "the rack is full";
        String id = run(userData("blue"));
        f.launchError = null;
        f.pass(60);
        assertThat(instance(id).state().nameAsString()).isEqualTo("terminated");
        assertThat(instance(id).stateReason().message()).isEqualTo("the rack is full");
        assertThat(f.running).isEmpty();
    }

    @Test
    void aStackJoinsTheClusterThatCfnInitNamesAndNeedsNoDrainFunction() {
        var stack = new TestStack(f.node);
        stack.stacks.onTick = f::join;
        stack.deploy("""
Launch:
  Type: AWS::AutoScaling::LaunchConfiguration
  Metadata: {AWS::CloudFormation::Init: {config: {commands: {join: {command: !Sub 'echo ECS_CLUSTER=${Cluster} >>f'}}}}}
  Properties: {ImageId: ami-1, InstanceType: t2.micro, UserData: !Base64 cfn-init}
Cluster: {Type: AWS::ECS::Cluster, Properties: {ClusterName: green}}
Group:
  Type: AWS::AutoScaling::AutoScalingGroup
  Properties: {LaunchConfigurationName: !Ref Launch, MinSize: 1, MaxSize: 2, AvailabilityZones: !GetAZs '', MetricsCollection: [{Granularity: 1Minute}]}
Policy: {Type: AWS::AutoScaling::ScalingPolicy, Properties: {AutoScalingGroupName: !Ref Group, AdjustmentType: ExactCapacity, ScalingAdjustment: 2}}
Hook: {Type: AWS::AutoScaling::LifecycleHook, Properties: {AutoScalingGroupName: !Ref Group, LifecycleTransition: 'autoscaling:EC2_INSTANCE_TERMINATING', NotificationTargetARN: !Ref Topic}}
Drain: {Type: AWS::Lambda::Function, Properties: {Code: {ZipFile: "set_state('DRAINING'); complete_lifecycle_action()"}}}
Invoke: {Type: AWS::Lambda::Permission, Properties: {FunctionName: !GetAtt Drain.Arn}}
Topic: {Type: AWS::SNS::Topic, Properties: {Subscription: [{Protocol: lambda, Endpoint: !GetAtt Drain.Arn}]}}
Force: {Type: AWS::Lambda::Function}
Destroyer: {Type: Custom::AsgDestroyer, Properties: {ServiceToken: !GetAtt Force.Arn}}
Key: {Type: AWS::EC2::KeyPair, Properties: {KeyName: ssh, KeyType: ed25519}}
Single:
  Type: AWS::EC2::Instance
  Properties: {ImageId: ami-1, KeyName: !Ref Key, IamInstanceProfile: hosts, UserData: {Fn::Base64: !Sub 'ECS_CLUSTER=${Cluster}'}}
""", "Key.KeyPairId");
        assertThat(f.ecs.listContainerInstances(r -> r.cluster("green")).containerInstanceArns())
                .hasSize(2);
        assertThat(f.node.client(SsmClient.builder())
                        .getParameter(r -> r.name("/ec2/keypair/" + stack.attribute("Key.KeyPairId"))
                                .withDecryption(true))
                        .parameter()
                        .value())
                .startsWith("-----BEGIN OPENSSH PRIVATE KEY");
        stack.delete();
        assertThat(f.running).isEmpty();
    }

    @Test
    void aMachineIsATargetWhileATaskPublishesThePort() {
        var elb = f.node.client(ElasticLoadBalancingV2Client.builder());
        f.node.settlesBeforeWaiting = true;
        String arn = elb.createTargetGroup(r -> r.name("web")
                        .protocol("HTTP")
                        .port(80)
                        .healthCheckPort("80")
                        .vpcId(f.ec2.describeVpcs().vpcs().getFirst().vpcId()))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        Supplier<List<String>> states = () -> {
            f.pass(3);
            return elb.describeTargetHealth(r -> r.targetGroupArn(arn)).targetHealthDescriptions().stream()
                    .map(each -> each.targetHealth().stateAsString())
                    .toList();
        };
        f.create(r -> r.desiredCapacity(1).targetGroupARNs(arn));
        f.join();
        f.node.submit(new InstanceCommand.PutAttributes(
                List.of(new NamedAttribute(f.joined.values().iterator().next(), "gantry.private-ip", "192.0.2.1"))));
        assertThat(states.get()).isEmpty();
        for (int round = 0; round < 2; round++) {
            String task = runTask();
            var container = ContainerStateChange.builder()
                    .containerName("web")
                    .status("RUNNING")
                    .networkBindings(NetworkBinding.builder()
                            .containerPort(80)
                            .hostPort(80)
                            .protocol("tcp")
                            .build())
                    .build();
            f.ecs.submitTaskStateChange(
                    r -> r.cluster("blue").task(task).status("RUNNING").containers(container));
            assertThat(states.get()).containsExactly("unused");
            f.ecs.submitTaskStateChange(r -> r.cluster("blue").task(task).status("STOPPED"));
            assertThat(states.get()).containsExactly("draining");
        }
    }
}
