package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A DB instance on a virtual machine, with an image that the setting engine-images names. */
@Tag("vm-database")
final class VmDatabaseIT {
    private static final String PSQL =
            "docker exec -i -e PGPASSWORD=password $(docker ps -qf label=gantry.settings) psql -XAtq -h 127.0.0.1 -U app postgres";

    @Test
    void acknowledgedCommitsOutliveAPowerCut() throws Exception {
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "vm");
        var built = GantryScript.packed(directory, directory.resolve("home")).run("images", "engines", "postgres");
        assertThat(built.code()).as(built.output()).isZero();
        assertThat(new ProcessBuilder("docker", "save", "-o", directory + "/postgres.tar", "gantry.invalid/postgres:17")
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
        try (var installation = new VmInstallation(directory, 1)) {
            installation.start();
            String image = installation.push("docker-archive:postgres.tar", "postgres");
            installation.setOnNode("engine-images", List.of("postgres:17=" + image));
            // Version 1 of the CLI ignores the variable for RDS in this region.
            String endpoint = "--endpoint-url=" + installation.lan.environment.get("AWS_ENDPOINT_URL");
            installation.aws((endpoint
                            + " rds create-db-instance --db-instance-identifier=kept --engine=postgres --db-instance-class=db.t3.micro --allocated-storage=2"
                            + " --storage-encrypted --no-publicly-accessible --backup-retention-period=0 --master-username=app --master-user-password=password")
                    .split(" "));
            Await.slowly(VirtualMachine.LIMIT.multipliedBy(2))
                    .value(
                            "the instance",
                            () -> installation
                                    .aws(endpoint, "rds", "describe-db-instances")
                                    .at("/DBInstances/0"),
                            each -> each.path("DBInstanceStatus").asString().equals("available"));
            VirtualMachine holder = installation.machines.getFirst();
            holder.run("{ echo 'CREATE TABLE t (n int);'; seq -f 'INSERT INTO t VALUES (%g);' 200; } | " + PSQL);
            holder.cutPower();
            holder.powerOn();
            holder.awaitBoot();
            var answer = Await.slowly(VirtualMachine.LIMIT)
                    .value(
                            "the recovery",
                            () -> holder.attempt("echo 'SELECT sum(n) FROM t' | " + PSQL),
                            result -> result.code() == 0);
            assertThat(answer.output().strip()).isEqualTo("20100");
        }
    }
}
