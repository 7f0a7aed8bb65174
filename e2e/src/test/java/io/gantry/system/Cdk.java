package io.gantry.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the CDK's command line against the shared installation, with a copy of the example. */
final class Cdk {
    private final SharedInstallation installation;
    private final String region;
    private final Path directory;

    Cdk(String region, Path directory) throws IOException, InterruptedException {
        this.installation = SharedInstallation.get();
        this.region = region;
        this.directory = directory;
        for (String source : List.of("../examples/cdk", "src/test/cdk")) {
            installation.run(
                    region,
                    directory,
                    "sh",
                    "-c",
                    "tar -C \"$0\" --exclude node_modules --exclude cdk.out -c . | tar -x",
                    Path.of(source).toAbsolutePath().toString());
        }
        installation.run(region, directory, "sh", "-c", "cp \"$(command -v busybox)\" image/");
        Files.createSymbolicLink(
                directory.resolve("node_modules"), TestTools.environment("cdk").resolve("node_modules"));
    }

    /** Fails unless the command succeeds; returns its output. */
    String run(String... arguments) throws IOException, InterruptedException {
        return run(0, arguments);
    }

    String runFailing(String... arguments) throws IOException, InterruptedException {
        return run(1, arguments);
    }

    /** Deploys the app, and returns the outputs of its stack. */
    JsonNode deploy(String... options) throws IOException, InterruptedException {
        run(Stream.concat(
                        Stream.of("deploy", "--require-approval=never", "--outputs-file=outputs.json"),
                        Stream.of(options))
                .toArray(String[]::new));
        return JsonMapper.shared()
                .readTree(directory.resolve("outputs.json"))
                .iterator()
                .next();
    }

    private String run(int exitCode, String... arguments) throws IOException, InterruptedException {
        var line = new ArrayList<>(List.of(
                "env",
                "CDK_HOME=" + directory.resolve("home"),
                "DOCKER_CONFIG=" + directory.resolve("docker"),
                "CDK_DISABLE_CLI_TELEMETRY=true",
                "CDK_DISABLE_VERSION_CHECK=true",
                "NODE_OPTIONS=--require ./loopback-only.js",
                "sh",
                "-c",
                "node_modules/.bin/cdk --no-color --no-notices \"$@\"; test $? = \"$0\"",
                String.valueOf(exitCode)));
        line.addAll(List.of(arguments));
        return installation.run(region, directory, line.toArray(String[]::new));
    }
}
