package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBInstance;
import tools.jackson.databind.json.JsonMapper;

/** The databases and caches of one region of the shared installation, and clients for them. */
final class Databases {
    static final Await SLOW = Await.seconds(300).everyMillis(1_000);
    static final String PASSWORD = "it's$a\\pass`1";

    /** "docker unpause" hangs if the pause met a command that was starting. Some processes end meanwhile. */
    static final String PAUSE = "kill -STOP $(docker top $1 -o pid | tail -n +2) || true";

    static final String RESUME = PAUSE.replace("STOP", "CONT");

    /** Runs the command that follows it in the network of the container $1. */
    static final String IN_NETWORK = "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $1) ";

    /** Version 1 of the CLI ignores the variable for RDS and SQS in some regions. */
    private static final String PRELUDE =
            "aws() { command aws --endpoint-url \"$AWS_ENDPOINT_URL\" \"$@\"; }; export AWS_DEFAULT_OUTPUT=text; ";

    private static final Set<String> BUILT = ConcurrentHashMap.newKeySet();

    final SharedInstallation shared = SharedInstallation.get();
    final RdsClient rds;
    final EcsClient ecs;
    final String region;

    Databases(String region, String... engines) throws Exception {
        this.region = region;
        rds = shared.client(RdsClient.builder(), 1, region);
        ecs = shared.client(EcsClient.builder(), 1, region);
        buildImages(shared.gantry, engines);
    }

    /** Builds the engines' images as a user without a registry does. */
    static void buildImages(GantryScript gantry, String... engines) throws Exception {
        for (String engine : engines) {
            if (!BUILT.contains(engine)) {
                var result = gantry.run("images", "engines", engine);
                assertThat(result.code()).as(result.output()).isZero();
                BUILT.add(engine);
            }
        }
    }

    String gantry(String... arguments) throws Exception {
        var result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    /** Runs a script, whose arguments are $1 and so on. */
    String sh(String script, String... arguments) throws Exception {
        return shared.run(
                        region,
                        shared.gantry.directory(),
                        Stream.concat(Stream.of("bash", "-ec", PRELUDE + script, "sh"), Stream.of(arguments))
                                .toArray(String[]::new))
                .strip();
    }

    void create(String name, String engine, Consumer<CreateDbInstanceRequest.Builder> more) {
        rds.createDBInstance(r -> more.accept(r.dbInstanceIdentifier(name)
                .engine(engine)
                .dbInstanceClass("db.t3.micro")
                .allocatedStorage(2)
                .publiclyAccessible(false)
                .dbName("shop")
                .masterUsername("app")
                .masterUserPassword(PASSWORD)));
    }

    DBInstance describe(String name) {
        return rds.describeDBInstances(r -> r.dbInstanceIdentifier(name))
                .dbInstances()
                .getFirst();
    }

    DBInstance await(String name, String status) {
        return SLOW.ignoring(SdkException.class)
                .value(
                        name + " is " + status,
                        () -> describe(name),
                        each -> each.dbInstanceStatus().equals(status)
                                && (!status.equals("available")
                                        || each.statusInfos().isEmpty()));
    }

    void delete(String name) {
        rds.deleteDBInstance(r -> r.dbInstanceIdentifier(name).skipFinalSnapshot(true));
        awaitGone(name);
    }

    void awaitGone(String name) {
        SLOW.value(
                name + " is gone",
                () -> rds.describeDBInstances().dbInstances(),
                all -> all.stream()
                        .noneMatch(each -> each.dbInstanceIdentifier().equals(name)));
    }

    /** The running containers of an instance, with a small standby last. */
    List<String> containers(String name) throws Exception {
        return sh(
                        "docker ps --format '{{.Label \"gantry.small\"}} {{.ID}}' -f label=gantry.settings"
                                + " -f label=com.amazonaws.ecs.task-definition-family=gantry.${1,,} | LC_ALL=C sort | cut -d' ' -f2",
                        describe(name).dbiResourceId())
                .lines()
                .toList();
    }

    /** The running containers that hold this region's queues. */
    List<String> queueServers() throws Exception {
        return sh("""
docker ps --format '{{.ID}} {{.Label "com.amazonaws.ecs.task-definition-family"}} {{.Label "com.amazonaws.ecs.task-arn"}}' \\
  -f label=com.amazonaws.ecs.container-name=postgres | grep " gantry\\.sqs-.*:$AWS_REGION:" | cut -d' ' -f1
""").lines().toList();
    }

    /** Runs a script with psql in a task on each of the two workers, and returns the containers. */
    List<String> startClients(DBInstance instance, String script) throws Exception {
        sh("docker tag gantry.invalid/postgres:17 gantry-test/psql:1");
        var container = ContainerDefinition.builder()
                .name("writer")
                .image("gantry-test/psql:1")
                .memory(128)
                .command(
                        "env",
                        "PGHOST=" + instance.endpoint().address(),
                        "PGUSER=app",
                        "PGDATABASE=shop",
                        "PGCONNECT_TIMEOUT=2",
                        "PGPASSWORD=" + PASSWORD,
                        "bash",
                        "-c",
                        script)
                .build();
        ecs.registerTaskDefinition(r -> r.family("writer").networkMode("awsvpc").containerDefinitions(container));
        ecs.startTask(r -> r.taskDefinition("writer")
                .containerInstances(ecs.listContainerInstances().containerInstanceArns())
                .networkConfiguration(n ->
                        n.awsvpcConfiguration(v -> v.subnets(instance.dbSubnetGroup().subnets().stream()
                                .map(each -> each.subnetIdentifier())
                                .toList()))));
        return SLOW.value(
                "the writers",
                () -> sh("docker ps -qf label=com.amazonaws.ecs.container-name=writer")
                        .lines()
                        .toList(),
                all -> all.size() == 2);
    }

    /** The container of an instance that is no standby. */
    String primary(String name) throws Exception {
        return primary(containers(name));
    }

    String primary(List<String> members) throws Exception {
        return sh(
                "for each; do docker exec $each test -f /data/db/standby.signal || echo $each; done",
                members.toArray(String[]::new));
    }

    /** The name of the worker whose volume a container has. */
    String worker(String container) throws Exception {
        return sh("docker inspect $1 | grep -om1 '/w[0-9]*/volumes/' | cut -d/ -f2", container);
    }

    /** The output of the engine's own client, also if it fails. It calls the instance by its address. */
    String sql(String name, String password, String statements) throws Exception {
        DBInstance instance = describe(name);
        String client = instance.engine().equals("postgres")
                ? "psql -XAtq -h $4 -p $5 -U $6 $7 -c"
                : instance.engine() + " -BN -h $4 -P $5 -u $6 $7 -e";
        return sh(
                "docker exec -e \"PGPASSWORD=$2\" -e \"MYSQL_PWD=$2\" $1 timeout 60 " + client + " \"$3\" || true",
                containers(name).getFirst(),
                password,
                statements,
                instance.endpoint().address(),
                instance.endpoint().port().toString(),
                instance.masterUsername(),
                instance.dbName());
    }

    String managedPassword(String name) throws Exception {
        return JsonMapper.shared()
                .readTree(sh(
                        "aws secretsmanager get-secret-value --secret-id $1 --query SecretString",
                        describe(name).masterUserSecret().secretArn()))
                .path("password")
                .asString();
    }
}
