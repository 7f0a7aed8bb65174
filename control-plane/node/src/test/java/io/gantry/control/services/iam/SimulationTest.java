package io.gantry.control.services.iam;

import static io.gantry.control.services.iam.IamFixture.AWS;
import static io.gantry.control.services.iam.IamFixture.PREFIX;
import static io.gantry.control.services.iam.IamFixture.allow;
import static io.gantry.control.services.iam.IamFixture.fails;
import static io.gantry.control.services.iam.IamFixture.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.ContextEntry;
import software.amazon.awssdk.services.iam.model.EvaluationResult;

final class SimulationTest {
    private static final String USER = PREFIX + "user/ann";

    private final IamClient iam = new TestNode().client(IamClient.builder());

    SimulationTest() {
        iam.createUser(r -> r.userName("ann"));
    }

    private List<String> decisions(String... actions) {
        return iam
                .simulatePrincipalPolicyPaginator(
                        r -> r.policySourceArn(USER).actionNames(actions).maxItems(2))
                .evaluationResults()
                .stream()
                .map(EvaluationResult::evalDecisionAsString)
                .toList();
    }

    @Test
    void groupsDefaultVersionsAndTheBoundaryDecide() {
        String arn = iam.createPolicy(r -> r.policyName("p").policyDocument(allow("ecs:*")))
                .policy()
                .arn();
        iam.createGroup(r -> r.groupName("g"));
        iam.attachGroupPolicy(r -> r.groupName("g").policyArn(arn));
        iam.addUserToGroup(r -> r.groupName("g").userName("ann"));
        iam.putUserPolicy(r -> r.userName("ann").policyName("d").policyDocument(policy("Deny", "ecs:StopTask", "*")));
        iam.createPolicyVersion(r -> r.policyArn(arn).policyDocument(allow("logs:*")));
        assertThat(decisions("ecs:RunTask", "ecs:StopTask", "logs:GetLogEvents"))
                .containsExactly("allowed", "explicitDeny", "implicitDeny");

        iam.setDefaultPolicyVersion(r -> r.policyArn(arn).versionId("v2"));
        iam.putUserPermissionsBoundary(r -> r.userName("ann").permissionsBoundary(AWS + "ReadOnlyAccess"));
        assertThat(decisions("ecs:ListTasks", "logs:GetLogEvents", "logs:PutLogEvents"))
                .containsExactly("implicitDeny", "allowed", "implicitDeny");
    }

    @ParameterizedTest
    @CsvSource({
        "service-role/AmazonECSTaskExecutionRolePolicy, logs:PutLogEvents, logs:CreateLogGroup",
        "service-role/AmazonECSTaskExecutionRolePolicy, ecr:BatchGetImage, ssm:GetParameters",
        "service-role/AmazonEC2ContainerServiceforEC2Role, ecs:SubmitTaskStateChange, ecs:RunTask",
        "AmazonSSMManagedInstanceCore, ssm:GetParameters, ssm:PutParameter",
        "AmazonEC2ContainerRegistryReadOnly, ecr:ListImages, ecr:PutImage",
        "AWSCodeDeployRoleForECS, ecs:CreateTaskSet, iam:PassRole",
        "AmazonECS_FullAccess, ecs:RunTask, ssm:GetParameter",
        "ReadOnlyAccess, secretsmanager:DescribeSecret, secretsmanager:GetSecretValue",
        "PowerUserAccess, ec2:CreateVpc, iam:CreateUser"
    })
    void awsManagedPoliciesAllowWhatAwsDocuments(String name, String allowed, String denied) {
        iam.attachUserPolicy(r -> r.userName("ann").policyArn(AWS + name));
        assertThat(decisions(allowed, denied)).containsExactly("allowed", "implicitDeny");
    }

    @Test
    void contextEntriesMeetConditions() {
        iam.attachUserPolicy(r -> r.userName("ann").policyArn(AWS + "AWSCodeDeployRoleForECS"));
        EvaluationResult without = iam.simulatePrincipalPolicy(
                        r -> r.policySourceArn(USER).actionNames("iam:PassRole"))
                .evaluationResults()
                .getFirst();
        EvaluationResult with = iam.simulatePrincipalPolicy(r -> r.policySourceArn(USER)
                        .actionNames("iam:PassRole")
                        .contextEntries(ContextEntry.builder()
                                .contextKeyName("iam:PassedToService")
                                .contextKeyValues("ecs-tasks.amazonaws.com")
                                .contextKeyType("string")
                                .build()))
                .evaluationResults()
                .getFirst();

        assertThat(without.missingContextValues())
                .singleElement()
                .asString()
                .isEqualToIgnoringCase("iam:PassedToService");
        assertThat(with.evalDecisionAsString()).isEqualTo("allowed");
        assertThat(with.matchedStatements().getFirst().sourcePolicyId()).isEqualTo("AWSCodeDeployRoleForECS");
    }

    @Test
    void customPoliciesAreSimulatedForEachResource() {
        var results = iam.simulateCustomPolicy(
                        r -> r.policyInputList(policy("Allow", "s3:*", "arn:aws:s3:::${aws:username}"))
                                .callerArn(USER)
                                .actionNames("s3:ListBucket")
                                .resourceArns("arn:aws:s3:::ann", "arn:aws:s3:::bo"))
                .evaluationResults();
        assertThat(results)
                .map(each -> each.evalResourceName() + " " + each.evalDecisionAsString())
                .containsExactly("arn:aws:s3:::ann allowed", "arn:aws:s3:::bo implicitDeny");
        fails(
                400,
                "InvalidInput",
                () -> iam.simulateCustomPolicy(r -> r.policyInputList("{}").actionNames("s3:*")));
        fails(
                400,
                "InvalidInput",
                () -> iam.simulateCustomPolicy(
                        r -> r.policyInputList(allow("*")).actionNames("s3:*").resourceHandlingOption("EC2-VPC-EBS")));
    }
}
