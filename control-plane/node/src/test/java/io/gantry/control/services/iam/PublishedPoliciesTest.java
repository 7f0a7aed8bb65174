package io.gantry.control.services.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.iam.IamClient;

final class PublishedPoliciesTest {

    @Test
    void oneOutsideTheCatalogsGrantsItsPermissions() {
        IamClient iam = new TestNode().client(IamClient.builder());
        String user = iam.createUser(r -> r.userName("ann")).user().arn();
        iam.attachUserPolicy(r -> r.userName("ann").policyArn("arn:aws:iam::aws:policy/AmazonSNSReadOnlyAccess"));
        iam.putUserPolicy(r -> r.userName("ann")
                .policyName("empty")
                .policyDocument(
                        "{'Statement':{'Effect':'Allow','Action':'*','Resource':'*','Condition':{'StringEquals':{'aws:username':[]}}}}"
                                .replace('\'', '"')));
        assertThat(iam.simulatePrincipalPolicy(
                                r -> r.policySourceArn(user).actionNames("sns:ListTopics", "sns:Publish"))
                        .evaluationResults())
                .extracting(each -> each.evalDecisionAsString())
                .containsExactly("allowed", "implicitDeny");
    }

    @ParameterizedTest
    @CsvSource({
        "SecretsManagerReadWrite, lambda:InvokeFunction, SecretsManagerRotate, allowed",
        "SecretsManagerReadWrite, lambda:InvokeFunction, other, implicitDeny",
        "AmazonECS_FullAccess, lambda:ListFunctions, any, allowed",
        "AWSBackupOperatorAccess, dynamodb:ListTables, any, allowed"
    })
    void theCatalogsCoverFunctionsAndTables(String policy, String action, String function, String decision) {
        IamClient iam = new TestNode().client(IamClient.builder());
        String user = iam.createUser(r -> r.userName("user")).user().arn();
        iam.attachUserPolicy(r -> r.userName("user").policyArn("arn:aws:iam::aws:policy/" + policy));
        String arn = "arn:aws:lambda:us-east-1:123456789012:function:" + function;

        var result = iam.simulatePrincipalPolicy(
                r -> r.policySourceArn(user).actionNames(action).resourceArns(arn));

        assertThat(result.evaluationResults().getFirst().evalDecisionAsString()).isEqualTo(decision);
    }
}
