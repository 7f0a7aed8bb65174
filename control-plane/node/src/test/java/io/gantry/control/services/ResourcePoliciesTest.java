package io.gantry.control.services;

import static io.gantry.control.services.sts.Iam.allow;
import static io.gantry.control.services.sts.Iam.policy;
import static io.gantry.control.services.sts.Iam.trust;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.Headroom;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.sns.core.TopicRow;
import io.gantry.control.services.sts.Iam;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.sts.StsClient;

/** A policy is enforced, or rejected. The contract test checks each operation against its resource's policy. */
final class ResourcePoliciesTest {
    private static final String TENANT = "222222222222";
    private static final String FOREIGN = "444455556666";

    private final TestNode node = new TestNode();
    private final Iam iam = Iam.of(node, TestNode.ACCOUNT);
    private final SnsClient sns = node.client(SnsClient.builder());
    private final String topic = sns.createTopic(r -> r.name("t")).topicArn();

    ResourcePoliciesTest() {
        node.submit(new Command.CreateAccountKey(new InstallationIdentity.AccessKey("AKIATENANT", "secret"), TENANT));
    }

    private static String deny(String action, String resource) {
        return allow(action, resource).replace("Allow", "Deny");
    }

    private void setPolicy(String statement) {
        sns.setTopicAttributes(r -> r.topicArn(topic).attributeName("Policy").attributeValue(policy(statement)));
    }

    private List<String> warnings() {
        return node.logic.modules().stream()
                .flatMap(module -> module.headroom(node.log.state()))
                .filter(each -> each.kind().unit() == Headroom.Unit.ACCESS)
                .map(Headroom::warning)
                .toList();
    }

