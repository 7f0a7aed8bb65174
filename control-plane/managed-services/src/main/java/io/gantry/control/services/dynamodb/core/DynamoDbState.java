package io.gantry.control.services.dynamodb.core;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/** Declares the rows of DynamoDB. */
public final class DynamoDbState {
    private static final StoredItem.Kind ITEM =
            new StoredItem.Kind("DynamoDB backup", "Delete its recovery point, and back the table up again.");

    /**
     * A table. Its engine has its keys, indexes and status.
     *
     * @param engineName unique among all accounts, regions and tables that ever had its name
     * @param own the members of its description that the engine is not told
     */
    public record TableRow(String engineName, TableDescription own) {
        /** Alternator's names have at most 192 characters. */
        private static final int MAX_NAME_PART = 100;

        /** A new table without settings. */
        public static TableRow of(AccountRegion region, String name, String id) {
            return of(
                    region,
                    name,
                    id,
                    enginePrefix(region) + name.substring(0, Math.min(name.length(), MAX_NAME_PART)) + '.' + id);
        }

        /** The same for a table that the engine has. */
        public static TableRow of(AccountRegion region, String name, String id, String engineName) {
            return new TableRow(
                    engineName,
                    TableDescription.builder()
                            .tableName(name)
                            .tableId(id)
                            .tableArn(
                                    new Arn("dynamodb", region.region(), region.account(), "table/" + name).toString())
                            .deletionProtectionEnabled(false)
                            .build());
        }

        /** Begins the engine's names of the tables of an account and region. */
        public static String enginePrefix(AccountRegion region) {
            return region.account() + '.' + region.region() + '.';
        }
    }

    /**
     * The data of a recovery point, by the id of its job.
     *
     * @param items compressed with gzip; each line is a PutRequest in JSON
     */
    public record TableBackup(CreateTableRequest table, Content items) {}

    public static final ResourceType<TableRow> TABLES = ResourceType.of(
                    "dynamodb.tables",
                    TableRow.class,
                    name -> new Reply.Rejected(
                            "ResourceNotFoundException", "Requested resource not found: Table: " + name + " not found"))
            .duplicate(name -> new Reply.Rejected("ResourceInUseException", "Table already exists: " + name))
            .quota(2_500, "LimitExceededException")
            .tooManyTags("ValidationException")
            .build();
    public static final ResourceType<TableBackup> BACKUPS = ResourceType.of(
                    "dynamodb.backups", TableBackup.class, "The backup", "ResourceInUseException")
            .build();

    private DynamoDbState() {}

    public static void declare(Schema.Builder schema) {
        TABLES.declare(schema);
        BACKUPS.declare(schema);
    }

    public static Stream<StoredItem> items(View view) {
        return BACKUPS.list(view, "")
                .map(row -> StoredItem.of(
                        ITEM,
                        row.model().table().tableName() + ' ' + row.id(),
                        Stream.of(row.model().items())));
    }
}
