package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.services.cloudformation.core.ProviderRequests;
import io.gantry.control.services.cloudformation.core.StackState;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CustomResourcesTest {
    private static final String TEMPLATE = """
            Parameters: {Name: {Type: String}}
            Resources:
              Function:
                Type: AWS::Lambda::Function
                Properties: {FunctionName: notify, Code: {ZipFile: x}, Role: x}
              Thing:
                Type: Custom::Thing
                Properties: {ServiceToken: !GetAtt Function.Arn, ServiceTimeout: 600, Name: !Ref Name, Sizes: [1, true]}
            Outputs: {Answer: {Value: !Sub "${Thing}/${Thing.Answer}"}}
            """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final List<JsonNode> requests = new ArrayList<>();

    @Test
    void aWebhookCreatesReplacesAndDeletes() {
        listen(node, 200, request -> respond(node, request, success(request)));
        assertThat(stacks.deploy("s", TEMPLATE, "Name=a").succeeded().outputs()).containsEntry("Answer", "a/42");
        assertThat(requests.getFirst().path("ResourceType").asString()).isEqualTo("Custom::Thing");
        assertThat(requests.getFirst().at("/ResourceProperties/Sizes")).hasToString("[\"1\",\"true\"]");

        assertThat(stacks.deploy("s", TEMPLATE, "Name=b").succeeded().outputs()).containsEntry("Answer", "b/42");
        assertThat(requests.get(1).at("/OldResourceProperties/Name").asString()).isEqualTo("a");
        stacks.delete("s").succeeded();
        assertThat(summary()).containsExactly("Create ", "Update a", "Delete a", "Delete b");
    }

    @Test
    void dataWithNoEchoIsMaskedInEvents() {
        String response = "{'Status':'SUCCESS','PhysicalResourceId':'a','NoEcho':true,'Data':{'Answer':'hunter2'}}";
        listen(node, 200, request -> respond(node, request, response.replace('\'', '"')));
        String vpc = "  Vpc: {Type: 'AWS::EC2::VPC', Properties: {CidrBlock: !GetAtt Thing.Answer}}\n";

        var result = stacks.deploy("s", TEMPLATE.replace("Outputs:", vpc + "Outputs:"), "Name=a");

        assertThat(result.failures().toString()).contains("****").doesNotContain("hunter2");
    }

    @Test
    void aFailedCreationIsDeletedByTheIdOfItsResponse() {
        listen(
                node,
                200,
                request -> respond(
                        node,
                        request,
                        request.has("PhysicalResourceId")
                                ? success(request)
                                : "{\"Status\": \"FAILED\", \"Reason\": \"no room\", \"PhysicalResourceId\": \"half\"}"));
        var result = stacks.deploy("s", TEMPLATE, "Name=a");
        assertThat(result.status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(result.failures()).singleElement().asString().contains("no room");
        assertThat(summary()).containsExactly("Create ", "Delete half");
    }

    @Test
    void aBadOrMissingResponseFailsTheResource() {
        Map.of(
                        "{",
                        "not JSON",
                        "[]",
                        "must be SUCCESS or FAILED",
                        "{\"Status\": \"SUCCESS\"}",
                        "Invalid PhysicalResourceId",
                        " ".repeat(5000),
                        "too long")
                .forEach((response, reason) -> {
                    listen(node, 200, request -> respond(node, request, response));
                    assertThat(stacks.deploy("s" + response.length(), TEMPLATE, "Name=a")
                                    .failures()
                                    .getFirst())
                            .contains(reason);
                });
        listen(node, 200, _ -> {});
        assertThat(stacks.deploy("silent", TEMPLATE.replace("600", "5"), "Name=a")
                        .failures()
                        .getFirst())
                .contains("did not receive a response");
        listen(node, 500, _ -> {});
        assertThat(stacks.deploy("broken", TEMPLATE, "Name=a").failures().getFirst())
                .contains("failed 3 times", "status 500");
    }

    @Test
    void aNewLeaderWaitsForTheResponseToADeliveredRequest() throws IOException {
        listen(node, 202, _ -> {});
        stacks.begin("s", TEMPLATE, "Name=a");
        node.time.advance(Duration.ofSeconds(5));

        TestNode next = node.successor(Duration.ofSeconds(1));
        listen(next, 202, _ -> {});
        next.time.advance(Duration.ofSeconds(90));
        JsonNode request = requests.getFirst();
        assertThat(put(next, request.path("ResponseURL").asString() + "0", "{}"))
                .isEqualTo(403);
        assertThat(respond(next, request, success(request))).isEqualTo(200);
        new Stacks(next).await("s").succeeded();
        assertThat(requests).hasSize(1);
    }

    @Test
    void aNewLeaderRepeatsARequestWithoutOutcome() throws IOException {
        node.webhooks = (_, _, body, _) -> {
            requests.add(JsonMapper.shared().readTree(body));
            return new CompletableFuture<>();
        };
        stacks.begin("s", TEMPLATE, "Name=a");
        node.time.advance(Duration.ofSeconds(90));

        TestNode next = node.successor(Duration.ofSeconds(1));
        listen(next, 200, request -> respond(next, request, success(request)));
        new Stacks(next).await("s").succeeded();
        assertThat(requests).hasSize(2).containsOnly(requests.getFirst());
    }

    @Test
    void aFunctionWithAWebhookNeedsOnlyItsName() {
        listen(node, 200, request -> respond(node, request, success(request)));
        stacks.begin("s", TEMPLATE.replace(", Code: {ZipFile: x}, Role: x", ""), "Name=a");
        stacks.await("s").succeeded();
        assertThat(node.client(LambdaClient.builder()).listFunctions().functions())
                .isEmpty();
    }

    @Test
    void aCancelledCreationIsDeletedByTheIdOfItsLateResponse() {
        listen(
                node,
                202,
                request -> node.time.after(Duration.ofSeconds(5), () -> respond(node, request, success(request))));
        String id = stacks.begin("s", TEMPLATE, "Name=a");
        node.time.advance(Duration.ofSeconds(2));
        stacks.client.deleteStack(r -> r.stackName(id));
        assertThat(stacks.await(id).status()).isEqualTo("DELETE_COMPLETE");
        assertThat(summary()).containsExactly("Create ", "Delete a");
    }

    @Test
    void secretsReachNeitherTheWebhookNorTheState() {
        node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("key").secretString("hidden"));
        listen(node, 200, request -> respond(node, request, success(request).replace("42", "\"password\"")));
        var result = stacks.deploy("s", TEMPLATE.replace("[1, true]", "'{{resolve:secretsmanager:key}}'"), "Name=a");
        assertThat(result.succeeded().outputs()).containsEntry("Answer", "a/password");
        assertThat(requests.getFirst().at("/ResourceProperties/Sizes").asString())
                .isEqualTo("{{resolve:secretsmanager:key}}");
        var row = node.log.state().get(ProviderRequests.TABLE).values().toList().getFirst();
        assertThat(row.toString()).doesNotContain("password");
        assertThat(StackState.contents(node.log.state())).contains(row.response());
    }

    private void listen(TestNode at, int status, Consumer<JsonNode> provider) {
        at.webhooks = (_, _, body, _) -> {
            requests.add(JsonMapper.shared().readTree(body));
            provider.accept(requests.getLast());
            return CompletableFuture.completedFuture(new WebhookClient.Response(status, ""));
        };
    }

    private static String success(JsonNode request) {
        return "{\"Status\": \"SUCCESS\", \"PhysicalResourceId\": %s, \"Data\": {\"Answer\": 42}}"
                .formatted(request.at("/ResourceProperties/Name"));
    }

    private static int respond(TestNode at, JsonNode request, String response) {
        return put(at, request.path("ResponseURL").asString(), response);
    }

    private static int put(TestNode at, String url, String body) {
        // The HTTP server keeps unsigned requests to the operator's paths from other endpoints.
        assertThat(OperatorApi.serves(URI.create(url).getPath())).isFalse();
        return at.transfer(new HttpRequest(
                        "PUT", URI.create(url).getPath(), null, _ -> null, body.getBytes(StandardCharsets.UTF_8)))
                .status();
    }

    private List<String> summary() {
        return requests.stream()
                .map(each -> each.path("RequestType").asString()
                        + ' '
                        + each.path("PhysicalResourceId").asString(""))
                .toList();
    }
}
