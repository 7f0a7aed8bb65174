package io.gantry.system;

import static io.gantry.system.Databases.PASSWORD;
import static io.gantry.system.Databases.SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;

/** A database, a cache, a queue and a function, whose images are in a registry that then throttles all requests. */
@Tag("functions")
final class RegistryOutageIT {
    private static final String SETTING = "GANTRY_ENGINE_IMAGES";
    private static final List<String> ENGINES = List.of("postgres:17", "valkey:9", "provided:al2023");

    @TempDir
    Path directory;

    @AutoClose
    private final TestRegistry registry = new TestRegistry();

    private Functions on;
    private Databases db;

    RegistryOutageIT() throws IOException {}

    @Test
    void allComeBackWhenAllWorkersRestart() throws Exception {
        on = new Functions("ap-southeast-4", "postgres", "valkey", "provided");
        db = on.tools;
        var images = new ArrayList<String>();
        for (String engine : ENGINES) {
            publish(engine, "first");
            images.add(engine + '=' + registry.host() + '/' + engine);
        }
        db.shared.restartNodesWith(SETTING, String.join(",", images));
        try {
            create();
            assertAllAnswer();
            assertThat(db.sql("shop", PASSWORD, "CREATE TABLE t (n int); INSERT INTO t VALUES (7)"))
                    .isEmpty();
            on.sqs.sendMessage(r -> r.queueUrl("jobs").messageBody("kept"));

            publish("postgres:17", "second");
            reboot();
            assertThat(build()).isEqualTo("second");

            registry.throttle(true);
            db.gantry("restart", "w1", "w2");
            assertAllAnswer();

            db.gantry("kill", "w1", "w2");
            db.sh(
                    "docker ps -a --format '{{.ID}} {{.Labels}}' | grep arn:aws:ecs:$AWS_REGION: | cut -d' ' -f1 | xargs docker rm -f");
            db.gantry("up");
            assertAllAnswer();
            assertThat(db.sql("shop", PASSWORD, "SELECT n FROM t")).isEqualTo("7");
            assertThat(on.take("jobs")).isEqualTo("kept");

            int asked = registry.requests.size();
            reboot();
            assertThat(registry.requests).hasSizeGreaterThan(asked);
            assertThat(build()).isEqualTo("second");
        } finally {
            delete();
        }
    }

    /** Copies the image that was built for an engine to the registry, with a label that tells its builds apart. */
    private void publish(String engine, String build) throws Exception {
        Path layer = directory.resolve("layer.tar");
        String settings = db.sh("""
container=$(docker create $1 true); docker export -o $2 $container; docker rm $container >/dev/null
docker inspect -f "{\\"Env\\": {{json .Config.Env}}, \\"Entrypoint\\": {{json .Config.Entrypoint}}, \\"Labels\\": {\\"build\\": \\"$3\\"}}" $1
""", "gantry.invalid/" + engine, layer.toString(), build);
        String[] name = engine.split(":", -1);
        registry.put(name[0], name[1], Files.readAllBytes(layer), settings);
    }

    private void create() throws Exception {
        db.create("shop", "postgres", r -> r.backupRetentionPeriod(0));
        db.sh(
                "aws elasticache create-replication-group --replication-group-id c --replication-group-description d --engine valkey --cache-node-type cache.t3.micro");
        on.queue("jobs");
        SdkBytes zip = Functions.zip("bootstrap", ManagedServicesIT.BOOTSTRAP.getBytes(StandardCharsets.UTF_8));
        on.lambda.createFunction(r -> r.functionName("upper")
                .role(on.role)
                .runtime("provided.al2023")
                .handler("bootstrap")
                .timeout(30)
                .code(code -> code.zipFile(zip)));
        db.await("shop", "available");
    }

    private void assertAllAnswer() {
        SLOW.value(
                "the database",
                () -> db.containers("shop").isEmpty() ? "" : db.sql("shop", PASSWORD, "SELECT 1"),
                "1"::equals);
        SLOW.value("the cache", () -> db.sh("""
host=$(aws elasticache describe-replication-groups --query ReplicationGroups[0].NodeGroups[0].PrimaryEndpoint.Address)
docker exec "$1" timeout 5 valkey-cli -h $host ping || true
""", String.join("", on.containers("valkey"))), "PONG"::equals);
        SLOW.ignoring(SdkException.class).value("the function", () -> on.invoke("upper", "up"), "\"UP\""::equals);
    }

    private void reboot() throws Exception {
        db.await("shop", "available");
        db.rds.rebootDBInstance(r -> r.dbInstanceIdentifier("shop"));
        db.await("shop", "available");
    }

    private String build() throws Exception {
        return db.sh(
                "docker inspect -f {{.Config.Labels.build}} $1",
                db.containers("shop").getFirst());
    }

    private void delete() throws Exception {
        try {
            on.deleteAll();
            on.deleteRole();
            db.sh("aws elasticache delete-replication-group --replication-group-id c");
            db.delete("shop");
            SLOW.value(
                    "the cache is gone", () -> db.sh("aws elasticache describe-replication-groups"), String::isEmpty);
            SLOW.value("the server of the queue is gone", db::queueServers, List::isEmpty);
        } finally {
            db.shared.restartNodesWith(SETTING, null);
            db.sh(
                    "docker images --format {{.Repository}}:{{.Tag}} | grep -F $1/ | xargs -r docker rmi -f || true",
                    registry.host());
        }
    }
}
