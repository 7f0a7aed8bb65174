package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.TooManyRequestsException;

/** Functions in real containers, with AWS's runtime interface clients. */
@Tag("functions")
@ExtendWith(StrictIam.class)
final class FunctionsIT {
    private static Functions on;

    @BeforeAll
    static void buildImages() throws Exception {
        on = new Functions("ca-west-1", "nodejs", "java", "postgres");
    }

    @AfterAll
    static void idleFunctionsHoldNoContainer() {
        try {
            Databases.SLOW.value("no container", () -> on.containers("function"), List::isEmpty);
        } finally {
            on.deleteAll();
        }
    }

    @Test
    void aFaultEndsOnlyItsOwnInvocation() throws Exception {
        String faulty = on.create("faulty", "return eval(event)");
        String counter = on.create("counter", "console.log(event); return globalThis.n = (globalThis.n ?? 0) + 1");
        assertThat(on.invoke(counter, "")).isEqualTo("1");
        assertThat(on.invoke(faulty, "throw new RangeError()")).contains("RangeError");
        assertThat(on.invoke(faulty, "'x'.repeat(7e6)")).contains("ResponseSizeTooLarge");
        assertThat(on.invoke(faulty, "process.exit(3)")).contains("Runtime.ExitError");
        assertThat(on.invoke(faulty, "for (const all = [];;) all.push(Buffer.alloc(1e7, 1))"))
                .contains("Runtime.");
        on.lambda.updateFunctionConfiguration(r -> r.functionName(faulty).timeout(5));
        assertThat(on.invoke(faulty, "for (;;) try { require('fs').writeSync(1, 'x'.repeat(999) + '\\n') } catch {}"))
                .contains("timed out after 5.00");
        assertThat(on.invoke(counter, "after the flood")).isEqualTo("2");
        assertThat(on.invoke(faulty, "1 + 1")).isEqualTo("2");
        Databases.SLOW.value(
                "its log",
                () -> on.tools.sh("aws logs filter-log-events --log-group-name /aws/lambda/counter"),
                log -> log.contains("after the flood"));
    }

    @Test
    void allNodesShareTheReservedConcurrency() throws Exception {
        String started = on.queue("started");
        String single = on.create(
                "single",
                "if (event.length) { await aws('sqs').sendMessage({QueueUrl: process.env.QUEUE, MessageBody: 'go'}); await new Promise(done => setTimeout(done, 15000)) } return globalThis.n = (globalThis.n ?? 0) + 1");
        // The URL names a node on the loopback, which the function cannot reach.
        String url = on.sqs.getQueueUrl(r -> r.queueName("started")).queueUrl();
        on.lambda.updateFunctionConfiguration(
                r -> r.functionName(single).environment(e -> e.variables(Map.of("QUEUE", url))));
        on.lambda.putFunctionConcurrency(r -> r.functionName(single).reservedConcurrentExecutions(1));
        on.sqs.sendMessage(r -> r.queueUrl(started).messageBody("up"));
        on.take(started);
        var slow = CompletableFuture.supplyAsync(() -> on.invoke(single, "slow"));
        on.take(started);
        LambdaClient other = on.tools.shared.client(LambdaClient.builder(), 3, on.tools.region);
        assertThatThrownBy(() -> other.invoke(r -> r.functionName(single)))
                .isInstanceOf(TooManyRequestsException.class);
        assertThat(slow.join()).isEqualTo("1");
        assertThat(other.invoke(r -> r.functionName(single)).payload().asUtf8String())
                .isEqualTo("2");
    }

