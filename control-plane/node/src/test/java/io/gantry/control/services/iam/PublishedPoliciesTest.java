package io.gantry.control.services.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.services.iam.core.AwsManagedPolicies;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.iam.IamClient;

final class PublishedPoliciesTest {
    @Test
    void eachParsesAndOnlyTheAdministratorsAllowsOperatorCalls() {
        var operators = new ArrayList<String>();
        var malformed = new ArrayList<String>();
        for (var row : AwsManagedPolicies.all()) {
            try {
                var document =
                        PolicyDocument.parse(
                                "", row.model().document(), PolicyDocument.Kind.IDENTITY);
                if (PolicyEvaluator.evaluate(
                                PolicySet.of(List.of(document), null),
                                Permission.of("gantry:CreateKey", "*"))
                        .allowed()) {
                    operators.add(row.model().name());
                }
            } catch (MalformedPolicyException rejected) {
                malformed.add(row.model().name() + ": " + rejected.getMessage());
            }
        }
        assertThat(malformed).isEmpty();
        assertThat(operators).containsExactly("AdministratorAccess");
    }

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
