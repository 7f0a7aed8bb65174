package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.PolicyStore;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** The policies of buckets, whose rows all accounts and regions share. */
final class BucketPolicies implements PolicyStore {
    @Override
    public void forEach(View view, BiConsumer<String, String> visitor) {
        InstallationIdentity realm = view.realm();
        view.get(S3State.BUCKETS).forEach((name, bucket) -> {
            String policy = bucket.settings().get(BucketRow.POLICY);
            if (policy != null && realm != null && bucket.owner().equals(realm.home())) {
                visitor.accept(S3State.BUCKETS.name() + '/' + name, policy);
            }
        });
    }

    @Override
    public void edit(Tx tx, UnaryOperator<String> edit) {
        tx.get(S3State.BUCKETS).forEach((name, bucket) -> {
            var settings = new TreeMap<>(bucket.settings());
            settings.computeIfPresent(BucketRow.POLICY, (_, text) -> edit.apply(text));
            if (!settings.equals(bucket.settings())) {
                tx.put(
                        S3State.BUCKETS,
                        new BucketRow(
                                name,
                                bucket.id(),
                                bucket.account(),
                                bucket.region(),
                                bucket.createdMillis(),
                                settings));
            }
        });
    }
}
