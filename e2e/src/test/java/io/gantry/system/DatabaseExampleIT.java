package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.DBSnapshot;

/** The example with a database, a cache and a bucket, in Terraform and in the CDK. */
@Tag("databases")
@ExtendWith(StrictIam.class)
final class DatabaseExampleIT {
    private static Databases db;
    private String url;

    @BeforeAll
    static void buildImages() throws Exception {
        db = new Databases("eu-north-1", "postgres", "valkey");
        db.sh(
                "\"$1\"",
                Path.of("../examples/notes/build-image.sh").toAbsolutePath().toString());
    }

    @Test
    void rowsSurviveAKillADrainAnOutageAndTheLossOfAllWorkers(@TempDir Path directory) throws Exception {
        db.sh(
                "cp -R \"$1\" \"$2\"",
                Path.of("../examples/terraform/modules").toAbsolutePath().toString(),
                directory.toString());
        var terraform = new Terraform(
                "../../../../examples/terraform/database",
                6,
                db.region,
                Files.createDirectory(directory.resolve("database")));
        terraform.resolveS3Control();
        terraform.apply();
        url = terraform.output("url");
        use();

        db.sh("docker kill $1", db.containers("notes").getFirst());
        awaitNotes("first");
        assertThat(curl("/notes", "-d", "second")).isEqualTo("saved");
        String worker = db.worker(db.containers("notes").getFirst());
        db.gantry("drain", worker);
        Databases.SLOW.until("the move", () -> {
            List<String> running = db.containers("notes");
            return !running.isEmpty() && !db.worker(running.getFirst()).equals(worker);
        });
        awaitNotes("first\nsecond");
        Databases.SLOW.value(
                "the session", () -> curl("/visits", "-b", "session=a"), visits -> visits.matches("[3-9]"));

        String container = db.containers("notes").getFirst();
        for (String node : List.of("n1", "n2", "n3")) {
            db.gantry("kill", node);
        }
        db.sh("docker exec $1 sh -c 'kill -KILL $(head -n 1 /data/db/postmaster.pid)'", container);
        awaitNotes("first\nsecond");
        db.gantry("up");

        restoreOnNewWorkers();
        terraform.destroy();
        assertThat(db.sh("aws ec2 describe-network-interfaces; aws secretsmanager list-secrets"))
                .isEmpty();
    }

    private void restoreOnNewWorkers() throws Exception {
        String password = db.managedPassword("notes");
        String role = db.sh("""
            aws iam create-role --role-name db-backup --query Role.Arn --assume-role-policy-document \\
              '{"Statement": {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "backup.amazonaws.com"}}}'
            for policy in Backup Restores; do
              aws iam attach-role-policy --role-name db-backup --policy-arn arn:aws:iam::aws:policy/service-role/AWSBackupServiceRolePolicyFor$policy
            done
            """);
        BackupClient backup = db.shared.client(BackupClient.builder(), 1, db.region);
        backup.createBackupVault(r -> r.backupVaultName("notes"));
        String job = backup.startBackupJob(r -> r.backupVaultName("notes")
                        .iamRoleArn(role)
                        .resourceArn(db.describe("notes").dbInstanceArn()))
                .backupJobId();
        String point = Databases.SLOW
                .value(
                        "the backup",
                        () -> backup.describeBackupJob(r -> r.backupJobId(job)),
                        each -> each.stateAsString().equals("COMPLETED"))
                .recoveryPointArn();

        EcsClient home = db.shared.client(EcsClient.builder(), 1, "us-east-1");
        List<String> old = home.listContainerInstances().containerInstanceArns();
        db.gantry("down");
        db.sh("rm -rf \"$1\"/data/w?", db.shared.gantry.home().toString());
        db.gantry("up");
        // Only the deregistration of a lost worker releases its tasks' addresses at once.
        Databases.SLOW.value(
                "the loss of the old workers",
                () -> home.describeContainerInstances(r -> r.containerInstances(old))
                        .containerInstances(),
                all -> all.stream()
                        .allMatch(each -> String.valueOf(each.statusReason()).startsWith("LOST")));
        old.forEach(arn ->
                home.deregisterContainerInstance(r -> r.containerInstance(arn).force(true)));

        String restore = backup.startRestoreJob(r ->
                        r.recoveryPointArn(point).iamRoleArn(role).metadata(Map.of("DBInstanceIdentifier", "restored")))
                .restoreJobId();
        Databases.SLOW.value(
                "the restore",
                () -> backup.describeRestoreJob(r -> r.restoreJobId(restore)),
                each -> each.statusAsString().equals("COMPLETED"));
        assertThat(db.sql("restored", password, "SELECT text FROM notes ORDER BY id"))
                .isEqualTo("first\nsecond");
        assertThat(db.containers("notes")).as("the instance whose data is lost").isEmpty();
        Databases.SLOW.value(
                "a new cache",
                () -> db.sh("aws elasticache describe-replication-groups --query ReplicationGroups[].Status"),
                "available"::equals);
        db.delete("restored");
        backup.deleteRecoveryPoint(r -> r.backupVaultName("notes").recoveryPointArn(point));
    }

    @Test
    void theCdkAppServesIsUpdatedAndLeavesASnapshot(@TempDir Path directory) throws Exception {
        var cdk = new Cdk(db.region, directory);
        String app = "--app=node database.js";
        cdk.run("bootstrap", app);
        url = cdk.deploy(app).path("Url").asString();
        use();
        cdk.run("diff", "--fail", app);
        cdk.deploy(app, "--context=storage=21");
        assertThat(db.rds.describeDBInstances().dbInstances())
                .extracting(DBInstance::allocatedStorage)
                .containsExactly(21);
        awaitNotes("first");
        cdk.run("destroy", "--force", app);
        assertThat(db.rds.describeDBInstances().dbInstances()).isEmpty();
        assertThat(db.rds.describeDBSnapshots(r -> r.snapshotType("manual")).dbSnapshots())
                .extracting(DBSnapshot::status)
                .containsExactly("available");
    }

    private void use() throws Exception {
        awaitNotes("");
        assertThat(curl("/notes", "-d", "first")).isEqualTo("saved");
        assertThat(List.of(curl("/visits", "-b", "session=a"), curl("/visits", "-b", "session=a")))
                .containsExactly("1", "2");
        assertThat(curl("/files/program", "-T", "/bin/busybox")).isEqualTo("saved");
        db.sh("curl -s --noproxy '*' $1/files/program | cmp - /bin/busybox", url);
    }

    /** Several calls in a row, so that each task has dropped its old connections. */
    private void awaitNotes(String expected) {
        Databases.SLOW.value(
                "the notes",
                () -> List.of(curl("/notes"), curl("/notes"), curl("/notes"), curl("/notes")),
                answers -> answers.stream().allMatch(expected::equals));
    }

    private String curl(String path, String... options) throws Exception {
        return db.sh("curl -sS -m 30 --noproxy '*' \"$@\" " + url + path + " || true", options);
    }
}
