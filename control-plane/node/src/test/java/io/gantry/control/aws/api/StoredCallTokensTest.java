package io.gantry.control.aws.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.elb.core.ElbState;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Tag;

/** A call whose token was stored by an earlier release takes no effect when it is retried. */
final class StoredCallTokensTest {
    private final TestNode node = new TestNode();
    private final Ec2Client ec2 = node.client(Ec2Client.builder());

    @Test
    void ofTheTagsOfOneTargetGroup() {
        var elb = node.client(ElasticLoadBalancingV2Client.builder());
        String vpc = ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")).vpc().vpcId();
        String arn = elb.createTargetGroup(
                        r -> r.name("g").protocol("HTTP").port(80).vpcId(vpc))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        Tag tag = Tag.builder().key("a").value("b").build();
        retry(
                "elasticloadbalancing",
                '/' + arn,
                AddTagsRequest.builder().resourceArns(arn).tags(tag).build(),
                new ResourceCommands.PutResource(ElbState.GROUPS.find(node.log.state(), arn)));
        assertThat(elb.describeTags(r -> r.resourceArns(arn))
                        .tagDescriptions()
                        .getFirst()
                        .tags())
                .isEmpty();
    }

    /** The first attempt changes nothing, so any change is that of the retry. */
    private void retry(String service, String part, SdkPojo request, Command first) {
        String scope = "call/%s:%s/%s%s".formatted(service, request.getClass().getSimpleName(), TestNode.ACCOUNT, part);
        node.submit(new Command.Idempotent(new Token(scope, "id/" + JsonForm.fingerprint(request)), first));
        node.dispatcher.call(
                new Identity(TestNode.ACCOUNT, TestNode.REGION, service),
                request,
                Map.of("amz-sdk-invocation-id", "id"));
    }
}
