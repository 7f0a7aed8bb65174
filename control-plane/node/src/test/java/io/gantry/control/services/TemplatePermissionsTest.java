package io.gantry.control.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.CreateStackRequest;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** What a template reads or calls needs the permission of the stack's caller. */
final class TemplatePermissionsTest {
    private final TestNode node = new TestNode();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ssm:GetParameter | Resources: {R: {Type: 'AWS::Logs::LogGroup', Properties: {LogGroupName: '{{resolve:ssm:name}}'}}}
        secretsmanager:GetSecretValue | Resources: {R: {Type: 'AWS::SNS::Topic', Properties: {DisplayName: '{{resolve:secretsmanager:name}}'}}}
        ssm:GetParameter | Resources: {R: {Type: 'AWS::Logs::LogGroup'}}; Parameters: {P: {Type: 'AWS::SSM::Parameter::Value<String>', Default: name}}
        s3:GetObject | Resources: {R: {Type: 'AWS::CloudFormation::Stack', Properties: {TemplateURL: 's3://templates/child'}}}
        logs:CreateLogGroup | Resources: {R: {Type: 'AWS::CloudFormation::Stack', Properties: {TemplateURL: 's3://templates/child'}}}
        lambda:InvokeFunction | Resources: {R: {Type: 'Custom::R', Properties: {ServiceToken: 'arn:aws:lambda:us-east-1:123456789012:function:notify'}}}
        """)
    void aStackFailsWithout(String action, String sections) {
        node.client(SsmClient.builder())
                .putParameter(r -> r.name("name").type("String").value("v"));
        node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("name").secretString("hidden"));
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("templates"));
        s3.putObject(
                r -> r.bucket("templates").key("child"),
                RequestBody.fromString("Resources: {R: {Type: 'AWS::Logs::LogGroup'}}"));
        var user = node.client(CloudFormationClient.builder(), TestNode.REGION, TestUsers.denied(node, action, "*"));

        assertThat(failure(user, sections.replace("; ", "\n")))
                .contains("user/user0 is not authorized to perform: " + action);
    }

    private String failure(CloudFormationClient user, String template) {
        try {
            user.createStack(r -> r.stackName("s").templateBody(template));
        } catch (AwsServiceException rejected) {
            return rejected.getMessage();
        }
        node.time.advance(Duration.ofSeconds(30));
        return user.listStacks().stackSummaries().stream()
                .map(stack -> user.describeStackEvents(r -> r.stackName(stack.stackId()))
                        .stackEvents())
                .toList()
                .toString();
    }

    @Test
    void aStackDoesNotAssumeARoleUnderAnotherPath() {
        Iam.of(node, TestNode.ACCOUNT)
                .role("deploy", Iam.trust("Service", "cloudformation.amazonaws.com"), Iam.allow("*", "*"));
        var user = node.client(CloudFormationClient.builder(), TestNode.REGION, TestUsers.denied(node, "logs:*", "*"));
        var request = CreateStackRequest.builder()
                .stackName("s")
                .roleARN("arn:aws:iam::123456789012:role/team/deploy")
                .templateBody("Resources: {R: {Type: 'AWS::Logs::LogGroup'}}")
                .build();

        assertThatThrownBy(() -> user.createStack(request)).hasMessageContaining("cannot be assumed");
    }
}
