package io.gantry.control.services.iam.core;

import io.gantry.control.aws.policy.PrincipalRewrite;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps policies bound to the users and roles that they named. The command that deletes one replaces its ARN by its
 * unique id in the policies of all accounts and regions, so a later one of the same name is not trusted. The command
 * that changes its path replaces the ARN by the new one.
 */
final class PrincipalTracking {
    private PrincipalTracking() {}

    static void onCommit(Tx tx) {
        InstallationIdentity realm = tx.realm();
        if (realm == null || !tx.has(Feature.PRINCIPAL_TRACKING)) {
            return;
        }
        tx.get(IamState.ROLES.table()).forEachChange(tx.before().get(IamState.ROLES.table()), (id, row) -> {
            if (row == null) {
                DeletedRole.add(tx, id);
            }
        });
        var rewrites = new ArrayList<PrincipalRewrite>();
        collect(realm.account(), tx.before(), tx, rewrites);
        var regionsBefore = tx.before().regions();
        tx.regions()
                .forEachChange(
                        regionsBefore,
                        (region, after) -> collect(
                                region.account(),
                                Objects.requireNonNullElse(regionsBefore.get(region), State.EMPTY),
                                Objects.requireNonNullElse(after, State.EMPTY),
                                rewrites));
        for (PrincipalRewrite rewrite : rewrites) {
            apply(tx, rewrite);
            tx.regions().forEach((region, _) -> tx.updateRegion(region, nested -> apply(nested, rewrite)));
        }
    }

    private static void apply(Tx tx, PrincipalRewrite rewrite) {
        Schema.installed().policyStores().forEach(store -> store.edit(tx, rewrite::applyTo));
    }

    private static void collect(String account, View before, View after, List<PrincipalRewrite> into) {
        collect(IamState.USERS, account, before, after, into);
        collect(IamState.ROLES, account, before, after, into);
    }

    private static <M extends Entity> void collect(
            ResourceType<M> type, String account, View before, View after, List<PrincipalRewrite> into) {
        after.get(type.table()).forEachChange(before.get(type.table()), (id, row) -> {
            Resource<M> old = type.find(before, id);
            if (old == null) {
                return;
            }
            String arn = old.model().arn(account);
            if (row == null) {
                into.add(PrincipalRewrite.deleted(arn, old.model().uniqueId()));
            } else if (!row.model().arn(account).equals(arn)) {
                into.add(PrincipalRewrite.moved(arn, row.model().arn(account)));
            }
        });
    }
}
