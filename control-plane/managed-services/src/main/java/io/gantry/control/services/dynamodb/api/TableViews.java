package io.gantry.control.services.dynamodb.api;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.model.OnDemandThroughput;
import software.amazon.awssdk.services.dynamodb.model.SSEDescription;
import software.amazon.awssdk.services.dynamodb.model.SSESpecification;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.WarmThroughput;

/** Describes a table from its row and from its engine's description; pure. */
final class TableViews {
    private static final long WARM_READS = 12_000;
    private static final long WARM_WRITES = 4_000;

    private TableViews() {}

    /** Applies the members of a request that the engine is not told. */
    static TableDescription own(TableDescription old, SdkPojo request) {
        var own = old.toBuilder();
        if (RequestMembers.valueOf(request, "DeletionProtectionEnabled") instanceof Boolean enabled) {
            own.deletionProtectionEnabled(enabled);
        }
        if (RequestMembers.valueOf(request, "TableClass") instanceof String name) {
            own.tableClassSummary(it -> it.tableClass(name));
        }
        if (RequestMembers.valueOf(request, "OnDemandThroughput") instanceof OnDemandThroughput limits) {
            own.onDemandThroughput(limits);
        }
        if (RequestMembers.valueOf(request, "WarmThroughput") instanceof WarmThroughput warm) {
            own.warmThroughput(it -> ModelCopy.into(it, warm).status("ACTIVE"));
        }
        if (RequestMembers.valueOf(request, "SSESpecification") instanceof SSESpecification sse) {
            own.sseDescription(
                    Boolean.TRUE.equals(sse.enabled())
                            ? SSEDescription.builder()
                                    .status("ENABLED")
                                    .sseType("KMS")
                                    .build()
                            : null);
        }
        return own.build();
    }

    /** Terraform waits for the warm throughput, which not every engine reports. */
    static TableDescription merged(TableDescription ofEngine, TableDescription own) {
        String indexes = own.tableArn() + "/index/";
        var table = ofEngine.toBuilder()
                .warmThroughput(
                        it -> it.status("ACTIVE").readUnitsPerSecond(WARM_READS).writeUnitsPerSecond(WARM_WRITES));
        if (ofEngine.hasGlobalSecondaryIndexes()) {
            table.globalSecondaryIndexes(ofEngine.globalSecondaryIndexes().stream()
                    .map(index -> index.copy(it -> it.indexArn(indexes + index.indexName())
                            .warmThroughput(warm -> warm.status("ACTIVE")
                                    .readUnitsPerSecond(WARM_READS)
                                    .writeUnitsPerSecond(WARM_WRITES))))
                    .toList());
        }
        if (ofEngine.hasLocalSecondaryIndexes()) {
            table.localSecondaryIndexes(ofEngine.localSecondaryIndexes().stream()
                    .map(index -> index.copy(it -> it.indexArn(indexes + index.indexName())))
                    .toList());
        }
        return ModelCopy.into(table, own).build();
    }
}
