package io.gantry.bench;

import io.gantry.common.check.Check;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Invokes a function through Gantry, and the same runtime in a plain container through a minimal Runtime API. */
@Command(
        name = "function",
        description = {
            "Measure cold and warm invocations of a Lambda function.",
            "Compares with the same runtime in a plain container."
        })
final class FunctionBench implements Callable<Integer> {
    private static final String CODE = "exports.handler = async () => 7;";
    private static final int INVOCATIONS = 1_000;

    @Mixin
    private Options options = new Options();

    @Override
    public Integer call() throws Exception {
        Report report = options.report("function", "a plain container");
        var ours = new ArrayList<List<Double>>();
        var theirs = new ArrayList<List<Double>>();
        try (Scratch scratch = options.scratch()) {
            String image = Containers.builtImage(scratch, "nodejs");
            Files.writeString(Files.createDirectory(scratch.file("code")).resolve("index.js"), CODE);
            var client = new AwsClient(
                    LocalInstallation.start(scratch, "up", 1, 1, "docker").api());
            String role = client.query(
                            "iam",
                            "Version=2010-05-08&Action=CreateRole&RoleName=bench&AssumeRolePolicyDocument={\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"sts:AssumeRole\",\"Principal\":{\"Service\":\"lambda.amazonaws.com\"}}}",
                            "Arn")
                    .getFirst();
            client.query(
                    "iam",
                    "Version=2010-05-08&Action=AttachRolePolicy&RoleName=bench&PolicyArn=arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole",
                    "RequestId");
            for (int run = 0; run <= Math.max(1, options.runs()); run++) {
                String name = "f" + run;
                createFunction(client, role, name);
                ours.add(measure(System.nanoTime(), () -> client.lambda('/' + name + "/invocations", JsonObject.of())));
                theirs.add(plain(scratch, image));
            }
        }
        List<String> figures = List.of("cold invocation", "warm invocation, median", "warm invocation, p99");
        // The first run loads classes.
        IntStream.range(0, figures.size())
                .forEach(i -> report.add(
                        figures.get(i),
                        "ms",
                        ours.stream().skip(1).map(run -> run.get(i)).toList(),
                        theirs.stream().skip(1).map(run -> run.get(i)).toList()));
        report.end();
        return 0;
    }

    private static void createFunction(AwsClient client, String role, String name)
            throws IOException, InterruptedException {
        client.lambda(
                "",
                JsonObject.of(
                        "FunctionName",
                        name,
                        "Role",
                        role,
                        "Runtime",
                        "nodejs24.x",
                        "Handler",
                        "index.handler",
                        "Code",
                        JsonObject.of("ZipFile", zip())));
    }

    private static String zip() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("index.js"));
            zip.write(CODE.getBytes(StandardCharsets.UTF_8));
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static List<Double> measure(long begunNanos, Callable<String> invocation) throws Exception {
        var millis = new ArrayList<Double>();
        for (long from = begunNanos; millis.size() <= INVOCATIONS; from = System.nanoTime()) {
            String result = invocation.call();
            if (!result.equals("7")) {
                throw new IOException("The function returned " + result);
            }
            millis.add((System.nanoTime() - from) / 1e6);
        }
        List<Double> warm = millis.stream().skip(1).sorted().toList();
        return List.of(millis.getFirst(), warm.get(INVOCATIONS / 2), warm.get(INVOCATIONS * 99 / 100));
    }

    private static List<Double> plain(Scratch scratch, String image) throws Exception {
        var polls = new LinkedBlockingQueue<HttpServerRequest>();
        var results = new LinkedBlockingQueue<String>();
        String gateway = Containers.docker(
                        scratch, "network", "inspect", "bridge", "-f", "{{(index .IPAM.Config 0).Subnet}}")
                .replaceFirst("0/.*", "1");
        Vertx vertx = Vertx.vertx();
        scratch.atTheEnd(() -> vertx.close().await());
        int port = vertx.createHttpServer()
                .requestHandler(request -> {
                    if (request.uri().endsWith("/next")) {
                        polls.add(request);
                    } else {
                        request.bodyHandler(body -> {
                            results.add(body.toString());
                            request.response().setStatusCode(202).end();
                        });
                    }
                })
                .listen(0, gateway)
                .await()
                .actualPort();
        long begun = System.nanoTime();
        Containers.run(
                scratch,
                "--memory=128m",
                "-v",
                scratch.file("code") + ":/var/task:ro",
                "-e",
                "AWS_LAMBDA_RUNTIME_API=" + gateway + ':' + port,
                "-e",
                "_HANDLER=index.handler",
                "-e",
                "LAMBDA_TASK_ROOT=/var/task",
                "-e",
                "AWS_LAMBDA_FUNCTION_NAME=f",
                "-e",
                "AWS_LAMBDA_FUNCTION_VERSION=1",
                "-e",
                "AWS_LAMBDA_FUNCTION_MEMORY_SIZE=128",
                "-e",
                "AWS_LAMBDA_LOG_GROUP_NAME=f",
                "-e",
                "AWS_LAMBDA_LOG_STREAM_NAME=f",
                image,
                "/var/runtime/bootstrap");
        return measure(begun, () -> {
            Check.present(polls.poll(1, TimeUnit.MINUTES), "the runtime's poll")
                    .response()
                    .putHeader("Content-Type", "application/json")
                    .putHeader("Lambda-Runtime-Aws-Request-Id", "1")
                    .putHeader("Lambda-Runtime-Invoked-Function-Arn", "f")
                    .putHeader("Lambda-Runtime-Deadline-Ms", Long.toString(System.currentTimeMillis() + 3_000))
                    .end("{}");
            return String.valueOf(results.poll(1, TimeUnit.MINUTES));
        });
    }
}
