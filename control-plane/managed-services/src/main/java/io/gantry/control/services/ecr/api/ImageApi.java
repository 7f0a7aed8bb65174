package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.api.EcrRequests.PAGING;
import static io.gantry.control.services.ecr.api.EcrRequests.onRepository;

import io.gantry.common.check.Check;
import io.gantry.common.model.ImageReference;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.content.StoreException;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.ImageCommands;
import io.gantry.control.services.ecr.core.Layer;
import io.gantry.control.services.ecr.core.Manifest;
import io.gantry.control.services.ecr.core.StoredImage;
import io.gantry.control.services.ecr.store.OpenRepository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecr.model.BatchCheckLayerAvailabilityRequest;
import software.amazon.awssdk.services.ecr.model.BatchCheckLayerAvailabilityResponse;
import software.amazon.awssdk.services.ecr.model.BatchDeleteImageRequest;
import software.amazon.awssdk.services.ecr.model.BatchDeleteImageResponse;
import software.amazon.awssdk.services.ecr.model.BatchGetImageRequest;
import software.amazon.awssdk.services.ecr.model.BatchGetImageResponse;
import software.amazon.awssdk.services.ecr.model.DescribeImagesFilter;
import software.amazon.awssdk.services.ecr.model.DescribeImagesRequest;
import software.amazon.awssdk.services.ecr.model.DescribeImagesResponse;
import software.amazon.awssdk.services.ecr.model.Image;
import software.amazon.awssdk.services.ecr.model.ImageDetail;
import software.amazon.awssdk.services.ecr.model.ImageFailure;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;
import software.amazon.awssdk.services.ecr.model.ImageScanStatus;
import software.amazon.awssdk.services.ecr.model.ImageStatus;
import software.amazon.awssdk.services.ecr.model.ImageStatusFilter;
import software.amazon.awssdk.services.ecr.model.LayerAvailability;
import software.amazon.awssdk.services.ecr.model.LayerFailure;
import software.amazon.awssdk.services.ecr.model.LayerFailureCode;
import software.amazon.awssdk.services.ecr.model.ListImagesFilter;
import software.amazon.awssdk.services.ecr.model.ListImagesRequest;
import software.amazon.awssdk.services.ecr.model.ListImagesResponse;
import software.amazon.awssdk.services.ecr.model.PutImageRequest;
import software.amazon.awssdk.services.ecr.model.PutImageResponse;
import software.amazon.awssdk.services.ecr.model.ScanStatus;
import software.amazon.awssdk.services.ecr.model.TagStatus;

/** Lists, reads, tags and deletes images. */
public record ImageApi(EcrRequests requests) {
    private static final long MAX_RESPONSE_BYTES = 16L << 20;

    public void declare(ServiceApi service) {
        onRepository(service.write(PutImageRequest.class, this::put))
                .sensitive()
                .withoutEffect("imageManifestMediaType");
        onRepository(service.read(BatchGetImageRequest.class, this::get)).withoutEffect("acceptedMediaTypes");
        onRepository(service.write(BatchDeleteImageRequest.class, this::delete));
        onRepository(service.read(ListImagesRequest.class, this::list));
        onRepository(service.read(DescribeImagesRequest.class, this::describe));
        onRepository(service.read(BatchCheckLayerAvailabilityRequest.class, this::checkLayers));
    }

    private SdkPojo put(RequestContext context, PutImageRequest request) {
        OpenRepository repository = requests.open(context, request);
        OpenRepository.Put put;
        try {
            put = repository.putImage(
                    request.imageManifest().getBytes(StandardCharsets.UTF_8),
                    request.imageTag(),
                    request.imageDigest());
        } catch (IOException failure) {
            throw storeError(failure);
        }
        if (!put.changed()) {
            throw AwsErrors.of(ImageCommands.alreadyExists(repository.name(), put.digest(), request.imageTag()));
        }
        return PutImageResponse.builder()
                .image(image(
                        repository,
                        ImageCommands.id(put.digest(), request.imageTag()),
                        put.manifest(),
                        request.imageManifest()))
                .build();
    }

