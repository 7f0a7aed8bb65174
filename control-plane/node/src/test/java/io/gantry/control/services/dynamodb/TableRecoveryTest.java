package io.gantry.control.services.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.gantry.control.TestEngines;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.engines.client.EngineSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A control plane that goes back to an earlier state, while a model of its engine does not. */
final class TableRecoveryTest {
    /** When each table was created. */
    private final NavigableMap<String, Long> tables = new ConcurrentSkipListMap<>();

    private final HttpServer engine =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                try (exchange) {
                    String answer = answer(
                                    exchange.getRequestHeaders()
                                            .getFirst("X-Amz-Target")
                                            .replaceFirst(".*\\.", ""),
                                    JsonMapper.shared().readTree(exchange.getRequestBody()))
                            .replace('\'', '"');
                    exchange.getResponseHeaders().add("Connection", "close");
                    exchange.sendResponseHeaders(answer.contains("__type") ? 400 : 200, 0);
                    exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
                }
            });

    private TestNode node = new TestNode(
            State.EMPTY,
            MachineProvider.NONE,
            new EngineSettings(Map.of(), 1024, null, TestEngines.endpoint(engine.getAddress()), 20, null));

    TableRecoveryTest() throws IOException {
        engine.start();
    }

    @AfterEach
    void stopEngine() {
        engine.stop(0);
    }

    /** A list has pages of one table, and an item count is the time of creation. */
    private String answer(String operation, JsonNode request) {
        String name = request.path("TableName").asString("");
        if (operation.equals("ListTables")) {
            String next =
                    tables.higherKey(request.path("ExclusiveStartTableName").asString(""));
            return next == null
                    ? "{'TableNames':[]}"
                    : "{'TableNames':['%s'],'LastEvaluatedTableName':'%s'}".formatted(next, next);
        }
        if (operation.equals("CreateTable")) {
            tables.put(name, node.time.nowMillis());
        }
        Long created = operation.equals("DeleteTable") ? tables.remove(name) : tables.get(name);
        return created == null
                ? "{'__type':'ResourceNotFoundException'}"
                : "{'%s':{'TableStatus':'ACTIVE','CreationDateTime':%d,'ItemCount':%d}}"
                        .formatted(
                                operation.equals("DescribeTable") ? "Table" : "TableDescription",
                                created / 1000,
                                created);
    }

    private DynamoDbClient client() {
        return node.client(DynamoDbClient.builder());
    }

    private long create(String name) {
        node.time.advance(Duration.ofSeconds(1));
        return client().createTable(r -> r.tableName(name)).tableDescription().itemCount();
    }

    private long describe(String name) {
        return client().describeTable(r -> r.tableName(name)).table().itemCount();
    }

    @Test
    void theTablesOfTheEngineWin() {
        String longName = "x".repeat(150);
        long kept = create("kept");
        List.of("deleted", "replaced.v1", longName).forEach(this::create);
        State backup = node.log.state();
        List.of("deleted", "replaced.v1", longName).forEach(name -> client().deleteTable(r -> r.tableName(name)));
        long replaced = create("replaced.v1");
        long replacedLong = create(longName);
        long added = create("added");
        tables.put(
                "123456789012.us-east-1.foreign.id",
                node.time.nowMillis() - Duration.ofDays(1).toMillis());
        tables.put("210987654321.us-east-1.other.id", node.time.nowMillis());
        Map<String, Long> before = Map.copyOf(tables);

        node = node.successor(backup.asRestored(), node.context.storage(), MachineProvider.NONE, Duration.ofMinutes(1));
        node.submit(new Command.Tick());
        node.time.advance(Duration.ofSeconds(10));

        assertThat(tables).isEqualTo(before);
        assertThat(client().listTables().tableNames())
                .containsExactly("added", "deleted", "kept", "replaced.v1", longName);
        assertThat(Stream.of("kept", "replaced.v1", longName, "added").map(this::describe))
                .containsExactly(kept, replaced, replacedLong, added);
        assertThat(create("deleted")).isEqualTo(describe("deleted"));
        assertThatThrownBy(() -> create("added")).isInstanceOf(ResourceInUseException.class);
    }
}
