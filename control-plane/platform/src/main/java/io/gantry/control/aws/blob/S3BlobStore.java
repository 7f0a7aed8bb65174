package io.gantry.control.aws.blob;

import io.gantry.control.kernel.blob.BlobStore;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Keeps blobs as objects in a bucket that all nodes share. */
public final class S3BlobStore implements BlobStore, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Where the objects are.
     *
     * @param prefix of all keys; empty or ending in a slash
     */
    public record Location(URI endpoint, String bucket, String prefix) {
        /** Reads {@code https://host/bucket} or {@code https://host/bucket/prefix}. */
        public static Location parse(String url) {
            if (!url.matches("https?://[^/@?#]+(/[\\w.-]+)+/?")) {
                throw new IllegalArgumentException("expected https://host/bucket or https://host/bucket/prefix");
            }
            URI uri = URI.create(url.endsWith("/") ? url : url + '/');
            String[] path = uri.getPath().split("/", 3);
            return new Location(URI.create(uri.getScheme() + "://" + uri.getAuthority()), path[1], path[2]);
        }
    }

    /** The bucket and the key that signs requests for it. */
    public record Config(Location location, String region, String accessKey, String secretKey) {
        @Override
        public String toString() {
            return location.toString();
        }
    }

    private final S3Client s3;
    private final String bucket;
    private final String keyPrefix;

    public S3BlobStore(Config config) {
        bucket = config.location().bucket();
        keyPrefix = config.location().prefix();
        var key = AwsBasicCredentials.create(config.accessKey(), config.secretKey());
        s3 = S3Client.builder()
                .endpointOverride(config.location().endpoint())
                .region(Region.of(config.region()))
                .credentialsProvider(StaticCredentialsProvider.create(key))
                .forcePathStyle(true)
                // Not every compatible server knows trailing checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .httpClientBuilder(UrlConnectionHttpClient.builder().socketTimeout(TIMEOUT))
                .overrideConfiguration(client -> client.apiCallTimeout(TIMEOUT))
                .build();
    }

    @Override
    public void put(String id, byte[] content) throws IOException {
        call(() -> s3.putObject(put -> put.bucket(bucket).key(keyPrefix + id), RequestBody.fromBytes(content)));
    }

    @Override
    public byte[] read(String id, int position, int length) throws IOException {
        String range = "bytes=" + position + '-' + (position + length - 1);
        byte[] content = call(() -> s3.getObjectAsBytes(
                        get -> get.bucket(bucket).key(keyPrefix + id).range(range)))
                .asByteArrayUnsafe();
        if (content.length != length) {
            throw new EOFException("blob " + id + " is truncated");
        }
        return content;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return call(() -> objects(prefix).map(this::id).toList());
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        return call(() -> objects("").collect(Collectors.toMap(this::id, S3Object::size)));
    }

    private Stream<S3Object> objects(String prefix) {
        return s3
                .listObjectsV2Paginator(
                        list -> list.bucket(bucket).prefix(keyPrefix + prefix).delimiter("/"))
                .contents()
                .stream();
    }

    private String id(S3Object object) {
        return object.key().substring(keyPrefix.length());
    }

    @Override
    public void delete(String id) throws IOException {
        call(() -> s3.deleteObject(delete -> delete.bucket(bucket).key(keyPrefix + id)));
    }

    @Override
    public boolean isShared() {
        return true;
    }

    private static <T> T call(Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException absent) {
            throw new NoSuchFileException("a blob is missing in the bucket");
        } catch (SdkException failed) {
            throw new IOException("the S3 request failed", failed);
        }
    }

    @Override
    public void close() {
        s3.close();
    }
}
