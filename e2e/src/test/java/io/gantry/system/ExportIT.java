package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.config.CredentialsProfile;
import io.gantry.common.net.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports the cluster of {@code export.py} from an installation of one node, which it can wipe. */
@Tag("tools")
final class ExportIT {
    private static final String SCRIPT =
            Path.of("src/test/clients/export.py").toAbsolutePath().toString();

    @TempDir
    private Path directory;

    private GantryScript gantry;
    private int port;

    @AfterEach
    void stop() throws Exception {
        gantry.run("down");
    }

    @Test
    void theTemplateRecreatesTheCluster() throws Exception {
        start("first");
        run("python3", SCRIPT, "create");
        String before = run("python3", SCRIPT, "describe");
        String report = export("cloudformation", "shop.json");
        assertThat(report)
                .contains(
                        "Must exist",
                        "secret:shop/db-",
                        "parameter /shop/key",
                        "certificate arn:",
                        "file system fs-",
                        "Left out",
                        "EBS volumes of service api");
        assertThat(directory.resolve("shop.json"))
                .content()
                .doesNotContain("hidden-")
                .doesNotContainPattern(
                        "\\b(vpc|subnet|sg|rtb|igw|nat)-[0-9a-f]{8}|arn:aws:(elasticloadbalancing|ecs|autoscaling)");
        assertThat(gantry.run("export", "--cluster", "typo"))
                .isEqualTo(new GantryScript.Result(1, "There is no cluster typo in us-east-1.\n"));

        stop();
        start("second");
        run("python3", SCRIPT, "deploy", "shop.json");

        assertThat(Files.writeString(directory.resolve("after.json"), run("python3", SCRIPT, "describe")))
                .hasContent(before);
    }

    @Test
    void thePlanAfterTheImportIsEmpty() throws Exception {
        start("first");
        run("python3", SCRIPT, "create");
        String before = run("python3", SCRIPT, "describe");
        assertThat(export("terraform", "main.tf")).contains("the import of aws_appautoscaling_scheduled_action.");
        Path tools = TestTools.environment("terraform-6");
        String tofu = tools.resolve("bin/tofu").toString();

        run(tofu, "init", "-plugin-dir=" + tools.resolve("plugins"));
        assertThat(run(tofu, "apply", "-no-color", "-auto-approve"))
                .contains(" imported, 1 added, 0 changed, 0 destroyed");
        run(tofu, "plan", "-no-color", "-detailed-exitcode");

        assertThat(Files.writeString(directory.resolve("after.json"), run("python3", SCRIPT, "describe")))
                .hasContent(before);
    }

    private void start(String home) throws Exception {
        port = TestPorts.reserve(10);
        gantry = new GantryScript(
                directory,
                directory.resolve(home),
                Path.of(System.getProperty("gantry.distribution")),
                Path.of(System.getProperty("java.home")));
        GantryScript.Result up = gantry.run("up", "--nodes=1", "--workers=0", "--engine=process", "--port=" + port);
        assertThat(up.code()).as(up.output()).isZero();
    }

    /** Returns standard error. */
    private String export(String format, String file) throws Exception {
        return run(
                "sh",
                "-c",
                "\"$0\" export --cluster shop --format \"$1\" >\"$2\"",
                System.getProperty("gantry.script"),
                format,
                file);
    }

    private String run(String... command) throws Exception {
        Path output = Files.createTempFile(directory, "client", ".txt");
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        var key = CredentialsProfile.read(gantry.home().resolve("data/n1/root-credentials"));
        builder.environment()
                .putAll(Map.of(
                        "AWS_ENDPOINT_URL",
                        "http://127.0.0.1:" + port,
                        "AWS_DEFAULT_REGION",
                        "us-east-1",
                        "AWS_ACCESS_KEY_ID",
                        key.accessKeyId(),
                        "AWS_SECRET_ACCESS_KEY",
                        key.secretAccessKey(),
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "GANTRY_HOME",
                        gantry.home().toString(),
                        "GANTRY_DISTRIBUTION",
                        gantry.program().toString(),
                        "GANTRY_JAVA_HOME",
                        gantry.java().toString()));
        Process process = builder.start();
        boolean ended = process.waitFor(5, TimeUnit.MINUTES);
        process.destroyForcibly();
        String text = Files.readString(output);
        assertThat(ended && process.exitValue() == 0)
                .as("%s%n%s", List.of(command), text)
                .isTrue();
        return text;
    }
}
