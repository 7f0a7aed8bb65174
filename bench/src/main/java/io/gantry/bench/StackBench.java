package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What CloudFormation adds to the start of a service, and how it scales with a template's size. */
@Command(
        name = "stack",
        description = {
            "Measure CloudFormation stack creation.",
            "Compares a web stack with the startup of its tasks, and 500 resources with 100."
        })
final class StackBench implements Callable<Integer> {
    private static final int WEB_TASKS = 2;
    private static final int CHAINS = 10;

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--template",
            paramLabel = "FILE",
            description = "template of the web stack (default: ${DEFAULT-VALUE})")
    private Path template = Path.of("examples/cloudformation/web.yaml");

    @Override
    public Integer call() throws Exception {
        if (!Files.isReadable(template)) {
            throw new Unprepared("Cannot read " + template + "; name the example with --template.");
        }
        Report report = options.report("stack", "its tasks, or 100 resources");
        try (Scratch scratch = options.scratch()) {
            var client = new AwsClient(LocalInstallation.start(scratch, "quickstart", 1, 1, "docker")
                    .api());
            var web = new ArrayList<Double>();
            var tasks = new ArrayList<Double>();
            var small = new ArrayList<Double>();
            var large = new ArrayList<Double>();
            for (int run = 0; run < options.runs(); run++) {
                Instant start = Instant.now();
                String id = create(client, Files.readString(template));
                tasks.add(secondsUntilHealthy(client, id));
                web.add(finish(client, id, start));
                small.add(createGroups(client, 100));
                large.add(createGroups(client, 500));
            }
            report.add("web stack, beside its tasks becoming healthy", "s", web, tasks);
            report.add("500 resources, beside 100", "s", large, small);
        }
        report.end();
        return 0;
    }

    private static double createGroups(AwsClient client, int count) throws Exception {
        var resources = new JsonObject();
        for (int i = 0; i < count; i++) {
            resources.put(
                    "G" + i,
                    JsonObject.of(
                            "Type",
                            "AWS::Logs::LogGroup",
                            "DependsOn",
                            i < CHAINS ? List.of() : List.of("G" + (i - CHAINS))));
        }
        Instant start = Instant.now();
        return finish(
                client, create(client, JsonObject.of("Resources", resources).encode()), start);
    }

    private static String create(AwsClient client, String body) throws Exception {
        return client.cloudFormation(
                        "CreateStack&StackName=bench&Capabilities.member.1=CAPABILITY_IAM&TemplateBody="
                                + URLEncoder.encode(body, StandardCharsets.UTF_8),
                        "StackId")
                .getFirst();
    }

    /** From the creation of the service until all its targets are healthy. */
    private static double secondsUntilHealthy(AwsClient client, String id) throws Exception {
        String resources = "DescribeStackResources&StackName=" + id;
        Poll.until(
                "the service",
                () -> client.cloudFormation(resources, "LogicalResourceId").contains("Service"));
        Instant start = Instant.now();
        String group = client.cloudFormation(
                        "DescribeStackResource&LogicalResourceId=TargetGroup&StackName=" + id, "PhysicalResourceId")
                .getFirst();
        Poll.until(
                "healthy targets",
                () -> Collections.frequency(
                                client.elb("DescribeTargetHealth&TargetGroupArn=" + group, "State"), "healthy")
                        == WEB_TASKS);
        return secondsSince(start);
    }

    /** Waits for a stack's creation, then deletes it, and returns how long the creation took. */
    private static double finish(AwsClient client, String id, Instant start) throws Exception {
        await(client, id, "CREATE_COMPLETE");
        double seconds = secondsSince(start);
        client.cloudFormation("DeleteStack&StackName=" + id, "RequestId");
        await(client, id, "DELETE_COMPLETE");
        return seconds;
    }

    private static void await(AwsClient client, String id, String status) throws Exception {
        Poll.until(
                status,
                () -> client.cloudFormation("DescribeStacks&StackName=" + id, "StackStatus")
                        .contains(status));
    }

    private static double secondsSince(Instant start) {
        return Duration.between(start, Instant.now()).toMillis() / 1e3;
    }
}
