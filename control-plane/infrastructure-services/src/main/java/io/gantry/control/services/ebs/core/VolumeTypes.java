package io.gantry.control.services.ebs.core;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;

/** Validates and completes the configuration of a volume by its type. Only the size has an effect. */
public final class VolumeTypes {
    private record Sizes(int min, int max) {}

    private static final Map<String, Sizes> SIZES = Map.of(
            "gp2",
            new Sizes(1, 16_384),
            "gp3",
            new Sizes(1, 65_536),
            "io1",
            new Sizes(4, 16_384),
            "io2",
            new Sizes(4, 65_536),
            "st1",
            new Sizes(125, 16_384),
            "sc1",
            new Sizes(125, 16_384),
            "standard",
            new Sizes(1, 1_024));

    private VolumeTypes() {}

    public static boolean hasIops(String type) {
        return type.equals("gp3") || type.startsWith("io");
    }

    /** Says what is wrong with a configuration that has a type; null if it is valid. */
    public static @Nullable String validate(Volume spec, @Nullable EbsSnapshot from) {
        String type = spec.volumeTypeAsString();
        Sizes sizes = SIZES.get(type);
        Integer size = size(spec, from);
        if (sizes == null) {
            return "The volume type '" + type + "' is not valid.";
        } else if (size == null) {
            return "A volume needs a size or a snapshot.";
        } else if (size < sizes.min() || size > sizes.max()) {
            return "A volume of type %s has %d to %d GiB, not %d.".formatted(type, sizes.min(), sizes.max(), size);
        } else if (from != null && size < from.spec().volumeSize()) {
            return "A volume of %d GiB is smaller than its snapshot of %d GiB."
                    .formatted(size, from.spec().volumeSize());
        } else if (spec.iops() != null && !hasIops(type)) {
            return "The parameter iops is not supported for " + type + " volumes.";
        } else if (spec.iops() == null && type.startsWith("io")) {
            return "The parameter iops must be specified for " + type + " volumes.";
        } else if (spec.throughput() != null && !type.equals("gp3")) {
            return "The parameter throughput is not supported for " + type + " volumes.";
        }
        return null;
    }

    /** Adds the defaults of the type, and what a volume inherits from its snapshot. */
    public static Volume complete(Volume spec, @Nullable EbsSnapshot from) {
        Volume.Builder all = spec.toBuilder()
                .size(size(spec, from))
                .encrypted(Boolean.TRUE.equals(spec.encrypted())
                        || (from != null && from.spec().encrypted()));
        if (spec.kmsKeyId() == null && from != null) {
            all.kmsKeyId(from.spec().kmsKeyId());
        }
        if (spec.volumeTypeAsString().equals("gp3")) {
            all.iops(Objects.requireNonNullElse(spec.iops(), 3_000))
                    .throughput(Objects.requireNonNullElse(spec.throughput(), 125));
        }
        return all.build();
    }

    private static @Nullable Integer size(Volume spec, @Nullable EbsSnapshot from) {
        return spec.size() == null && from != null ? from.spec().volumeSize() : spec.size();
    }
}
