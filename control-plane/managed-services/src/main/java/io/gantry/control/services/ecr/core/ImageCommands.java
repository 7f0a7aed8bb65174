package io.gantry.control.services.ecr.core;

import static io.gantry.control.services.ecr.core.EcrState.IMAGES;
import static io.gantry.control.services.ecr.core.EcrState.LAYERS;
import static io.gantry.control.services.ecr.core.EcrState.REPOSITORIES;
import static io.gantry.control.services.ecr.core.EcrState.TAGS;
import static io.gantry.control.services.ecr.core.EcrState.key;

import io.gantry.common.check.Check;
import io.gantry.common.model.ImageReference;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecr.model.ImageFailure;
import software.amazon.awssdk.services.ecr.model.ImageFailureCode;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;

/** Puts, tags and deletes images. */
public final class ImageCommands {
    public static final String ALREADY_EXISTS = "ImageAlreadyExistsException";

    private static final int MAX_TAGS = 1_000;

    /** Stores an image whose layers or children are present, or tags the stored one. */
    public record PutImage(
            String repository,
            String digest,
            Content content,
            Manifest manifest,
            @Nullable String tag) implements Command {}

    /** Deletes images by digest and removes tags; an image is deleted with its last tag. */
    public record DeleteImages(String repository, List<ImageIdentifier> ids) implements Command {}

    /** The reply to {@link DeleteImages}. */
    public record ImagesDeleted(List<ImageIdentifier> ids, List<ImageFailure> failures) implements Reply {}

    /** Deletes an image, unless its tags or the lifecycle policy have changed since it expired. */
    public record ExpireImage(String repository, long repositoryVersion, String digest, List<String> tags)
            implements Command {}

    private ImageCommands() {}

    static void declare(Schema.Builder schema) {
        schema.command("ecr.putImage", FeatureLevel.V2, PutImage.class, ImageCommands::put)
                .command("ecr.deleteImages", FeatureLevel.V2, DeleteImages.class, ImageCommands::delete)
                .command("ecr.expireImage", FeatureLevel.V2, ExpireImage.class, ImageCommands::expire)
                .reply("ecr.imagesDeleted", ImagesDeleted.class);
    }

    public static Rejected alreadyExists(String repository, String digest, @Nullable String tag) {
        return new Rejected(
                ALREADY_EXISTS,
                "Image with digest '%s' and tag '%s' already exists in the repository with name '%s'"
                        .formatted(digest, tag, repository));
    }

    public static ImageIdentifier id(String digest, @Nullable String tag) {
        return ImageIdentifier.builder().imageDigest(digest).imageTag(tag).build();
    }

    /** One identifier for each tag of an image, or one without a tag. */
    public static List<ImageIdentifier> ids(StoredImage image) {
        return image.tags().isEmpty()
                ? List.of(id(image.digest(), null))
                : image.tags().stream().map(tag -> id(image.digest(), tag)).toList();
    }

    /** The image that an identifier names; null after reporting why there is none. */
    public static @Nullable StoredImage find(
            View view, String repository, ImageIdentifier id, Consumer<ImageFailure> failures) {
        String reference = id.imageDigest() != null ? id.imageDigest() : id.imageTag();
        StoredImage image = reference == null ? null : EcrState.image(view, repository, reference);
        if (reference == null) {
            failures.accept(failure(
                    id,
                    ImageFailureCode.MISSING_DIGEST_AND_TAG,
                    "Invalid request parameters: both tag and digest cannot be null"));
        } else if (id.imageDigest() != null && !ImageReference.isDigest(id.imageDigest())) {
            failures.accept(failure(
                    id,
                    ImageFailureCode.INVALID_IMAGE_DIGEST,
                    "Invalid request parameters: the image digest is malformed"));
        } else if (image == null) {
            failures.accept(failure(id, ImageFailureCode.IMAGE_NOT_FOUND, "Requested image not found"));
        } else if (id.imageTag() != null && !image.tags().contains(id.imageTag())) {
            failures.accept(
                    failure(id, ImageFailureCode.IMAGE_TAG_DOES_NOT_MATCH_DIGEST, "The image does not have this tag"));
        } else {
            return image;
        }
        return null;
    }

    private static ImageFailure failure(ImageIdentifier id, ImageFailureCode code, String reason) {
        return ImageFailure.builder()
                .imageId(id)
                .failureCode(code)
                .failureReason(reason)
                .build();
    }

