package io.gantry.control.services.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.gantry.control.TestEngines;
import io.gantry.control.TestNode;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.engines.client.EngineSettings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

final class DynamoDbTest {
    private volatile String answer = "{\"TableDescription\":{}}";
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer engine = TestEngines.serve(request -> {
        requests.add(request);
        return answer;
    });

    @AfterEach
    void stopEngine() {
        engine.stop(0);
    }

    @Test
    void aTransactionIsRenamedAndKeepsItsReasons() {
        DynamoDbClient tables = new TestNode(
                        State.EMPTY,
                        MachineProvider.NONE,
                        new EngineSettings(Map.of(), 1024, null, TestEngines.endpoint(engine.getAddress()), 20, null))
                .client(DynamoDbClient.builder());
        tables.createTable(r -> r.tableName("orders"));
        answer =
                "{\"__type\":\"com.amazonaws.dynamodb.v20120810#TransactionCanceledException\",\"CancellationReasons\":[{\"Code\":\"ConditionalCheckFailed\"}]}";
        var put = TransactWriteItem.builder()
                .put(p -> p.tableName("orders").item(Map.of("TableName", AttributeValue.fromS("orders"))))
                .build();
        assertThatThrownBy(() ->
                        tables.transactWriteItems(r -> r.transactItems(put).clientRequestToken("shared")))
                .isInstanceOfSatisfying(
                        TransactionCanceledException.class,
                        error -> assertThat(
                                        error.cancellationReasons().getFirst().code())
                                .isEqualTo("ConditionalCheckFailed"));
        assertThat(requests.getLast())
                .contains("\"TableName\":\"123456789012.us-east-1.orders.", "\"TableName\":{\"S\":\"orders\"}")
                .doesNotContain("shared");
    }

    @Test
    void withoutAnEngineCreateTableSaysWhatToSetUp() {
        assertThatThrownBy(
                        () -> new TestNode().client(DynamoDbClient.builder()).createTable(r -> r.tableName("orders")))
                .hasMessageContaining("dynamodb-engine");
    }

    @Test
    void aConditionOnItemsCountsAgainstTheCaller() {
        String all = "{'Effect':'Allow','Action':'*','Resource':'*'}";
        String onItems =
                "{'Effect':'%s','Action':'*','Resource':'*','Condition':{'%s:StringEquals':{'dynamodb:LeadingKeys':'me'}}}";
        assertThat(Stream.of(
                                all,
                                onItems.formatted("Allow", "ForAllValues"),
                                all + ',' + onItems.formatted("Deny", "ForAnyValue"))
                        .map(statements -> PolicyDocument.parse(
                                "p",
                                ("{'Statement':[" + statements + "]}").replace('\'', '"'),
                                PolicyDocument.Kind.IDENTITY))
                        .map(policy -> PolicyEvaluator.evaluate(
                                        PolicySet.of(List.of(policy), null), Permission.of("dynamodb:GetItem", "*"))
                                .allowed()))
                .containsExactly(true, false, false);
    }
}
