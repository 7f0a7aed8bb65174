package io.gantry.control.admin.backup;

import io.gantry.control.aws.core.AuditSegments;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import io.gantry.control.services.dynamodb.core.DynamoDbState;
import io.gantry.control.services.ecr.core.ImageItems;
import io.gantry.control.services.lambda.core.LambdaState;
import io.gantry.control.services.logs.core.LogItems;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.s3.core.S3State;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds what users lose with missing blobs. It needs only a state, not a running node. */
public final class StoredItems {
    private StoredItems() {}

    /**
     * The items of all accounts and regions that lack blobs, each with only those blobs. Outside the home account and
     * region, a name ends with its own.
     */
    public static Stream<StoredItem> incomplete(State root, Predicate<String> isPresent) {
        return root.everywhere().flatMap(region -> incomplete(root, region, isPresent));
    }

    private static Stream<StoredItem> incomplete(State root, State region, Predicate<String> isPresent) {
        InstallationIdentity identity = region.realm();
        String suffix = identity == null || root.isHome(identity.home())
                ? ""
                : " (account %s, %s)".formatted(identity.account(), identity.region());
        return all(region).<StoredItem>mapMulti((item, out) -> {
            List<String> missing =
                    item.blobs().stream().filter(isPresent.negate()).toList();
            if (!missing.isEmpty()) {
                out.accept(new StoredItem(item.kind(), item.name() + suffix, missing));
            }
        });
    }

    private static Stream<StoredItem> all(State region) {
        return Stream.of(
                        ImageItems.of(region),
                        S3State.items(region),
                        LogItems.of(region),
                        ResticState.items(region),
                        StackState.items(region),
                        LambdaState.items(region),
                        DynamoDbState.items(region),
                        MetricSegments.items(region),
                        AuditSegments.items(region),
                        ArchiveState.items(region),
                        BackupState.items(region))
                .flatMap(Function.identity());
    }
}
