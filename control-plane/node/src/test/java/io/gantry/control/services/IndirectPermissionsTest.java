package io.gantry.control.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateOverrides;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.sns.SnsClient;

/** A caller cannot make a service do what it may not do itself. */
class IndirectPermissionsTest {
    private static final String FUNCTION = "arn:aws:lambda:us-east-1:123456789012:function:f";
    private final TestNode node = new TestNode();
    private final IamClient iam = node.client(IamClient.builder());

    private AwsBasicCredentials user(String name, String... actions) {
        iam.createUser(r -> r.userName(name));
        for (int i = 0; i < actions.length; i++) {
            String policyName = "p" + i;
            String policy = "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'%s','Resource':'*'}}"
                    .formatted(actions[i])
                    .replace('\'', '"');
            iam.putUserPolicy(r -> r.userName(name).policyName(policyName).policyDocument(policy));
        }
        var key = iam.createAccessKey(r -> r.userName(name)).accessKey();
        return AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey());
    }

    @Test
    void aLaunchTemplateInAGroupNeedsRunInstances() {
        node.client(Ec2Client.builder())
                .createLaunchTemplate(
                        r -> r.launchTemplateName("hosts").launchTemplateData(d -> d.instanceType("t3.small")));
        var weak = node.client(AutoScalingClient.builder(), TestNode.REGION, user("weak", "autoscaling:*"));
        var strong = node.client(
                AutoScalingClient.builder(), TestNode.REGION, user("strong", "autoscaling:*", "ec2:RunInstances"));
        var create = CreateAutoScalingGroupRequest.builder()
                .autoScalingGroupName("g")
                .minSize(0)
                .maxSize(1)
                .availabilityZones("us-east-1a")
                .launchTemplate(t -> t.launchTemplateName("hosts"))
                .build();

        assertThatThrownBy(() -> weak.createAutoScalingGroup(create)).hasMessageContaining("ec2:RunInstances");
        strong.createAutoScalingGroup(create);
        var override = LaunchTemplateOverrides.builder()
                .launchTemplateSpecification(create.launchTemplate())
                .build();
        assertThatThrownBy(() -> weak.updateAutoScalingGroup(r -> r.autoScalingGroupName("g")
                        .mixedInstancesPolicy(m -> m.launchTemplate(t -> t.overrides(override)))))
                .hasMessageContaining("ec2:RunInstances");
        weak.updateAutoScalingGroup(r -> r.autoScalingGroupName("g").maxSize(2));
        assertThat(weak.describeAutoScalingGroups()
                        .autoScalingGroups()
                        .getFirst()
                        .maxSize())
                .isEqualTo(2);
    }

    @Test
    void aFunctionAsTargetOrSubscriberNeedsInvokeFunction() {
        node.client(EventBridgeClient.builder()).putRule(r -> r.name("r").scheduleExpression("rate(1 day)"));
        String topic =
                node.client(SnsClient.builder()).createTopic(r -> r.name("t")).topicArn();
        var weak = user("weak", "events:*", "sns:*");
        var strong = user("strong", "events:*", "sns:*", "lambda:InvokeFunction");
        List<Consumer<AwsCredentials>> calls = List.of(
                key -> node.client(EventBridgeClient.builder(), TestNode.REGION, key)
                        .putTargets(r -> r.rule("r")
                                .targets(Target.builder().id("f").arn(FUNCTION).build())),
                key -> node.client(SnsClient.builder(), TestNode.REGION, key)
                        .subscribe(r -> r.topicArn(topic).protocol("lambda").endpoint(FUNCTION)));
        for (var call : calls) {
            assertThatThrownBy(() -> call.accept(weak)).hasMessageContaining("lambda:InvokeFunction");
            call.accept(strong);
        }
    }
}