    @Test
    void javaAndImagesRun(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(
                directory.resolve("Upper.java"),
                "public class Upper { public String handle(String text) { return text.toUpperCase(); } }");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "--release", "21", source.toString()))
                .isZero();
        SdkBytes zip = Functions.zip("Upper.class", Files.readAllBytes(directory.resolve("Upper.class")));
        on.lambda.createFunction(r -> r.functionName("upper")
                .role(on.role)
                .runtime("java21")
                .handler("Upper::handle")
                .memorySize(256)
                .timeout(30)
                .code(code -> code.zipFile(zip)));
        assertThat(on.invoke("upper", "é")).isEqualTo("\"É\"");

        String image = on.tools.sh("""
    export DOCKER_CONFIG=$2
    image=$(aws ecr create-repository --repository-name echo --query repository.repositoryUri):1
    { aws ecr get-login-password | docker login -u AWS --password-stdin ${image%%/*}; docker tag $1 $image; docker push $image; } >/dev/null 2>&1
    echo $image
    """, SharedInstallation.IMAGE, directory.toString());
        String runtime =
                "api=http://$AWS_LAMBDA_RUNTIME_API/2018-06-01/runtime/invocation; while id=$(wget -SqO- $api/next 2>&1 | sed -n 's/.*Request-Id: //p'); do wget -qO- --post-data $(touch /tmp/file && echo 7) $api/$id/response; done";
        on.lambda.createFunction(r -> r.functionName("image")
                .role(on.role)
                .packageType("Image")
                .timeout(30)
                .code(code -> code.imageUri(image))
                .imageConfig(config -> config.entryPoint("/bin/sh", "-c").command(runtime)));
        assertThat(on.invoke("image", "")).isEqualTo("7");
    }

    @Test
    void servicesInvokeFunctions() throws Exception {
        String results = on.queue("results");
        String echo = on.create(
                "echo",
                "return event.awslogs ? require('zlib').gunzipSync(Buffer.from(event.awslogs.data, 'base64')).toString() : event");
        on.lambda.putFunctionEventInvokeConfig(
                r -> r.functionName(echo).destinationConfig(to -> to.onSuccess(it -> it.destination(results))));
        Stream.of("sns", "events", "logs").forEach(service -> on.allow(echo, service));
        on.tools.sh(
                "topic=$(aws sns create-topic --name t); aws sns subscribe --topic-arn $topic --protocol lambda --notification-endpoint $1; aws sns publish --topic-arn $topic --message published",
                echo);
        assertThat(on.take(results)).contains("aws:sns", "published");
        on.tools.sh("""
    aws events put-rule --name r --event-pattern '{"source": ["shop"]}'; aws events put-targets --rule r --targets Id=1,Arn=$1
    aws events put-events --entries 'Source=shop,DetailType=ordered,Detail="{}"'
    """, echo);
        assertThat(on.take(results)).contains("ordered");
        on.tools.sh("""
    logs() { aws logs "$@" --log-group-name app; }
    logs create-log-group; logs create-log-stream --log-stream-name s; logs put-subscription-filter --filter-name f --filter-pattern ERROR --destination-arn $1
    logs put-log-events --log-stream-name s --log-events timestamp=$(date +%s000),message={fine,ERROR}
    """, echo);
        assertThat(on.take(results)).contains("DATA_MESSAGE", "ERROR").doesNotContain("fine");
    }

    @Test
    void aFailedEventIsRetriedAcrossALeaderKill() throws Exception {
        String failures = on.queue("failures");
        String broken = on.create("broken", "throw new Error('no')");
        on.lambda.putFunctionEventInvokeConfig(r -> r.functionName(broken)
                .maximumRetryAttempts(1)
                .destinationConfig(to -> to.onFailure(it -> it.destination(failures))));
        on.lambda.invoke(r -> r.functionName(broken).invocationType("Event"));
        on.tools.shared.killLeader();
        assertThat(on.take(failures)).contains("RetriesExhausted", "\"approximateInvokeCount\":2");
    }

    @Test
    void aFunctionRotatesASecret() throws Exception {
        String rotate = on.create("rotate", """
    const { SecretId, ClientRequestToken, Step } = event, secrets = aws('secrets-manager', 'SecretsManager');
    const { RotationEnabled, VersionIdsToStages: stages } = await secrets.describeSecret({ SecretId });
    if (!RotationEnabled || !stages[ClientRequestToken].includes('AWSPENDING')) throw new Error();
    if (Step == 'createSecret') await secrets.putSecretValue({ SecretId, ClientRequestToken, SecretString: 'new', VersionStages: ['AWSPENDING'] });
    if (Step == 'finishSecret') await secrets.updateSecretVersionStage({ SecretId, VersionStage: 'AWSCURRENT', MoveToVersionId: ClientRequestToken,
        RemoveFromVersionId: Object.keys(stages).find(id => stages[id].includes('AWSCURRENT')) });
    """);
        on.allow(rotate, "secretsmanager");
        on.tools.sh(
                "aws secretsmanager create-secret --name s --secret-string old; aws secretsmanager rotate-secret --secret-id s --rotation-lambda-arn $1 --rotation-rules 'ScheduleExpression=rate(10 days)'",
                rotate);
        Databases.SLOW.value(
                "the new value",
                () -> on.tools.sh("aws secretsmanager get-secret-value --secret-id s --query SecretString"),
                "new"::equals);
    }

    @Test
    void aScheduledFunctionTakesASnapshot() throws Exception {
        String volume =
                on.tools.sh("aws ec2 create-volume --size 1 --availability-zone ${AWS_REGION}a --query VolumeId");
        String snapshot = on.create("snapshot", "await aws('ec2').createSnapshot({VolumeId: '" + volume + "'})");
        on.tools.sh(
                "aws scheduler create-schedule --name once --flexible-time-window Mode=OFF --schedule-expression \"at($(date -ud '+10 seconds' +%FT%T))\" --target Arn=$1,RoleArn=$2",
                snapshot, on.role);
        Databases.SLOW.value(
                "the snapshot",
                () -> on.tools.sh(
                        "aws ec2 describe-snapshots --filters Name=volume-id,Values=$1 --query Snapshots[0].State",
                        volume),
                "completed"::equals);
    }

    @Test
    void aHookDecidesABlueGreenDeployment() throws Exception {
        String hook = on.create(
                "hook",
                "return {hookStatus: event.lifecycleStage == 'POST_SCALE_UP' && !process.env.REJECT ? 'SUCCEEDED' : 'FAILED'}");
        on.tools.sh("""
    aws ecs create-cluster
    for revision in 1 2; do aws ecs register-task-definition --family web --network-mode awsvpc --cpu 256 --memory 512 --container-definitions name=web,image=$3,stopTimeout=1; done
    aws ecs create-service --service-name web --task-definition web:1 --desired-count 1 --launch-type FARGATE \\
        --network-configuration "awsvpcConfiguration={subnets=[$(aws ec2 describe-subnets --query Subnets[0].SubnetId)]}" \\
        --deployment-configuration "strategy=BLUE_GREEN,bakeTimeInMinutes=0,lifecycleHooks=[{hookTargetArn=$1,roleArn=$2,lifecycleStages=[POST_SCALE_UP]}]"
    """, hook, on.role, SharedInstallation.IMAGE);
        awaitDeployment("SUCCESSFUL");
        on.lambda.updateFunctionConfiguration(
                r -> r.functionName(hook).environment(it -> it.variables(Map.of("REJECT", "1"))));
        on.tools.ecs.updateService(r -> r.service("web").taskDefinition("web:2"));
        awaitDeployment("ROLLBACK_SUCCESSFUL");
        assertThat(on.tools
                        .ecs
                        .deleteService(r -> r.service("web").force(true))
                        .service()
                        .taskDefinition())
                .endsWith("web:1");
    }

    private static void awaitDeployment(String status) {
        Databases.SLOW.value(
                "the deployment",
                () -> on.tools
                        .ecs
                        .listServiceDeployments(r -> r.service("web"))
                        .serviceDeployments()
                        .getFirst()
                        .statusAsString(),
                status::equals);
    }
}
