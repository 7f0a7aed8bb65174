package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.cloudformation.Stacks;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.node.JsonNodeFactory;

class SecretTypesTest {
    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());
    private final SsmClient ssm = node.client(SsmClient.builder());

    private String value(String arn) {
        return secrets.getSecretValue(r -> r.secretId(arn)).secretString();
    }

    @Test
    void aGeneratedSecretChangesOnlyWithItsRules() {
        String template = """
                Resources:
                  Secret:
                    Type: AWS::SecretsManager::Secret
                    Properties:
                      GenerateSecretString: {SecretStringTemplate: '{"user":"app"}', GenerateStringKey: password, PasswordLength: %d, ExcludePunctuation: true}
                      %s
                  Policy:
                    Type: AWS::SecretsManager::ResourcePolicy
                    Properties:
                      SecretId: !Ref Secret
                      ResourcePolicy: {Statement: [{Effect: Deny, Principal: "*", Action: secretsmanager:DeleteSecret, Resource: "*"}]}
                """;
        String arn = stacks.deploy("s", template.formatted(20, "Description: first"))
                .succeeded()
                .ids()
                .get("Secret");
        String first = value(arn);
        assertThat(first).matches("\\{\"user\":\"app\",\"password\":\"[A-Za-z0-9]{20}\"}");
        assertThat(secrets.getResourcePolicy(r -> r.secretId(arn)).resourcePolicy())
                .contains("DeleteSecret");

        stacks.deploy("s", template.formatted(20, "Tags: [{Key: team, Value: a}]"))
                .succeeded();
        assertThat(value(arn)).isEqualTo(first);
        assertThat(secrets.describeSecret(r -> r.secretId(arn)).description()).isNull();
        assertThat(secrets.describeSecret(r -> r.secretId(arn)).tags()).hasSize(1);
        stacks.deploy("s", template.formatted(30, "")).succeeded();
        assertThat(value(arn)).hasSize(first.length() + 10);

        stacks.deploy("s", template.formatted(30, "Name: db")).succeeded();
        assertThat(secrets.listSecrets(r -> r.includePlannedDeletion(true)).secretList())
                .extracting(each -> each.name())
                .containsExactly("db");
        stacks.delete("s").succeeded();
        assertThat(secrets.listSecrets(r -> r.includePlannedDeletion(true)).secretList())
                .isEmpty();
    }

    @Test
    void repeatedStepsStoreOneGeneratedValue() {
        var handler = ResourceTypes.find("AWS::SecretsManager::Secret");
        Properties first = Properties.EMPTY.with("Name", "db").with("GenerateSecretString", Map.of());
        String arn = repeat(handler::create, new ResourceContext.Change("create", handler.type(), first, null), "");
        Properties longer = first.with("GenerateSecretString", Map.of("PasswordLength", 40));
        repeat(handler::configure, new ResourceContext.Change("update", handler.type(), longer, first), arn);
        assertThat(value(arn)).hasSize(40);
        assertThat(secrets.listSecretVersionIds(r -> r.secretId(arn).includeDeprecated(true))
                        .versions())
                .hasSize(2);
    }

    /** Runs a step twice, as after a failover, and expects the second run to change nothing. */
    private String repeat(Consumer<ResourceContext> step, ResourceContext.Change change, String id) {
        var region = new AccountRegion(TestNode.REGION, TestNode.ACCOUNT);
        var stack = new ResourceContext.Stack("id", "s", region, "Secret", Map.of(), Map.of());
        var results = new HashSet<List<String>>();
        for (int run = 0; run < 2; run++) {
            var context = new ResourceContext(
                    (request, token) -> node.dispatcher.call(
                            new ServiceRoles("cloudformation.amazonaws.com").ofAccount(region),
                            request,
                            Map.of("amz-sdk-invocation-id", token)),
                    null,
                    stack,
                    change,
                    id,
                    JsonNodeFactory.instance.objectNode());
            step.accept(context);
            results.add(List.of(context.id(), value(context.id())));
        }
        assertThat(results).hasSize(1);
        return results.iterator().next().getFirst();
    }

    @Test
    void aParameterIsOverwrittenAndReplaced() {
        String template = """
                Resources:
                  P: {Type: AWS::SSM::Parameter, Properties: {Type: String, %s}}
                Outputs:
                  Value: {Value: !GetAtt P.Value}
                  Arn: {Value: !GetAtt P.Arn}
                """;
        var first = stacks.deploy(
                        "aws-app",
                        template.formatted("Value: 1, Description: one, AllowedPattern: '^[0-9]$', Tags: {team: a}"))
                .succeeded();
        String name = first.ids().get("P");
        assertThat(first.outputs())
                .containsEntry("Value", "1")
                .containsEntry(
                        "Arn", ssm.getParameter(r -> r.name(name)).parameter().arn());
        assertThat(stacks.deploy("aws-app", template.formatted("Value: two"))
                        .succeeded()
                        .outputs())
                .containsEntry("Value", "two");
        assertThat(ssm.getParameter(r -> r.name(name)).parameter().value()).isEqualTo("two");
        assertThat(ssm.describeParameters().parameters().getFirst().description())
                .isNullOrEmpty();
        assertThat(ssm.listTagsForResource(r -> r.resourceType("Parameter").resourceId(name))
                        .tagList())
                .isEmpty();
        stacks.deploy("aws-app", template.formatted("Value: two, Name: /app/key"))
                .succeeded();
        assertThat(ssm.describeParameters().parameters())
                .extracting(each -> each.name())
                .containsExactly("/app/key");
        stacks.delete("aws-app").succeeded();
        assertThat(ssm.describeParameters().parameters()).isEmpty();
    }
}
