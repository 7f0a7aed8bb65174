package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.s3.core.BucketRow;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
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
    static final String POLICY = "policy";

    public static final Setting<GetBucketLifecycleConfigurationResponse> LIFECYCLE =
            new Setting<>("lifecycle", GetBucketLifecycleConfigurationResponse.class);
    static final Setting<CORSConfiguration> CORS = new Setting<>("cors", CORSConfiguration.class);
    static final Setting<Tagging> TAGS = new Setting<>("tagging", Tagging.class);
    static final Setting<ServerSideEncryptionConfiguration> ENCRYPTION =
            new Setting<>("encryption", ServerSideEncryptionConfiguration.class);
    static final Setting<PublicAccessBlockConfiguration> PUBLIC_ACCESS =
            new Setting<>("publicAccessBlock", PublicAccessBlockConfiguration.class);
    static final Setting<OwnershipControls> OWNERSHIP =
            new Setting<>("ownershipControls", OwnershipControls.class);

    public Optional<T> of(BucketRow bucket) {
        return Optional.ofNullable(bucket.settings().get(name))
                .map(
                        json ->
                                type.cast(
                                        Json.TEXT.read(
                                                json.getBytes(StandardCharsets.UTF_8),
                                                Shape.Structure.of(type))));
    }

    String encode(T value) {
        return new String(JsonForm.of(value), StandardCharsets.UTF_8);
    }

    void put(BucketCall call, @Nullable T value) {
        call.configure(name, value == null ? null : encode(value));
    }
}
