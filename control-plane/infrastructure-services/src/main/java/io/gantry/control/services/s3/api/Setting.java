package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.s3.core.BucketRow;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.CORSConfiguration;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationResponse;
import software.amazon.awssdk.services.s3.model.OwnershipControls;
import software.amazon.awssdk.services.s3.model.PublicAccessBlockConfiguration;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionConfiguration;
import software.amazon.awssdk.services.s3.model.Tagging;

/** A subresource of a bucket, which its row keeps as the JSON of a model. */
public record Setting<T extends SdkPojo>(String name, Class<T> type) {
    /** The policy is kept as the text that the client sent. */
    static final String POLICY = BucketRow.POLICY;

    public static final Setting<GetBucketLifecycleConfigurationResponse> LIFECYCLE =
            new Setting<>("lifecycle", GetBucketLifecycleConfigurationResponse.class);
    static final Setting<CORSConfiguration> CORS = new Setting<>("cors", CORSConfiguration.class);
    static final Setting<Tagging> TAGS = new Setting<>("tagging", Tagging.class);
    static final Setting<ServerSideEncryptionConfiguration> ENCRYPTION =
            new Setting<>("encryption", ServerSideEncryptionConfiguration.class);
    static final Setting<PublicAccessBlockConfiguration> PUBLIC_ACCESS =
            new Setting<>("publicAccessBlock", PublicAccessBlockConfiguration.class);
    static final Setting<OwnershipControls> OWNERSHIP = new Setting<>("ownershipControls", OwnershipControls.class);

    /** Each request for an object reads its bucket's rules, which can be 256 KiB. */
    private static final Map<String, SoftReference<SdkPojo>> PARSED = Collections.synchronizedMap(new WeakHashMap<>());

    public Optional<T> of(BucketRow bucket) {
        return Optional.ofNullable(bucket.settings().get(name)).map(this::parse);
    }

    private T parse(String json) {
        SoftReference<SdkPojo> cached = PARSED.get(json);
        SdkPojo value = cached == null ? null : cached.get();
        if (value == null || !type.isInstance(value)) {
            value = type.cast(Json.TEXT.read(json.getBytes(StandardCharsets.UTF_8), Shape.Structure.of(type)));
            PARSED.put(json, new SoftReference<>(value));
        }
        return type.cast(value);
    }

    String encode(T value) {
        return new String(JsonForm.of(value), StandardCharsets.UTF_8);
    }

    void put(BucketCall call, @Nullable T value) {
        call.configure(name, value == null ? null : encode(value));
    }
}
