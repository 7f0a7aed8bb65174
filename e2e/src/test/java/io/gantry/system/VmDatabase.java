package io.gantry.system;

import io.gantry.common.time.Await;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A DB instance of a {@link VmInstallation}, with an image that the setting engine-images names. */
final class VmDatabase implements AutoCloseable {
    private static final String CONTAINER = "docker ps -qf label=gantry.settings";

    /** Runs the statements of its input, on the machine that has the instance. */
    static final String PSQL =
            "docker exec -i -e PGPASSWORD=password $(" + CONTAINER + ") psql -XAtq -h 127.0.0.1 -U app postgres";

    private final VmInstallation installation;

    /** Builds the image, restarts the node with it, and creates the instance. */
    VmDatabase(VmInstallation installation) throws Exception {
        this.installation = installation;
        installation.provideEngines(List.of("postgres:17"));
        rds(
                "create-db-instance --db-instance-identifier=kept --engine=postgres --db-instance-class=db.t3.micro --allocated-storage=2"
                        + " --storage-encrypted --no-publicly-accessible --backup-retention-period=0 --master-username=app --master-user-password=password");
    }

    /** Waits until the instance is available, and returns its machine. */
    VirtualMachine awaitHolder() {
        Await.slowly(VirtualMachine.LIMIT.multipliedBy(2))
                .value(
                        "the instance",
                        () -> instances().path(0),
                        each -> each.path("DBInstanceStatus").asString().equals("available"));
        return installation.machines.stream()
                .filter(machine -> !machine.run(CONTAINER).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private JsonNode instances() {
        return rds("describe-db-instances").path("DBInstances");
    }

    /** Version 1 of the CLI ignores the endpoint's variable for RDS in this region. */
    private JsonNode rds(String arguments) {
        String endpoint = installation.lan.environment.get("AWS_ENDPOINT_URL");
        return installation.aws(("--endpoint-url=" + endpoint + " rds " + arguments).split(" "));
    }

    /** Deletes the instance. */
    @Override
    public void close() {
        rds("delete-db-instance --db-instance-identifier=kept --skip-final-snapshot");
        Await.slowly(VirtualMachine.LIMIT).value("the instance's deletion", this::instances, JsonNode::isEmpty);
    }
}
