package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Stacks with a queue, a function and a table, and the backup of a table. The engine of tables is dynalite. */
@Tag("functions")
@ExtendWith(StrictIam.class)
final class FunctionStacksIT {
    private static Process dynalite;

    @BeforeAll
    static void startEngine() throws Exception {
        dynalite = new ProcessBuilder(
                        "node",
                        "target/clients/node_modules/dynalite/cli.js",
                        "--host=127.0.0.1",
                        "--port=" + SharedInstallation.get().tablesPort)
                .redirectErrorStream(true)
                .start();
        assertThat(dynalite.inputReader().readLine()).containsIgnoringCase("listening");
    }

    @AfterAll
    static void stopEngine() {
        dynalite.destroy();
    }

    @Test
    void terraformCreatesChangesAndDestroysThem(@TempDir Path directory) throws Exception {
        var on = new Functions("ap-northeast-3", "nodejs:22", "postgres");
        on.tools.shared.waive("dynamodb:SSESpecification.Enabled", "volume-encryption");
        var terraform = new Terraform("../function-stack", 6, on.tools.region, directory);
        for (int revision : List.of(1, 2)) {
            Files.write(
                    directory.resolve("code.zip"),
                    Functions.code(
                                    "await aws('dynamodb', 'DynamoDB').putItem({TableName: 'results', Item: {id: {S: event.Records[0].body}, revision: {S: process.env.REVISION + "
                                            + revision
                                            + "}}})")
                            .asByteArray());
            terraform.apply("-var=revision=" + revision);
            on.tools.sh("aws sns publish --topic-arn $1 --message job", terraform.output("topic"));
            Databases.SLOW.value(
                    "the item",
                    () -> on.tools.sh(
                            "aws dynamodb scan --table-name results --index-name by-revision --query Items[].[id.S,revision.S]"),
                    ("job\t" + revision + revision)::equals);
        }
        terraform.destroy();
        assertEmpty(on);
    }

    private static void assertEmpty(Functions on) throws Exception {
        assertThat(on.sqs.listQueues().queueUrls()).isEmpty();
        assertThat(on.tools.sh(
                        "aws lambda list-functions; aws lambda list-event-source-mappings; aws dynamodb list-tables"))
                .isEmpty();
        Databases.SLOW.until(
                "no container",
                () -> on.containers("function").isEmpty()
                        && on.tools.queueServers().isEmpty());
    }

    @Test
    void aCustomResourceCompletesAStack() throws Exception {
        var on = new Functions("me-central-1", "nodejs", "postgres");
        String deploy =
                "aws cloudformation deploy --stack-name cube --template-file $1 --parameter-overrides Role=$2 Number=$3 >/dev/null || aws cloudformation describe-stack-events --stack-name cube | grep FAILED; aws cloudformation describe-stacks --query Stacks[].Outputs[].OutputValue";
        String template =
                Path.of("src/test/function-stack/stack.yaml").toAbsolutePath().toString();
        assertThat(on.tools.sh(deploy, template, on.role, "2")).isEqualTo("8");
        assertThat(on.tools.sh(deploy, template, on.role, "3")).isEqualTo("27");
        on.tools.sh(
                "aws cloudformation delete-stack --stack-name cube; aws cloudformation wait stack-delete-complete --stack-name cube");
        assertEmpty(on);
    }

    @Test
    void aBackupRestoresADeletedTable() throws Exception {
        var on = new Functions("il-central-1");
        DynamoDbClient tables = on.tools.shared.client(DynamoDbClient.builder(), 2, on.tools.region);
        String table = on.tools.sh(
                "aws dynamodb create-table --table-name items --billing-mode PAY_PER_REQUEST --key-schema AttributeName=n,KeyType=HASH --attribute-definitions AttributeName=n,AttributeType=N --query TableDescription.TableArn");
        tables.waiter().waitUntilTableExists(r -> r.tableName("items"));
        var items = IntStream.range(0, 60)
                .mapToObj(n -> Map.of(
                        "n",
                        AttributeValue.fromN(Integer.toString(n)),
                        "TableName",
                        AttributeValue.fromL(List.of(
                                AttributeValue.fromNul(true),
                                AttributeValue.fromM(Map.of()),
                                AttributeValue.fromB(SdkBytes.fromUtf8String("é".repeat(20_000)))))))
                .toList();
        items.forEach(item -> tables.putItem(r -> r.tableName("items").item(item)));
        BackupClient backup = on.tools.shared.client(BackupClient.builder(), 1, on.tools.region);
        backup.createBackupVault(r -> r.backupVaultName("tables"));
        String job = backup.startBackupJob(
                        r -> r.backupVaultName("tables").iamRoleArn(on.role).resourceArn(table))
                .backupJobId();
        String point = Databases.SLOW
                .value(
                        "the backup",
                        () -> backup.describeBackupJob(r -> r.backupJobId(job)),
                        each -> each.stateAsString().equals("COMPLETED"))
                .recoveryPointArn();
        tables.deleteTable(r -> r.tableName("items"));

        String restore = backup.startRestoreJob(
                        r -> r.recoveryPointArn(point).iamRoleArn(on.role).metadata(Map.of("targetTableName", "items")))
                .restoreJobId();
        Databases.SLOW.value(
                "the restore",
                () -> backup.describeRestoreJob(r -> r.restoreJobId(restore)),
                each -> each.statusAsString().equals("COMPLETED"));
        assertThat(tables.scanPaginator(r -> r.tableName("items")).items()).containsExactlyInAnyOrderElementsOf(items);
    }
}