    private static RuntimeException storeError(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (StoreException.isLost(failure)) {
            return AwsErrors.dataLost(message);
        }
        return failure instanceof StoreException store && store.kind() == StoreException.Kind.FULL
                ? AwsErrors.of("LimitExceededException", message)
                : AwsErrors.unavailable(message);
    }

    private static Image image(OpenRepository repository, ImageIdentifier id, Manifest manifest, String text) {
        return Image.builder()
                .registryId(repository.id().region().account())
                .repositoryName(repository.name())
                .imageId(id)
                .imageManifestMediaType(manifest.mediaType())
                .imageManifest(text)
                .build();
    }

    private SdkPojo get(RequestContext context, BatchGetImageRequest request) {
        OpenRepository repository = requests.open(context, request);
        var images = new ArrayList<Image>();
        var failures = new ArrayList<ImageFailure>();
        long total = 0;
        for (ImageIdentifier id : request.imageIds()) {
            StoredImage found = ImageCommands.find(repository.state(), repository.name(), id, failures::add);
            if (found == null) {
                continue;
            }
            total += found.content().size();
            if (total > MAX_RESPONSE_BYTES) {
                throw AwsErrors.of(
                        "LimitExceededException",
                        "The manifests exceed %d bytes. Ask for fewer images.".formatted(MAX_RESPONSE_BYTES));
            }
            var text = new ByteArrayOutputStream();
            try {
                repository.read(List.of(found.content()), 0, found.content().size(), text);
            } catch (IOException failure) {
                throw storeError(failure);
            }
            images.add(image(
                    repository,
                    id.imageTag() == null
                            ? ImageCommands.ids(found).getFirst()
                            : ImageCommands.id(found.digest(), id.imageTag()),
                    found.manifest(),
                    text.toString(StandardCharsets.UTF_8)));
        }
        return BatchGetImageResponse.builder().images(images).failures(failures).build();
    }

    private SdkPojo delete(RequestContext context, BatchDeleteImageRequest request) {
        OpenRepository repository = requests.open(context, request);
        var deleted = (ImageCommands.ImagesDeleted)
                repository.commit(new ImageCommands.DeleteImages(repository.name(), request.imageIds()));
        return BatchDeleteImageResponse.builder()
                .imageIds(deleted.ids())
                .failures(deleted.failures())
                .build();
    }

    private static Predicate<StoredImage> filter(@Nullable TagStatus tags, @Nullable ImageStatusFilter status) {
        boolean active = status == null || status == ImageStatusFilter.ACTIVE || status == ImageStatusFilter.ANY;
        return image -> active && tags != (image.tags().isEmpty() ? TagStatus.TAGGED : TagStatus.UNTAGGED);
    }

