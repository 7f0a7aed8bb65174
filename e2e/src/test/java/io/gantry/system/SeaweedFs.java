package io.gantry.system;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A SeaweedFS server with an S3 endpoint on the loopback. */
final class SeaweedFs implements AutoCloseable {
    /** How many ports it uses, from that of S3 on. */
    static final int PORTS = 8;

    private final Process process;
    private final Path directory;
    private final int filerPort;

    SeaweedFs(Path directory, int s3Port, String key, String secret) throws IOException {
        this.directory = directory;
        filerPort = s3Port + 6;
        Path data = Files.createDirectories(directory.resolve("weed"));
        Path identities = Files.writeString(directory.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(key, secret));
        var command = new ArrayList<>(List.of(
                TestTools.environment("seaweedfs").resolve("bin/weed").toString(),
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=16",
                "-volume.max=200",
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=" + identities));
        int next = s3Port;
        for (String part : List.of("s3", "master", "volume", "filer")) {
            command.add("-" + part + ".port=" + next++);
            command.add("-" + part + ".port.grpc=" + next++);
        }
        process = new ProcessBuilder(command)
                .directory(data.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("weed.log").toFile())
                .start();
    }

    /** Creates the bucket named {@code bucket}, and returns a client. */
    static S3Client createBucket(int port, String key, String secret) {
        var s3 = S3Client.builder()
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .region(Region.US_EAST_1)
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret)))
                .build();
        Await.PROCESSES
                .ignoring(SdkException.class)
                .value("SeaweedFS creates a bucket", () -> s3.createBucket(r -> r.bucket("bucket")));
        return s3;
    }

    /** Sends STOP or CONT. */
    void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -s " + name + ' ' + process.pid())
                .start()
                .waitFor();
    }

    /** Mounts its file system with FUSE, until the result is closed. */
    AutoCloseable mount(Path mountPoint) throws IOException {
        Process mount = new ProcessBuilder(
                        TestTools.environment("seaweedfs").resolve("bin/weed").toString(),
                        "mount",
                        "-filer=127.0.0.1:%d.%d".formatted(filerPort, filerPort + 1),
                        "-dir=" + mountPoint,
                        "-nonempty",
                        "-umask=000",
                        "-cacheDir=" + Files.createDirectories(directory.resolve("cache")),
                        "-localSocket=" + directory.resolve("mount.sock"))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("mount.log").toFile())
                .start();
        Await.PROCESSES.until("the SeaweedFS mount", () -> {
            try {
                if (!mount.isAlive()) {
                    throw new AssertionError(Files.readString(directory.resolve("mount.log")));
                }
                return Files.getFileStore(mountPoint).type().startsWith("fuse");
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        return () -> {
            new ProcessBuilder("umount", "--lazy", mountPoint.toString())
                    .start()
                    .waitFor();
            mount.destroyForcibly().onExit().join();
        };
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
