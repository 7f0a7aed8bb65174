package io.gantry.control.services.dynamodb.controller;

import static io.gantry.control.services.dynamodb.core.DynamoDbState.TABLES;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.dynamodb.api.TableEngine;
import io.gantry.control.services.dynamodb.core.DynamoDbState.TableRow;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.ListTablesRequest;
import software.amazon.awssdk.services.dynamodb.model.ListTablesResponse;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** Gives a row to each table that the engine got in a period of {@link LostHistory}. It succeeds once in a term. */
public final class TableRecovery implements RegionLoop.Step {
    public static final Duration PERIOD = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(TableRecovery.class);

    /** How far the engine's clock may be behind. */
    private static final long MAX_SKEW_MILLIS = Duration.ofMinutes(5).toMillis();

    private final TableEngine engine;
    private volatile boolean done;

    public TableRecovery(TableEngine engine) {
        this.engine = engine;
    }

    /** Whether history was lost, and the installation runs again. */
    public static boolean isNeeded(State state) {
        return state.get(LostHistory.TABLE).size() > 0
                && state.get(LostHistory.TABLE).values().allMatch(period -> period.toMillis() != Long.MAX_VALUE);
    }

    @Override
    public CompletableFuture<?> run(Scope scope) {
        return done
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(
                        () -> recover(scope), scope.node().storage().executor());
    }

    private void recover(Scope scope) {
        Set<String> existing = list(scope.region());
        var unknown = new TreeSet<>(existing);
        TABLES.list(scope.state(), "").forEach(row -> unknown.remove(row.model().engineName()));
        boolean complete = true;
        for (String engineName : unknown) {
            if (isFromLostHistory(scope.state(), engineName)) {
                Resource<TableRow> row = rowFor(scope, engineName, existing);
                boolean stored = !(scope.commands()
                                .submit(new ResourceCommands.PutResource(row))
                                .join()
                                .reply()
                        instanceof Reply.Rejection);
                log.atInfo()
                        .addKeyValue("table", engineName)
                        .addKeyValue("name", row.id())
                        .addKeyValue("stored", stored)
                        .log("found a table that the restored state lacks");
                complete &= stored;
            }
        }
        done = complete;
    }

    private Set<String> list(AccountRegion region) {
        String prefix = TableRow.enginePrefix(region);
        var names = new HashSet<String>();
        String after = null;
        do {
            var page = (ListTablesResponse) engine.call(
                    ListTablesRequest.builder().exclusiveStartTableName(after).build(), name -> name);
            page.tableNames().stream()
                    .filter(name -> name.startsWith(prefix) && name.lastIndexOf('.') > prefix.length())
                    .forEach(names::add);
            after = page.lastEvaluatedTableName();
        } while (after != null);
        return names;
    }

    /** Any other is being created or deleted, or belongs to another installation. */
    private boolean isFromLostHistory(State state, String engineName) {
        TableDescription table = ((DescribeTableResponse) engine.call(
                        DescribeTableRequest.builder().tableName(engineName).build(), name -> name))
                .table();
        long created = table.creationDateTime().toEpochMilli();
        return table.tableStatus() != TableStatus.DELETING
                && state.get(LostHistory.TABLE)
                        .values()
                        .anyMatch(period ->
                                period.fromMillis() - MAX_SKEW_MILLIS <= created && created < period.toMillis());
    }

    /** It replaces a table of its name that the engine no longer has. Beside one that exists, its id joins its name. */
    private static Resource<TableRow> rowFor(Scope scope, String engineName, Set<String> existing) {
        String withoutId = engineName.substring(0, engineName.lastIndexOf('.'));
        String id = engineName.substring(withoutId.length() + 1);
        String name = withoutId.substring(TableRow.enginePrefix(scope.region()).length());
        String free = TABLES.find(scope.state(), name) == null ? name : name + '.' + id;
        return TABLES.list(scope.state(), name)
                .filter(row -> row.model()
                                .engineName()
                                .equals(withoutId + '.' + row.model().own().tableId())
                        && !existing.contains(row.model().engineName()))
                .findFirst()
                .map(row ->
                        row.withModel(new TableRow(engineName, row.model().own().copy(own -> own.tableId(id)))))
                .orElseGet(() -> Resource.of(free, TableRow.of(scope.region(), free, id, engineName)));
    }
}
