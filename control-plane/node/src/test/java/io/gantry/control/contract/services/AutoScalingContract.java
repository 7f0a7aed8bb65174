package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.autoscaling.core.Machine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.Filter;
import software.amazon.awssdk.services.autoscaling.model.Tag;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

final class AutoScalingContract extends ServiceContract<AutoScalingClient> {
    /** Its machines start and stop at once, and never register. */
    private static final class FakeProvider implements MachineProvider {
        @Override
        public int maxMachines() {
            return 10;
        }

        @Override
        public CompletableFuture<?> launch(
                AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine) {
            return CompletableFuture.completedFuture(true);
        }
    }

    private final ResourceContract<AutoScalingClient> group = resource(
                    "autoscaling:autoScalingGroup", this::createGroup)
            .notFound("ValidationError")
            .quota("autoscaling.groups", "LimitExceeded")
            .deletionTakes(Duration.ofSeconds(10))
            .delete((c, it) -> c.deleteAutoScalingGroup(
                    r -> r.autoScalingGroupName(it.name()).forceDelete(true)))
            .tags(
                    (c, it, tags) -> c.createOrUpdateTags(r -> r.tags(tags(tags, () -> tag(it)))),
                    (c, it, keys) -> c.deleteTags(r -> r.tags(
                            keys.stream().map(key -> tag(it).key(key).build()).toList())),
                    (c, it) -> c.describeTags(r -> r.filters(filter("auto-scaling-group", it.name())))
                            .tags());
    private final ResourceContract<AutoScalingClient> configuration = resource("autoscaling:launchConfiguration", n -> {
                String name = createConfiguration(client(), "configuration" + n);
                return new Instance(
                        name,
                        client().describeLaunchConfigurations(r -> r.launchConfigurationNames(name))
                                .launchConfigurations()
                                .getFirst()
                                .launchConfigurationARN());
            })
            .notFound("ValidationError")
            .quota("autoscaling.launchConfigurations", "LimitExceeded")
            .delete((c, it) -> c.deleteLaunchConfiguration(r -> r.launchConfigurationName(it.name())));
    private String template;

    AutoScalingContract() {
        super("autoscaling", AutoScalingClient.class);
        machines(FakeProvider::new);
        prepare(this::createTemplate);
        automation();
        configure("Describe.*", e -> e.on("*"));
        configure("Describe(?!Lifecycle|LoadBalancer).*", Example::succeedsIfMissing);
        write(c -> c.createAutoScalingGroup(
                        request("new").tags(tags(Tag::builder)).build()))
                .creates(group, arn("autoScalingGroup:*:autoScalingGroupName/new"))
                .needs("ec2:RunInstances", this::templateArn);
        write(c -> c.updateAutoScalingGroup(
                        r -> r.autoScalingGroupName(group.name()).launchTemplate(t -> t.launchTemplateId(template))))
                .needs("ec2:RunInstances", this::templateArn);
        write(c ->
                c.setDesiredCapacity(r -> r.autoScalingGroupName(group.name()).desiredCapacity(1)));
        write(c -> c.suspendProcesses(r -> r.autoScalingGroupName(group.name())));
        write(c -> c.resumeProcesses(r -> r.autoScalingGroupName(group.name())));
        write(c -> c.setInstanceProtection(
                r -> r.autoScalingGroupName(group.name()).instanceIds(launch()).protectedFromScaleIn(true)));
        write(c -> c.terminateInstanceInAutoScalingGroup(
                        r -> r.instanceId(launch().getFirst()).shouldDecrementDesiredCapacity(true)))
                .target(group);
        read(c -> c.describeAutoScalingGroups(_ -> {}))
                .lists(group)
                .otherFilter("Filters", List.of(filter("tag-key", "other")));
        read(c -> c.describeAutoScalingInstances(r -> r.instanceIds(launch())))
                .target(group)
                .otherFilter("InstanceIds", List.of("i-0"));
        read(c -> {
            launch();
            c.describeScalingActivities(r -> r.autoScalingGroupName(group.name()));
        });
    }

    private void createTemplate() {
        client(EcsClient.class).createCluster();
        template = client(Ec2Client.class)
                .createLaunchTemplate(
                        r -> r.launchTemplateName("hosts").launchTemplateData(d -> d.instanceType("t3.small")))
                .launchTemplate()
                .launchTemplateId();
    }

