package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls that an SDK retries under the same invocation id after it got no response. */
class RepeatedCallsTest {
    private static final String FAMILY = """
            {"family": "%s", "containerDefinitions":
              [{"name": "main", "image": "busybox:local", "memory": 64}]}
            """;

    private final ApiFixture fixture = new ApiFixture().withCluster("demo");

    private HttpReply send(String operation, String id, int attempt, String json) {
        return fixture.send(
                operation,
                json.getBytes(StandardCharsets.UTF_8),
                Map.of("amz-sdk-invocation-id", id, "amz-sdk-request", "attempt=" + attempt + "; max=3"));
    }

    /** Two attempts of one call, of which the client never saw the first one's answer. */
    private String twice(String operation, String json) {
        HttpReply first = send(operation, "8f2c-" + operation, 1, json);
        HttpReply again = send(operation, "8f2c-" + operation, 2, json);
        assertThat(first.status()).as(text(first)).isEqualTo(200);
        assertThat(again.status()).as(text(again)).isEqualTo(200);
        return text(again);
    }

    private static String text(HttpReply reply) {
        return new String(reply.body(), StandardCharsets.UTF_8);
    }

    private int revisions(String family) {
        return fixture.log.ecs().revisionsOf(family).size();
    }

    @Test
    void aDefinitionIsRegisteredOnce() {
        assertThat(twice("RegisterTaskDefinition", FAMILY.formatted("web"))).contains("web:1");
        assertThat(revisions("web")).isEqualTo(1);
    }

    @Test
    void tasksAreRunOnceAlsoWhereThereIsRoomForNoMore() {
        fixture.worker("demo");
        fixture.ecs.registerTaskDefinition(r -> r.family("big")
                .containerDefinitions(ApiFixture.container("main").memory(900).build()));
        String answer = twice("RunTask", "{\"cluster\": \"demo\", \"taskDefinition\": \"big\"}");
        assertThat(fixture.log.ecs().tasks().size()).isEqualTo(1);
        String task =
                fixture.log.ecs().tasks().values().toList().getFirst().id().toString();
        assertThat(answer).contains(task).contains("\"failures\":[]");
    }

    @Test
    void aServiceIsCreatedOnceAndDeletedOnce() {
        fixture.definition("web");
        String service = "{\"cluster\": \"demo\", \"%s\": \"web\"%s}";
        assertThat(twice(
                        "CreateService",
                        service.formatted("serviceName", ", \"taskDefinition\": \"web\", \"desiredCount\": 0")))
                .contains("\"status\":\"ACTIVE\"");
        twice("DeleteService", service.formatted("service", ""));
    }

    @Test
    void anUpdateDeploysOnce() {
        fixture.definition("web");
        fixture.ecs.createService(
                r -> r.cluster("demo").serviceName("web").taskDefinition("web").desiredCount(1));
        String update = "{\"cluster\": \"demo\", \"service\": \"web\", \"forceNewDeployment\": true}";
        send("UpdateService", "one", 1, update);
        long first = primary();
        send("UpdateService", "one", 2, update);
        assertThat(primary()).isEqualTo(first);
        send("UpdateService", "two", 1, update);
        assertThat(primary()).isNotEqualTo(first);
    }

    private long primary() {
        return fixture.log
                .ecs()
                .services()
                .values()
                .toList()
                .getFirst()
                .primary()
                .number();
    }

    @Test
    void aRetriedDeletionOfADaemonSucceeds() {
        fixture.ecs.createCluster(r -> r.capacityProviders("FARGATE"));
        twice("RegisterDaemonTaskDefinition", FAMILY.formatted("agent"));
        String arn = fixture.ecs
                .createDaemon(r ->
                        r.daemonName("agent").daemonTaskDefinitionArn("agent").capacityProviderArns("FARGATE"))
                .daemonArn();

        assertThat(twice("DeleteDaemon", "{\"daemonArn\": \"%s\"}".formatted(arn)))
                .contains(arn);
        assertThat(fixture.log.ecs().managed().daemons().size()).isZero();
    }

    @Test
    void aMachineIsRegisteredOnce() {
        twice("RegisterContainerInstance", """
                {"cluster": "demo", "totalResources": [
                  {"name": "CPU", "type": "INTEGER", "integerValue": 1024},
                  {"name": "MEMORY", "type": "INTEGER", "integerValue": 1024}]}
                """);
        assertThat(fixture.log.ecs().workers().size()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"CreateCluster, clusterName", "DeleteCluster, cluster"})
    void whatIsDoneAlreadyIsAnsweredAgain(String operation, String member) {
        twice(operation, "{\"%s\": \"demo\"}".formatted(member));
    }

    @Test
    void theSameIdWithOtherParametersIsACallOfItsOwn() {
        send("RegisterTaskDefinition", "one", 1, FAMILY.formatted("a"));
        HttpReply other = send("RegisterTaskDefinition", "one", 2, FAMILY.formatted("b"));
        assertThat(text(other)).contains("b:1");
        assertThat(revisions("a") + revisions("b")).isEqualTo(2);
    }

    /** As of a client that has no such ids, or sends nonsense. */
    @ParameterizedTest
    @ValueSource(strings = {"", " ", "a b", "ä", LONG})
    void withoutAnIdThatTellsCallsApartEachRequestCounts(String id) {
        send("RegisterTaskDefinition", id, 1, FAMILY.formatted("web"));
        send("RegisterTaskDefinition", id, 1, FAMILY.formatted("web"));
        assertThat(revisions("web")).isEqualTo(2);
    }

    private static final String LONG = "0123456789012345678901234567890123456789012345678901234567890123"
            + "0123456789012345678901234567890123456789012345678901234567890123x";

    @Test
    void readsAreStaleOnlyIfTheClientSaysSo() {
        fixture.log.setAvailable(false);
        byte[] nothing = "{}".getBytes(StandardCharsets.UTF_8);
        Map<String, String> stale = Map.of("x-gantry-consistency", "stale");
        assertThat(fixture.send("ListClusters", nothing).status()).isEqualTo(503);
        HttpReply read = fixture.send("ListClusters", nothing, stale);
        assertThat(read.status()).isEqualTo(200);
        assertThat(text(read)).contains("cluster/demo");
        byte[] cluster = "{\"clusterName\": \"x\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(fixture.send("CreateCluster", cluster, stale).status()).isEqualTo(503);
    }
}