    private SdkPojo list(RequestContext context, ListImagesRequest request) {
        OpenRepository repository = requests.open(context, request);
        ListImagesFilter filter = Objects.requireNonNullElse(
                request.filter(), ListImagesFilter.builder().build());
        Pages pages = PAGING.of(request);
        String last = Objects.requireNonNullElse(pages.last(key -> key), "");
        Function<ImageIdentifier, String> key =
                id -> id.imageDigest() + '/' + Objects.requireNonNullElse(id.imageTag(), "");
        // Without the end of its digest, the last image is listed again, for its further tags.
        String before = last.substring(0, Math.max(0, last.indexOf('/') - 1));
        var page = pages.cut(
                EcrState.rows(repository.state(), EcrState.IMAGES, repository.name(), before)
                        .filter(filter(filter.tagStatus(), filter.imageStatus()))
                        .flatMap(image -> ImageCommands.ids(image).stream().sorted(Comparator.comparing(key)))
                        .filter(id -> key.apply(id).compareTo(last) > 0),
                key);
        return ListImagesResponse.builder()
                .imageIds(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private SdkPojo describe(RequestContext context, DescribeImagesRequest request) {
        OpenRepository repository = requests.open(context, request);
        DescribeImagesFilter filter = Objects.requireNonNullElse(
                request.filter(), DescribeImagesFilter.builder().build());
        Pages pages = PAGING.of(request);
        String last = Objects.requireNonNullElse(pages.last(digest -> digest), "");
        Stream<StoredImage> images = request.imageIds().isEmpty()
                ? EcrState.rows(repository.state(), EcrState.IMAGES, repository.name(), last)
                : request.imageIds().stream()
                        .map(id -> require(repository, id))
                        .distinct()
                        .sorted(Comparator.comparing(StoredImage::digest))
                        .filter(image -> image.digest().compareTo(last) > 0);
        var page = pages.cut(images.filter(filter(filter.tagStatus(), filter.imageStatus())), StoredImage::digest);
        return DescribeImagesResponse.builder()
                .imageDetails(page.map(image -> detail(repository, image)))
                .nextToken(page.nextToken())
                .build();
    }

    private static StoredImage require(OpenRepository repository, ImageIdentifier id) {
        StoredImage image = ImageCommands.find(repository.state(), repository.name(), id, _ -> {});
        if (image == null) {
            throw AwsErrors.of(
                    "ImageNotFoundException",
                    "The image with imageId {imageDigest:'%s', imageTag:'%s'} does not exist within the repository with name '%s'"
                            .formatted(id.imageDigest(), id.imageTag(), repository.name()));
        }
        return image;
    }

    private static ImageDetail detail(OpenRepository repository, StoredImage image) {
        // The size of an index is that of its largest image.
        long size = image.manifest().children().stream()
                .mapToLong(digest -> Check.present(repository.image(digest), digest)
                        .manifest()
                        .size())
                .max()
                .orElse(image.manifest().size());
        return ImageDetail.builder()
                .registryId(repository.id().region().account())
                .repositoryName(repository.name())
                .imageDigest(image.digest())
                .imageTags(image.tags().isEmpty() ? null : image.tags())
                .imageSizeInBytes(size)
                .imagePushedAt(Instant.ofEpochMilli(image.pushedAtMillis()))
                .imageManifestMediaType(image.manifest().mediaType())
                .artifactMediaType(image.manifest().artifactType())
                .imageStatus(ImageStatus.ACTIVE)
                .imageScanStatus(scanStatus(repository))
                .build();
    }

    /** Null unless a scan was asked for. An image without findings must not look clean. */
    private static @Nullable ImageScanStatus scanStatus(OpenRepository repository) {
        return repository.row().model().settings().imageScanningConfiguration().scanOnPush()
                        || RegistryApi.hasScanningRules(repository.state())
                ? ImageScanStatus.builder()
                        .status(ScanStatus.UNSUPPORTED_IMAGE)
                        .description(RepositoryApi.NOT_SCANNED)
                        .build()
                : null;
    }

    private SdkPojo checkLayers(RequestContext context, BatchCheckLayerAvailabilityRequest request) {
        OpenRepository repository = requests.open(context, request);
        var layers = new ArrayList<software.amazon.awssdk.services.ecr.model.Layer>();
        var failures = new ArrayList<LayerFailure>();
        for (String digest : request.layerDigests()) {
            Layer layer = repository.availableLayer(digest);
            if (ImageReference.isDigest(digest)) {
                layers.add(software.amazon.awssdk.services.ecr.model.Layer.builder()
                        .layerDigest(digest)
                        .layerAvailability(layer == null ? LayerAvailability.UNAVAILABLE : LayerAvailability.AVAILABLE)
                        .layerSize(layer == null ? null : layer.size())
                        .build());
            } else {
                failures.add(LayerFailure.builder()
                        .layerDigest(digest)
                        .failureCode(LayerFailureCode.INVALID_LAYER_DIGEST)
                        .failureReason("The digest is malformed")
                        .build());
            }
        }
        return BatchCheckLayerAvailabilityResponse.builder()
                .layers(layers)
                .failures(failures)
                .build();
    }
}
