package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long an image takes to be pushed and pulled. */
@Command(name = "registry", description = "Measure image push and pull with skopeo against docker-registry.")
final class RegistryBench implements Callable<Integer> {
    private static final int LAYERS = 5;
    private static final String OCI = "application/vnd.oci.image.";

    @Mixin
    private Options options = new Options();

    @Option(names = "--megabytes", paramLabel = "N", description = "the size of the image (default: ${DEFAULT-VALUE})")
    private int megabytes = 500;

    /** A registry with the seconds that each run took. */
    private record Registry(String repository, String login, List<Double> pushes, List<Double> pulls) {
        Registry(int port, String login) {
            this("docker://127.0.0.1:" + port + "/bench:", login, new ArrayList<>(), new ArrayList<>());
        }
    }

    @Override
    public Integer call() throws Exception {
        if (megabytes < LAYERS || options.runs() < 1) {
            throw new Unprepared("--megabytes must be at least " + LAYERS + ", and --runs at least 1.");
        }
        try (Scratch scratch = options.scratch()) {
            Registry peer = startPeer(scratch);
            var node = new Node(scratch, "node", List.of());
            node.await();
            Registry gantry = logIn(node.api());
            var memory = new Memory(node.process());
            var resident = new ArrayList<Double>();
            Report report = options.report("registry", "docker-registry");
            // The first run compiles the node's code, and is not reported.
            for (int run = 0; run <= options.runs(); run++) {
                Path image = writeImage(scratch.file("image"));
                for (Registry each : List.of(gantry, peer)) {
                    String remote = each.repository() + run;
                    each.pushes().add(copy(scratch, "dest", each, "dir:" + image, remote));
                    each.pulls().add(copy(scratch, "src", each, remote, "dir:" + scratch.file("pulled")));
                }
                resident.add(memory.resident());
            }
            int end = options.runs() + 1;
            report.add(
                    "push of " + megabytes + " MB",
                    "s",
                    gantry.pushes().subList(1, end),
                    peer.pushes().subList(1, end));
            report.add("pull", "s", gantry.pulls().subList(1, end), peer.pulls().subList(1, end));
            report.add("node's resident memory after each run", "MiB", resident, List.of());
            report.end();
        }
        return 0;
    }

    private static Registry logIn(Api api) throws IOException, InterruptedException {
        var client = new AwsClient(api);
        client.ecr("CreateRepository", JsonObject.of("repositoryName", "bench"));
        return new Registry(api.port(), client.registryLogin());
    }

    /** Unpacks the package, as installing it would start a service. */
    private static Registry startPeer(Scratch scratch) throws Exception {
        Path directory = Files.createDirectory(scratch.file("peer"));
        try {
            scratch.output(List.of(
                    "sh",
                    "-c",
                    "command -v skopeo && cd \"$0\" && apt-get -qq download docker-registry && dpkg -x ./*.deb .",
                    directory.toString()));
        } catch (IOException failure) {
            throw new Unprepared(
                    "This benchmark needs skopeo, and apt-get to download docker-registry: " + failure.getMessage());
        }
        int port = Scratch.freePorts(1);
        Path config =
                Files.writeString(directory.resolve("config.yml"), """
                version: 0.1
                log: {level: error, accesslog: {disabled: true}}
                storage: {filesystem: {rootdirectory: '%s'}}
                http: {addr: '127.0.0.1:%d'}
                """.formatted(directory.resolve("data"), port));
        scratch.start(
                "docker-registry",
                List.of(directory.resolve("usr/bin/docker-registry").toString(), "serve", config.toString()));
        Poll.until("docker-registry to listen", () -> {
            try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return true;
            } catch (IOException notYet) {
                return false;
            }
        });
        return new Registry(port, "none:none");
    }

    /** The seconds of a copy; skopeo verifies the digest of all that it reads. */
    private static double copy(Scratch scratch, String side, Registry registry, String from, String to)
            throws IOException {
        // Earlier writes must not slow this copy down.
        scratch.output(List.of("sync"));
        long begun = System.nanoTime();
        scratch.output(List.of(
                "skopeo",
                "--insecure-policy",
                "copy",
                "--quiet",
                "--" + side + "-tls-verify=false",
                "--" + side + "-creds=" + registry.login(),
                from,
                to));
        return (System.nanoTime() - begun) / 1e9;
    }

    /** Replaces the image in a directory with one of new random layers, which no registry has. */
    private Path writeImage(Path directory) throws IOException, NoSuchAlgorithmException {
        try (Stream<Path> old = Files.list(Files.createDirectories(directory))) {
            for (Path file : old.toList()) {
                Files.delete(file);
            }
        }
        var random = new SplittableRandom();
        byte[] block = new byte[1_000_000 / LAYERS];
        var layers = new JsonArray();
        Path file = directory.resolve("blob");
        for (int layer = 0; layer < LAYERS; layer++) {
            try (var out = new GZIPOutputStream(Files.newOutputStream(file), block.length) {
                {
                    def.setLevel(Deflater.NO_COMPRESSION);
                }
            }) {
                for (int i = 0; i < megabytes; i++) {
                    random.nextBytes(block);
                    out.write(block);
                }
            }
            layers.add(renameToDigest(file, "layer.v1.tar+gzip"));
        }
        JsonObject config = renameToDigest(
                Files.writeString(file, "{\"architecture\": \"amd64\", \"os\": \"linux\"}"), "config.v1+json");
        JsonObject manifest = JsonObject.of(
                "schemaVersion", 2, "mediaType", OCI + "manifest.v1+json", "config", config, "layers", layers);
        Files.writeString(directory.resolve("manifest.json"), manifest.encode());
        return directory;
    }

    /** Returns the blob's descriptor. */
    private static JsonObject renameToDigest(Path file, String type) throws IOException, NoSuchAlgorithmException {
        MessageDigest hash = MessageDigest.getInstance("SHA-256");
        long size = Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), hash));
        String hex = HexFormat.of().formatHex(hash.digest());
        Files.move(file, file.resolveSibling(hex));
        return JsonObject.of("mediaType", OCI + type, "digest", "sha256:" + hex, "size", size);
    }
}