    private static Reply put(Tx tx, PutImage command) {
        String name = command.repository();
        Resource<RepositoryRow> repository = REPOSITORIES.find(tx, name);
        if (repository == null) {
            return REPOSITORIES.notFound(name);
        }
        String tag = command.tag();
        StoredImage image = tx.get(IMAGES, key(name, command.digest()));
        if (image != null && (tag == null || image.tags().contains(tag))) {
            return alreadyExists(name, command.digest(), tag);
        }
        if (image == null) {
            Rejected rejection = validateNew(tx, command);
            if (rejection != null) {
                return rejection;
            }
            image = new StoredImage(
                    name, command.digest(), command.content(), command.manifest(), List.of(), 0, tx.nowMillis());
            count(tx, image, 1);
        }
        if (tag != null) {
            StoredImage holder = EcrState.image(tx, name, tag);
            if (holder != null && !repository.model().isMutable(tag)) {
                return new Rejected(
                        "ImageTagAlreadyExistsException",
                        "The image tag '%s' already exists in the '%s' repository and cannot be overwritten because the tag is immutable."
                                .formatted(tag, name));
            }
            if (image.tags().size() >= MAX_TAGS) {
                return new Rejected(EcrState.LIMIT_EXCEEDED, "An image can have at most %d tags".formatted(MAX_TAGS));
            }
            if (holder != null) {
                tx.put(IMAGES, holder.withoutTag(tag));
            }
            tx.put(TAGS, new EcrState.TagRow(name, tag, image.digest()));
            image = image.withTag(tag);
        }
        tx.put(IMAGES, image);
        return Reply.DONE;
    }

    private static @Nullable Rejected validateNew(Tx tx, PutImage command) {
        for (String digest : command.manifest().layers()) {
            if (tx.get(LAYERS, key(command.repository(), digest)) == null) {
                return LayerCommands.layerNotFound(digest);
            }
        }
        for (String digest : command.manifest().children()) {
            if (tx.get(IMAGES, key(command.repository(), digest)) == null) {
                return new Rejected(
                        "ReferencedImagesNotFoundException",
                        "The image %s does not exist in the repository".formatted(digest));
            }
        }
        return command.content().canCommit(tx) ? null : EcrState.staleContent();
    }

    /** Updates the reference counts of what an image uses. */
    private static void count(Tx tx, StoredImage image, int change) {
        image.manifest().layers().forEach(digest -> LayerCommands.count(tx, image.repository(), digest, change));
        for (String digest : image.manifest().children()) {
            StoredImage child = Check.present(tx.get(IMAGES, key(image.repository(), digest)), digest);
            tx.put(IMAGES, child.with(child.tags(), child.indexes() + change));
        }
    }

    private static Reply delete(Tx tx, DeleteImages command) {
        String name = command.repository();
        var deleted = new ArrayList<ImageIdentifier>();
        var failures = new ArrayList<ImageFailure>();
        // Indexes first, so that one request can delete an index with its images.
        Comparator<ImageIdentifier> indexesFirst = Comparator.comparing(id -> {
            StoredImage image = find(tx, name, id, _ -> {});
            return image == null || image.manifest().children().isEmpty();
        });
        for (ImageIdentifier id : command.ids().stream().sorted(indexesFirst).toList()) {
            StoredImage image = find(tx, name, id, failures::add);
            if (image == null) {
                continue;
            }
            if (id.imageTag() != null && (image.tags().size() > 1 || image.indexes() > 0)) {
                tx.remove(TAGS, key(name, id.imageTag()));
                tx.put(IMAGES, image.withoutTag(id.imageTag()));
                deleted.add(id(image.digest(), id.imageTag()));
            } else if (image.indexes() > 0) {
                failures.add(failure(
                        id,
                        ImageFailureCode.IMAGE_REFERENCED_BY_MANIFEST_LIST,
                        "Requested image referenced by manifest list"));
            } else {
                remove(tx, image);
                deleted.addAll(ids(image));
            }
        }
        return new ImagesDeleted(deleted, failures);
    }

    private static Reply expire(Tx tx, ExpireImage command) {
        Resource<RepositoryRow> repository = REPOSITORIES.find(tx, command.repository());
        StoredImage image = tx.get(IMAGES, key(command.repository(), command.digest()));
        if (repository != null
                && repository.version() == command.repositoryVersion()
                && image != null
                && image.indexes() == 0
                && image.tags().equals(command.tags())) {
            remove(tx, image);
        }
        return Reply.DONE;
    }

    private static void remove(Tx tx, StoredImage image) {
        image.tags().forEach(tag -> tx.remove(TAGS, key(image.repository(), tag)));
        tx.remove(IMAGES, key(image.repository(), image.digest()));
        count(tx, image, -1);
    }
}
