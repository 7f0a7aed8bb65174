package io.gantry.control.services.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.iam.IamClient;

final class PublishedPoliciesTest {

    @Test
    void oneOutsideTheCatalogsGrantsItsPermissions() {
        IamClient iam = new TestNode().client(IamClient.builder());
        String user = iam.createUser(r -> r.userName("ann")).user().arn();
        iam.attachUserPolicy(
                r ->
                        r.userName("ann")
                                .policyArn("arn:aws:iam::aws:policy/AmazonSNSReadOnlyAccess"));
        iam.putUserPolicy(
                r ->
                        r.userName("ann")
                                .policyName("empty")
                                .policyDocument(
                                        "{'Statement':{'Effect':'Allow','Action':'*','Resource':'*','Condition':{'StringEquals':{'aws:username':[]}}}}"
                                                .replace('\'', '"')));
        assertThat(
                        iam.simulatePrincipalPolicy(
                                        r ->
                                                r.policySourceArn(user)
                                                        .actionNames(
                                                                "sns:ListTopics", "sns:Publish"))
                                .evaluationResults())
                .extracting(each -> each.evalDecisionAsString())
                .containsExactly("allowed", "implicitDeny");
    }
}
