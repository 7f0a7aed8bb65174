package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.KEY;
import static io.gantry.control.services.kms.api.Keys.PAGING;
import static io.gantry.control.services.kms.api.Keys.onKey;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.core.StoredKey;
import io.gantry.control.services.kms.core.StoredKey.Rotation;
import io.gantry.control.services.kms.core.StoredKey.RotationSchedule;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.kms.model.DisableKeyRotationRequest;
import software.amazon.awssdk.services.kms.model.EnableKeyRotationRequest;
import software.amazon.awssdk.services.kms.model.GetKeyRotationStatusRequest;
import software.amazon.awssdk.services.kms.model.GetKeyRotationStatusResponse;
import software.amazon.awssdk.services.kms.model.ListKeyRotationsRequest;
import software.amazon.awssdk.services.kms.model.ListKeyRotationsResponse;
import software.amazon.awssdk.services.kms.model.RotateKeyOnDemandRequest;
import software.amazon.awssdk.services.kms.model.RotateKeyOnDemandResponse;
import software.amazon.awssdk.services.kms.model.RotationsListEntry;

/** Serves the rotation of keys. Earlier material is kept, so earlier ciphertexts stay readable. */
public final class RotationApi {
    private static final int DEFAULT_PERIOD_DAYS = 365;
    private static final int MAX_ON_DEMAND = 25;

    private RotationApi() {}

    public static void declare(ServiceApi service) {
        onKey(service.writeVoid(EnableKeyRotationRequest.class, RotationApi::enable))
                .condition("kms:RotationPeriodInDays", RotationApi::periodDays);
        onKey(service.writeVoid(DisableKeyRotationRequest.class, RotationApi::disable));
        onKey(service.write(RotateKeyOnDemandRequest.class, RotationApi::rotateOnDemand));
        onKey(service.read(GetKeyRotationStatusRequest.class, RotationApi::status));
        var list = onKey(service.read(ListKeyRotationsRequest.class, RotationApi::list));
        Keys.only(list, "ROTATIONS_ONLY", Keys.UNSUPPORTED, "IncludeKeyMaterial");
    }

    private static int periodDays(EnableKeyRotationRequest request) {
        return Objects.requireNonNullElse(request.rotationPeriodInDays(), DEFAULT_PERIOD_DAYS);
    }

    private static void enable(RequestContext context, EnableKeyRotationRequest request) {
        Keys.update(context, request, row -> {
            RotationSchedule old = Keys.enabled(row).schedule();
            long since = old == null ? context.node().clock().nowMillis() : old.sinceMillis();
            return row.model().withSchedule(new RotationSchedule(periodDays(request), since));
        });
    }

    private static void disable(RequestContext context, SdkPojo request) {
        Keys.update(context, request, row -> Keys.enabled(row).withSchedule(null));
    }

    private static SdkPojo rotateOnDemand(RequestContext context, SdkPojo request) {
        long now = context.node().clock().nowMillis();
        Supplier<Resource<StoredKey>> next = () -> {
            var row = KEY.get(context, request);
            long used = Keys.enabled(row).rotations().stream()
                    .filter(Rotation::onDemand)
                    .count();
            Keys.LIMIT.unless(used < MAX_ON_DEMAND, "A key can be rotated on demand 25 times.");
            return row.withModel(row.model().rotated(now, true));
        };
        var key = Keys.materials(context).put(next, KeyCipher.newMaterial());
        return RotateKeyOnDemandResponse.builder()
                .keyId(KEY.arn(context.scope(), key))
                .build();
    }

    /** Performs a key's automatic rotation, unless it is no longer due. Blocks. */
    public static void rotateIfDue(RequestContext context, String keyId) {
        long now = context.node().clock().nowMillis();
        Supplier<Resource<StoredKey>> next = () -> {
            var row = KEY.get(context.scope(), keyId);
            long due = row.model().rotationDueAtMillis();
            return due == 0 || due > now ? row : row.withModel(row.model().rotated(now, false));
        };
        Keys.materials(context).put(next, KeyCipher.newMaterial());
    }

    private static SdkPojo status(RequestContext context, SdkPojo request) {
        var key = KEY.get(context, request);
        RotationSchedule schedule =
                key.model().pendingDeletion() ? null : key.model().schedule();
        var status = GetKeyRotationStatusResponse.builder().keyId(KEY.arn(context.scope(), key));
        if (schedule != null) {
            status.rotationPeriodInDays(schedule.periodDays())
                    .nextRotationDate(Instant.ofEpochMilli(schedule.nextAtMillis()));
        }
        return status.keyRotationEnabled(schedule != null).build();
    }

    private static SdkPojo list(RequestContext context, SdkPojo request) {
        var key = KEY.get(context, request);
        List<Rotation> all = key.model().rotations();
        var page = PAGING.page(request, IntStream.range(0, all.size()).boxed(), "%09d"::formatted);
        return ListKeyRotationsResponse.builder()
                .rotations(page.map(index -> entry(KEY.arn(context.scope(), key), all.get(index))))
                .nextMarker(page.nextToken())
                .truncated(page.nextToken() != null)
                .build();
    }

    private static RotationsListEntry entry(String keyArn, Rotation rotation) {
        return RotationsListEntry.builder()
                .keyId(keyArn)
                .rotationDate(Instant.ofEpochMilli(rotation.atMillis()))
                .rotationType(rotation.onDemand() ? "ON_DEMAND" : "AUTOMATIC")
                .build();
    }
}
