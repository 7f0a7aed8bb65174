package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Runs a stack of {@code src/test/terraform} with OpenTofu against the shared installation. */
final class Terraform {
    private final SharedInstallation installation;
    private final String region;
    private final Path directory;
    private final Path tools;
    private List<String> wrapper = List.of();

    /**
     * Copies a stack to {@code directory} and initializes it.
     *
     * @param stack a path relative to {@code src/test/terraform}
     * @param provider the major version of the AWS provider, 5 or 6
     */
    Terraform(String stack, int provider, String region, Path directory) throws IOException, InterruptedException {
        this.installation = SharedInstallation.get();
        this.region = region;
        this.directory = directory;
        this.tools = TestTools.environment("terraform-" + provider);
        installation.run(
                region,
                directory,
                "cp",
                "-R",
                Path.of("src/test/terraform").resolve(stack).toAbsolutePath() + "/.",
                ".");
        tofu("init", "-plugin-dir=" + tools.resolve("plugins"));
        removeChecksums(directory);
    }

    /** With a checksum in the lock file, every command would hash the provider, over 1 GB, again. */
    static void removeChecksums(Path directory) throws IOException {
        Path lock = directory.resolve(".terraform.lock.hcl");
        Files.writeString(lock, Files.readString(lock).replaceAll("hashes = \\[[^]]*]", ""));
    }

    /**
     * Runs later commands in a mount namespace where only localhost and S3 Control's name resolve, to the loopback.
     * Provider 6 needs that name for a bucket's tags.
     */
    void resolveS3Control() throws IOException {
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost 000000000000.127.0.0.1\n");
        Files.writeString(directory.resolve("nsswitch.conf"), "hosts: files\n");
        wrapper = List.of(
                "unshare",
                "--map-root-user",
                "--mount",
                "sh",
                "-ec",
                "for file in hosts nsswitch.conf; do mount --bind $file /etc/$file; done; exec \"$@\"",
                "sh");
    }

    /** Applies the stack and requires a second plan to be empty. */
    void apply(String... options) throws IOException, InterruptedException {
        tofu(
                "apply",
                Stream.concat(Stream.of("-auto-approve"), Stream.of(options)).toArray(String[]::new));
        tofu(
                "plan",
                Stream.concat(Stream.of("-detailed-exitcode"), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Plans the stack as if nothing existed yet, and returns the plan in JSON. */
    Path plan(String... options) throws IOException, InterruptedException {
        tofu(
                "plan",
                Stream.concat(Stream.of("-state=empty.tfstate", "-out=plan"), Stream.of(options))
                        .toArray(String[]::new));
        installation.run(
                region,
                directory,
                "sh",
                "-c",
                "\"$0\" show -json plan > plan.json",
                tools.resolve("bin/tofu").toString());
        return directory.resolve("plan.json");
    }

    /** Applies the stack, and returns the addresses of the resources that have failed. */
    Set<String> failedResources(String option) throws IOException, InterruptedException {
        installation.run(
                region,
                directory,
                "sh",
                "-c",
                "\"$0\" apply -json -auto-approve \"$1\" > apply.json || true",
                tools.resolve("bin/tofu").toString(),
                option);
        return Files.readAllLines(directory.resolve("apply.json")).stream()
                .filter(line -> line.startsWith("{"))
                .map(JsonMapper.shared()::readTree)
                .filter(message -> message.path("type").asString().equals("apply_errored"))
                .map(message -> message.at("/hook/resource/addr").asString())
                .collect(Collectors.toSet());
    }

    /** An output of one line; warnings may come before it. */
    String output(String name) throws IOException, InterruptedException {
        return installation
                .run(region, directory, tools.resolve("bin/tofu").toString(), "output", "-raw", name)
                .lines()
                .toList()
                .getLast();
    }

    void destroy() throws IOException, InterruptedException {
        assertThat(tofu("destroy", "-auto-approve")).contains("Destroy complete!");
    }

    private String tofu(String command, String... options) throws IOException, InterruptedException {
        var line = new ArrayList<>(List.of(tools.resolve("bin/tofu").toString(), command, "-no-color", "-input=false"));
        line.addAll(List.of(options));
        line.addAll(0, wrapper);
        return installation.run(region, directory, line.toArray(String[]::new));
    }
}
