package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;

import io.gantry.common.model.ImageReference;
import io.gantry.common.stream.FunctionCalls;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.store.TaskImages;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.s3.api.ObjectReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ecr.model.BatchGetImageRequest;
import software.amazon.awssdk.services.ecr.model.BatchGetImageResponse;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;
import software.amazon.awssdk.services.lambda.model.FunctionCode;

/** Validates a function's code, and copies it to the object store. */
public record CodeUploads(Authorizer authorizer) {
    private static final int MAX_INDEX_BYTES = 16 << 20;
    private static final int MAX_TRAILER_BYTES = 22 + 65_535;

    FunctionRevision.Code store(RequestContext context, FunctionCode code, boolean ofImage) {
        INVALID.unless(
                Stream.of(code.zipFile(), code.s3Bucket(), code.imageUri())
                                        .filter(Objects::nonNull)
                                        .count()
                                == 1
                        && (code.s3Bucket() == null) == (code.s3Key() == null)
                        && ofImage == (code.imageUri() != null),
                "Please provide a source for function code: ImageUri for the PackageType Image, else either ZipFile or S3Bucket and S3Key.");
        if (ofImage) {
            return image(context, code.imageUri());
        }
        try {
            Path file = Files.createTempFile("gantry-function", ".zip");
            try {
                String digest = download(context, code, file);
                validate(file);
                try (InputStream in = Files.newInputStream(file)) {
                    String account = context.region().account();
                    return new FunctionRevision.Code(
                            context.node().contents(account, account).write(in), null, null, digest);
                }
            } finally {
                context.log().restartTimeout();
                Files.delete(file);
            }
        } catch (ZipException | EOFException malformed) {
            throw INVALID.apply("Could not unzip uploaded file: " + malformed.getMessage());
        } catch (IOException | NoSuchAlgorithmException failure) {
            throw AwsErrors.unavailable("The code was not stored: " + failure.getMessage());
        }
    }

    private String download(RequestContext context, FunctionCode code, Path file)
            throws IOException, NoSuchAlgorithmException {
        try (var out = new DigestOutputStream(Files.newOutputStream(file), MessageDigest.getInstance("SHA-256"))) {
            if (code.zipFile() != null) {
                code.zipFile().asInputStream().transferTo(out);
            } else {
                copyFromS3(context, code, out);
            }
            return Base64.getEncoder().encodeToString(out.getMessageDigest().digest());
        } catch (AwsServiceException error) {
            throw NodeCalls.isRetryable(error)
                    ? error
                    : INVALID.apply("Error occurred while GetObject. S3 Error Code: %s. S3 Error Message: %s"
                            .formatted(
                                    error.awsErrorDetails().errorCode(),
                                    error.awsErrorDetails().errorMessage()));
        }
    }

    private void copyFromS3(RequestContext context, FunctionCode code, OutputStream target) {
        new ObjectReader(context.node(), authorizer)
                .copy(
                        context.caller().identity(),
                        code.s3Bucket(),
                        code.s3Key(),
                        code.s3ObjectVersion(),
                        FunctionCalls.MAX_UNZIPPED_BYTES,
                        target);
    }

    private static void validate(Path file) throws IOException {
        String tooMany = "A zip file can have at most " + FunctionCalls.MAX_FILES + " entries.";
        INVALID.unless(indexBytes(file) <= MAX_INDEX_BYTES, tooMany);
        try (var zip = new ZipFile(file.toFile(), StandardCharsets.ISO_8859_1)) {
            INVALID.unless(zip.size() > 0, "Uploaded file must be a non-empty zip");
            INVALID.unless(zip.size() <= FunctionCalls.MAX_FILES, tooMany);
            INVALID.unless(
                    zip.stream().mapToDouble(ZipEntry::getSize).sum() <= FunctionCalls.MAX_UNZIPPED_BYTES,
                    "Unzipped size must be smaller than " + FunctionCalls.MAX_UNZIPPED_BYTES + " bytes");
            INVALID.unless(
                    zip.stream().noneMatch(entry -> ('/' + entry.getName() + '/').contains("/../")),
                    "A path in the zip file contains '..'.");
        }
    }

    /** The size of the central directory, which readers load at once. */
    private static long indexBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - MAX_TRAILER_BYTES));
            byte[] tail = in.readAllBytes();
            int end = new String(tail, StandardCharsets.ISO_8859_1).lastIndexOf("PK\5\6", tail.length - ZipFile.ENDHDR);
            return end < 0
                    ? 0
                    : Integer.toUnsignedLong(
                            ByteBuffer.wrap(tail).order(ByteOrder.LITTLE_ENDIAN).getInt(end + ZipFile.ENDSIZ));
        }
    }

    /** The caller must be able to read an image of this installation, which is then pinned. */
    private static FunctionRevision.Code image(RequestContext context, String uri) {
        INVALID.unless(uri.matches("[\\w.:/@-]{1,255}"), "Source image is not valid. Provide a valid source image.");
        RepositoryId repository = TaskImages.locate(context.node().replica().state(), context.region(), uri);
        if (repository == null) {
            return new FunctionRevision.Code(null, uri, uri, "");
        }
        var named = ImageReference.parse(uri);
        var found = (BatchGetImageResponse) context.forward(
                "image",
                BatchGetImageRequest.builder()
                        .registryId(repository.region().account())
                        .repositoryName(repository.name())
                        .imageIds(imageId(named))
                        .build());
        INVALID.unless(
                !found.images().isEmpty()
                        && repository.region().region().equals(context.region().region()),
                "Source image " + uri + " does not exist in this region. Provide a valid source image.");
        String digest = found.images().getFirst().imageId().imageDigest();
        return new FunctionRevision.Code(null, uri, named.pinnedTo(digest), digest.replace("sha256:", ""));
    }

    private static ImageIdentifier imageId(ImageReference reference) {
        return ImageIdentifier.builder()
                .imageDigest(reference.digest())
                .imageTag(reference.digest() == null ? Objects.requireNonNullElse(reference.tag(), "latest") : null)
                .build();
    }
}