    private String templateArn() {
        return "arn:aws:ec2:us-east-1:123456789012:launch-template/" + template;
    }

    private CreateAutoScalingGroupRequest.Builder request(String name) {
        return CreateAutoScalingGroupRequest.builder()
                .autoScalingGroupName(name)
                .minSize(0)
                .maxSize(5)
                .availabilityZones("us-east-1a")
                .launchTemplate(t -> t.launchTemplateName("hosts"));
    }

    private Instance createGroup(int n) {
        String name = "group" + n;
        client().createAutoScalingGroup(request(name).build());
        return new Instance(name, describe(name).autoScalingGroupARN());
    }

    private AutoScalingGroup describe(String name) {
        return client().describeAutoScalingGroups(r -> r.autoScalingGroupNames(name))
                .autoScalingGroups()
                .getFirst();
    }

    private List<String> launch() {
        client().setDesiredCapacity(r -> r.autoScalingGroupName(group.name()).desiredCapacity(2));
        advance(Duration.ofSeconds(5));
        return describe(group.name()).instances().stream()
                .map(each -> each.instanceId())
                .toList();
    }

    private static Tag.Builder tag(Instance it) {
        return Tag.builder()
                .resourceId(it.name())
                .resourceType("auto-scaling-group")
                .propagateAtLaunch(false);
    }

    private static Filter filter(String name, String value) {
        return Filter.builder().name(name).values(value).build();
    }

    private void automation() {
        write(c -> createConfiguration(c, "new"))
                .creates(configuration, arn("launchConfiguration:*:launchConfigurationName/new"));
        read(c -> c.describeLaunchConfigurations())
                .lists(configuration)
                .otherFilter("LaunchConfigurationNames", List.of("other"));
        write(this::putHook);
        write(c -> c.deleteLifecycleHook(
                r -> r.autoScalingGroupName(putHook(client())).lifecycleHookName("drain")));
        read(c -> c.describeLifecycleHooks(r -> r.autoScalingGroupName(putHook(client()))));
        write(c -> putPolicy(c, "out"));
        write(c -> c.deletePolicy(
                r -> r.autoScalingGroupName(putPolicy(client(), "out")).policyName("out")));
        read(c -> {
            putPolicy(client(), "first");
            c.describePolicies(r -> r.autoScalingGroupName(putPolicy(client(), "second")));
        });
        write(c -> c.enableMetricsCollection(
                r -> r.autoScalingGroupName(group.name()).granularity("1Minute")));
        write(c -> c.disableMetricsCollection(r -> r.autoScalingGroupName(group.name())));
        write(this::attach);
        write(c -> c.detachLoadBalancerTargetGroups(
                r -> r.autoScalingGroupName(attach(client())).targetGroupARNs(targetGroup("a"))));
        read(c -> c.describeLoadBalancerTargetGroups(r -> r.autoScalingGroupName(attach(client()))));
    }

    private static String createConfiguration(AutoScalingClient c, String name) {
        c.createLaunchConfiguration(
                r -> r.launchConfigurationName(name).imageId("ami-1").instanceType("t3.small"));
        return name;
    }

    private String putHook(AutoScalingClient c) {
        c.putLifecycleHook(r -> r.autoScalingGroupName(group.name())
                .lifecycleHookName("drain")
                .lifecycleTransition("autoscaling:EC2_INSTANCE_TERMINATING"));
        return group.name();
    }

    private String putPolicy(AutoScalingClient c, String name) {
        c.putScalingPolicy(r -> r.autoScalingGroupName(group.name())
                .policyName(name)
                .adjustmentType("ChangeInCapacity")
                .scalingAdjustment(1));
        return group.name();
    }

    private String attach(AutoScalingClient c) {
        c.attachLoadBalancerTargetGroups(
                r -> r.autoScalingGroupName(group.name()).targetGroupARNs(targetGroup("a"), targetGroup("b")));
        return group.name();
    }

    private String targetGroup(String name) {
        String vpc = client(Ec2Client.class).describeVpcs().vpcs().getFirst().vpcId();
        return client(ElasticLoadBalancingV2Client.class)
                .createTargetGroup(r -> r.name(name).protocol("HTTP").port(80).vpcId(vpc))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
    }
}
