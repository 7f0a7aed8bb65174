package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import io.gantry.common.time.Await;
import java.util.List;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.Subnet;

/**
 * A PostgreSQL database, and a task on each worker that inserts rows, each over a new connection and without retries.
 */
final class SqlLoad {
    private static final String IMAGE = "gantry-test/psql";
    private static final String CLIENT = """
            table=visits_$RANDOM$RANDOM
            until psql -Xqc "create table $table ()" >/dev/null 2>&1; do sleep 1; done
            while sleep 0.5; do
                psql -XAtqc "insert into $table default values; select count(*) from $table" 2>&1 || date
            done""";

    private final UpgradeInstallation site;
    private final RdsClient rds;
    private List<Task> clients;

    SqlLoad(UpgradeInstallation site) {
        this.site = site;
        rds = site.client(RdsClient.builder(), "n1");
        rds.createDBInstance(r -> r.dbInstanceIdentifier("shop")
                .engine("postgres")
                .dbInstanceClass("db.t3.micro")
                .allocatedStorage(2)
                .publiclyAccessible(false)
                .dbName("shop")
                .masterUsername("app")
                .masterUserPassword(Databases.PASSWORD));
    }

    /** Returns when both clients have written. */
    void start() throws Exception {
        DBInstance database = Databases.SLOW.value(
                "the database",
                () -> rds.describeDBInstances().dbInstances().getFirst(),
                each -> each.dbInstanceStatus().equals("available"));
        try (DockerClient engine = TestImage.engine()) {
            engine.tagImageCmd("gantry.invalid/postgres:17", IMAGE, "1").exec();
        }
        var container = ContainerDefinition.builder()
                .name("writer")
                .image(IMAGE + ":1")
                .memory(128)
                .command(
                        "env",
                        "PGHOST=" + database.endpoint().address(),
                        "PGUSER=app",
                        "PGDATABASE=shop",
                        "PGCONNECT_TIMEOUT=20",
                        "PGPASSWORD=" + Databases.PASSWORD,
                        "bash",
                        "-c",
                        CLIENT)
                .build();
        List<String> subnets = database.dbSubnetGroup().subnets().stream()
                .map(Subnet::subnetIdentifier)
                .toList();
        EcsClient ecs = site.ecs("n1");
        ecs.registerTaskDefinition(r -> r.family("writer").networkMode("awsvpc").containerDefinitions(container));
        clients = ecs.startTask(r -> r.taskDefinition("writer")
                        .containerInstances(ecs.listContainerInstances().containerInstanceArns())
                        .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnets))))
                .tasks();
        assertThat(clients).hasSize(2);
        for (Task client : clients) {
            Await.PROCESSES
                    .everyMillis(1_000)
                    .until(
                            "the first row",
                            () -> site.attempt("logs", client.taskArn())
                                    .output()
                                    .startsWith("1\n"));
        }
    }

    /** Each client must still write, and must have counted all its rows after each insert. */
    void verify() throws Exception {
        for (Task client : clients) {
            int before = output(client).size();
            List<String> lines = Await.PROCESSES.value("another row", () -> output(client), all -> all.size() > before);
            List<String> errors =
                    lines.stream().filter(line -> !line.matches("[0-9]+")).toList();
            System.out.printf(
                    "%d SQL transactions of a client, %d lines of errors%n",
                    lines.size() - errors.size(), errors.size());
            assertThat(errors).isEmpty();
            assertThat(lines)
                    .isEqualTo(IntStream.rangeClosed(1, lines.size())
                            .mapToObj(Integer::toString)
                            .toList());
        }
    }

    private List<String> output(Task client) throws Exception {
        return site.current("logs", client.taskArn()).lines().toList();
    }
}
