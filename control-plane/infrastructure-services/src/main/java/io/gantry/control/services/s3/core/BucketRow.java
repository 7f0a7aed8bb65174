package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.View;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A bucket. The row is shared by the installation; its objects are in its account and region.
 *
 * @param id differs between successive buckets of one name
 * @param settings the text of each subresource, such as the policy, by name
 */
public record BucketRow(
        String name, String id, String account, String region, long createdMillis, Map<String, String> settings)
        implements FairShare.Owned {
    /** The setting whose value is Enabled or Suspended. */
    public static final String VERSIONING = "versioning";

    /** The setting that holds the bucket's policy. */
    public static final String POLICY = "policy";

    /** Names a bucket in a command, so that it cannot reach a later bucket of the same name. */
    public record Ref(String name, String id) {
        @Nullable BucketRow find(View view) {
            BucketRow row = view.get(S3State.BUCKETS).get(name);
            return row != null && row.id.equals(id) ? row : null;
        }
    }

    public BucketRow {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    public Ref ref() {
        return new Ref(name, id);
    }

    public AccountRegion owner() {
        return new AccountRegion(region, account);
    }

    /** Whether versioning has ever been enabled. */
    public boolean hasVersions() {
        return settings.containsKey(VERSIONING);
    }

    public boolean keepsVersions() {
        return "Enabled".equals(settings.get(VERSIONING));
    }
}