    @Test
    void theStatusNamesAPrincipalThatDoesNotExistAndAServiceWhoseRoleWasDeleted() {
        String role = iam.role("app", trust("AWS", "arn:aws:iam::123456789012:user/ann"));
        iam.role("vendor", trust("AWS", "arn:aws:iam::" + FOREIGN + ":user/ann"));
        EcsClient ecs = node.client(EcsClient.builder());
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.registerTaskDefinition(r -> r.family("web")
                .taskRoleArn(role)
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image("web")
                        .memory(8)
                        .build()));
        ecs.createService(r -> r.serviceName("web").taskDefinition("web").desiredCount(1));
        assertThat(warnings()).singleElement().asString().contains("iam.roles/app", "123456789012:user/ann");
        iam.user("ann");
        assertThat(warnings()).isEmpty();
        iam.client().deleteRole(r -> r.roleName("app"));
        assertThat(warnings()).singleElement().asString().contains("default/web", role);
    }

    private void publish(AwsCredentials user) {
        node.client(SnsClient.builder(), TestNode.REGION, user)
                .publish(r -> r.topicArn(topic).message("m"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"123456789012:user/team/ann", "123456789012:user/Ann", FOREIGN + ":user/ann"})
    void aDenyAppliesToItsUserHoweverTheArnIsSpelled(String principal) {
        setPolicy("{'Effect':'Deny','Action':'sns:*','Principal':{'AWS':'arn:aws:iam::%s'}}".formatted(principal));
        assertThatThrownBy(() -> publish(iam.user("ann", allow("*", "*")))).hasMessageContaining("explicit deny");
        publish(iam.user("bob", allow("*", "*")));
    }

    @Test
    void anAllowOfAForeignUserGivesTheLocalOneNothing() {
        setPolicy("{'Effect':'Allow','Action':'sns:*','Principal':{'AWS':'arn:aws:iam::%s:user/ann'}}"
                .formatted(FOREIGN));
        assertThatThrownBy(() -> publish(iam.user("ann"))).hasMessageContaining("not authorized");
    }

    @Test
    void anAccountInNotPrincipalExemptsNoneOfItsUsers() {
        setPolicy(
                "{'Effect':'Deny','Action':'sns:*','NotPrincipal':{'AWS':['123456789012','arn:aws:iam::123456789012:user/ann']}}");
        publish(iam.user("ann", allow("*", "*")));
        sns.publish(r -> r.topicArn(topic).message("m"));
        assertThatThrownBy(() -> publish(iam.user("bob", allow("*", "*")))).hasMessageContaining("explicit deny");
    }

    @Test
    void aMalformedPolicyThatAnEarlierReleaseStoredDeniesAllButItsRepair() {
        String old = topic.replace(":t", ":old");
        node.submit(new ResourceCommands.PutResource(Resource.of("old", new TopicRow(old, Map.of("Policy", "{}")))));
        assertThatThrownBy(() -> sns.publish(r -> r.topicArn(old).message("m")))
                .hasMessageContaining("MalformedPolicy");
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("sns.topics/old", "Statement needs at least one value");
        sns.setTopicAttributes(r -> r.topicArn(old).attributeName("Policy").attributeValue(""));
        sns.publish(r -> r.topicArn(old).message("m"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'Effect':'deny','Principal':'*'                                                   | must be Allow or Deny
            'Effect':'Deny','Principal':{'AWS':'arn:aws:iam::123456789012:group/staff'}       | Invalid principal
            'Effect':'Deny','Principal':{'CanonicalUser':'79a59df9'}                          | Invalid principal
            'Effect':'Deny','Principal':'*','Condition':{'IpAddress':{'aws:SourceIp':'10.*'}} | not a valid value
            'Effect':'Deny','Principal':'*','Condition':{'Bool':{'aws:SecureTransport':'no'}} | not a valid value
            'Effect':'Allow','Principal':{'AWS':'222222222222'}                               | cannot share
            """)
    void aStatementThatWouldHaveNoEffectIsRejected(String members, String message) {
        assertThatThrownBy(() -> setPolicy("{'Action':'sns:Publish'," + members + '}'))
                .hasMessageContaining(message);
    }

    @Test
    void keysLogsAndEndpointsRejectADenyThatTheyWouldIgnore() {
        String everything = "{'Effect':'Allow','Principal':'*','Action':'*','Resource':'*'}";
        String denied = policy(everything, "{'Effect':'Deny','Principal':'*','Action':'*'}");
        assertThatThrownBy(() -> node.client(KmsClient.builder()).createKey(r -> r.policy(denied)))
                .hasMessageContaining("without a Resource");
        assertThatThrownBy(() -> node.client(CloudWatchLogsClient.builder())
                        .putResourcePolicy(r -> r.policyName("p").policyDocument(denied)))
                .hasMessageContaining("Statement 2 must name services");

        Ec2Client ec2 = node.client(Ec2Client.builder());
        String vpc = ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")).vpc().vpcId();
        String endpoint = ec2.createVpcEndpoint(r ->
                        r.vpcId(vpc).serviceName("com.amazonaws.us-east-1.s3").policyDocument(policy(everything)))
                .vpcEndpoint()
                .vpcEndpointId();
        for (String text : new String[] {denied, policy(everything.replace("'Action':'*'", "'Action':'s3:Get*'"))}) {
            assertThatThrownBy(() ->
                            ec2.modifyVpcEndpoint(r -> r.vpcEndpointId(endpoint).policyDocument(text)))
                    .hasMessageContaining("cannot enforce an endpoint policy");
        }
    }

    @ParameterizedTest
    @CsvSource({FOREIGN + ", true", TENANT + ", false"})
    void aDenyOfAForeignArnHoldsForThePlainNameAndThatOfATenantDoesNot(String account, boolean denied) {
        node.client(SsmClient.builder())
                .putParameter(r -> r.name("/app/key").type("String").value("v"));
        AwsCredentials user =
                iam.user("ann", allow("*", "*"), deny("ssm:*", "arn:aws:ssm:*:" + account + ":parameter/app/*"));
        SsmClient ssm = node.client(SsmClient.builder(), TestNode.REGION, user);
        if (denied) {
            assertThatThrownBy(() -> ssm.getParameter(r -> r.name("/app/key"))).hasMessageContaining("explicit deny");
        } else {
            assertThat(ssm.getParameter(r -> r.name("/app/key")).parameter().value())
                    .isEqualTo("v");
        }
    }

    @ParameterizedTest
    @CsvSource({"app-AbCdEf, app", "app-??????, app", "app, app", "app-config, app-config"})
    void aDenyOfAForeignSecretHoldsForTheSecretThatItResolvesTo(String named, String denied) {
        String arn = "arn:aws:secretsmanager:us-east-1:" + FOREIGN + ":secret:" + named;
        var secrets = node.client(
                SecretsManagerClient.builder(),
                TestNode.REGION,
                iam.user("ann", allow("*", "*"), deny("secretsmanager:Get*", arn)));
        secrets.createSecret(r -> r.name("app").secretString("v"));
        secrets.createSecret(r -> r.name("app-config").secretString("v"));
        assertThatThrownBy(() -> secrets.getSecretValue(r -> r.secretId(denied)))
                .hasMessageContaining("explicit deny");
        secrets.getSecretValue(r -> r.secretId(denied.equals("app") ? "app-config" : "app"));
    }

    @Test
    void aConditionOnAForeignArnHoldsForThePlainName() {
        String cluster = "arn:aws:ecs:us-east-1:" + FOREIGN + ":cluster/prod";
        AwsCredentials user = iam.user(
                "ann", allow("*", "*"), Iam.when(deny("ecs:ListTasks", "*"), "ArnEquals", "ecs:cluster", cluster));
        EcsClient ecs = node.client(EcsClient.builder(), TestNode.REGION, user);
        ecs.createCluster(r -> r.clusterName("prod"));
        ecs.createCluster(r -> r.clusterName("test"));
        assertThatThrownBy(() -> ecs.listTasks(r -> r.cluster("prod"))).hasMessageContaining("explicit deny");
        assertThat(ecs.listTasks(r -> r.cluster("test")).taskArns()).isEmpty();
    }

    @Test
    void theRightToAssumeForeignRolesReachesNoLocalOne() {
        String role = iam.role("admin", trust("AWS", TestNode.ACCOUNT));
        AwsCredentials user = iam.user("ann", allow("sts:AssumeRole", "arn:aws:iam::" + FOREIGN + ":role/*"));
        assertThatThrownBy(() -> node.client(StsClient.builder(), TestNode.REGION, user)
                        .assumeRole(r -> r.roleArn(role).roleSessionName("work")))
                .hasMessageContaining("not authorized");
    }
}
