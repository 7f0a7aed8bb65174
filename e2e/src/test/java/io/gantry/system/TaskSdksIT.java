package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * SDKs in containers reach the installation with no endpoint in their definition or code. DatabaseExampleIT covers
 * JavaScript.
 */
@Tag("databases")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class TaskSdksIT {
    private static Databases aws;
    private static String subnet;

    @BeforeAll
    static void createRoleAndData() throws Exception {
        aws = new Databases("us-east-1");
        aws.sh("""
            aws iam create-role --role-name sdks --assume-role-policy-document \\
              '{"Statement": {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "ecs-tasks.amazonaws.com"}}}'
            aws iam put-role-policy --role-name sdks --policy-name p --policy-document \\
              '{"Statement": {"Effect": "Allow", "Action": ["s3:*", "secretsmanager:GetSecretValue"], "Resource": "*"}}'
            aws s3 mb s3://sdks
            aws secretsmanager create-secret --name sdks --secret-string swordfish
            """);
        subnet = aws.sh(
                "aws ec2 describe-subnets --filters Name=default-for-az,Values=true --query Subnets[0].SubnetId");
    }

    /** The program of a task. */
    public static final class JavaClient {
        private JavaClient() {}

        public static void main(String[] arguments) {
            try (var s3 = S3Client.builder()
                    .httpClient(UrlConnectionHttpClient.create())
                    .build()) {
                s3.putObject(r -> r.bucket("sdks").key("a b+c"), RequestBody.fromBytes(new byte[3_000_000]));
                System.out.println("read "
                        + s3.getObjectAsBytes(r -> r.bucket("sdks").key("a b+c"))
                                .asByteArray()
                                .length);
            }
        }
    }

    @Test
    void theJavaSdkCallsS3() throws Exception {
        assertThat(run(
                        "awsvpc",
                        null,
                        _ -> {},
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        Path.of(System.getProperty("gantry.distribution")).toAbsolutePath()
                                + "/lib/*:"
                                + Path.of("target/test-classes").toAbsolutePath(),
                        JavaClient.class.getName()))
                .contains("read 3000000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"awsvpc", "bridge"})
    void boto3HasTheRightsOfTheRoleAndReachesNoOtherPage(String mode) throws Exception {
        assertThat(run(mode, null, _ -> {}, aws.sh("python3 -c 'import sys; print(sys.executable)'"), "-c", """
            import boto3, io, os, urllib.request as web
            s3, secrets, data = boto3.client('s3'), boto3.client('secretsmanager'), os.urandom(20 << 20)
            assert s3.meta.endpoint_url == secrets.meta.endpoint_url == 'http://169.254.170.2'
            s3.upload_fileobj(io.BytesIO(data), 'sdks', 'big')
            assert web.urlopen(s3.generate_presigned_url('get_object', {'Bucket': 'sdks', 'Key': 'big'})).read() == data
            assert s3.head_object(Bucket='sdks', Key='big')['ContentLength'] == len(data)
            print({secrets.get_secret_value(SecretId='sdks')['SecretString'] for _ in range(200)})
            for call in (lambda: s3.put_object(Bucket='absent', Key='k', Body=data), secrets.list_secrets,
                         lambda: web.urlopen('http://169.254.170.2/metrics?AWSAccessKeyId=a')):
                try:
                    call()
                except Exception as error:
                    print(error)
            """))
                .contains("{'swordfish'}", "NoSuchBucket", "AccessDenied", "HTTP Error 4");
    }

    @Test
    void aTagOrAKeyOfItsOwnKeepsATaskOnAws() throws Exception {
        assertThat(run("bridge", "none", _ -> {}, "env")).doesNotContain("AWS_ENDPOINT_URL");
        assertThat(run("bridge", "s3", _ -> {}, "env"))
                .containsOnlyOnce("AWS_ENDPOINT_URL")
                .contains("AWS_ENDPOINT_URL_S3=");
        assertThat(run(
                        "bridge",
                        null,
                        c -> c.environment(e -> e.name("AWS_ACCESS_KEY_ID").value("AKIDEXAMPLE")),
                        "env"))
                .doesNotContain("AWS_ENDPOINT_URL");
        aws.sh(
                "printf 'FROM %s\\nENV AWS_ENDPOINT_URL_S3=own\\n' $1 | docker build -t gantry-test/own-s3:1 -",
                SharedInstallation.IMAGE);
        assertThat(run("bridge", null, c -> c.image("gantry-test/own-s3:1"), "env"))
                .contains("AWS_ENDPOINT_URL_S3=own", "AWS_ENDPOINT_URL_SSM=http");
    }

    /** Runs a program of this machine in a task. An SDK starts only if it has an endpoint, so it cannot call AWS. */
    private static String run(String mode, String tag, Consumer<ContainerDefinition.Builder> more, String... program)
            throws Exception {
        List<String> command = Stream.concat(
                        Stream.of(
                                "/bin/sh",
                                "-c",
                                "[ $0 = env -o -n \"$AWS_ENDPOINT_URL_S3\" ] && AWS_EC2_METADATA_DISABLED=true exec /bin/busybox chroot /host $0 \"$@\""),
                        Stream.of(program))
                .toList();
        aws.ecs.registerTaskDefinition(r -> {
            r.family("sdks")
                    .networkMode(mode)
                    .taskRoleArn("arn:aws:iam::000000000000:role/sdks")
                    .volumes(v -> v.name("host").host(h -> h.sourcePath("/")))
                    .containerDefinitions(c -> more.accept(c.name("main")
                            .image(SharedInstallation.IMAGE)
                            .memory(1024)
                            .command(command)
                            .mountPoints(m -> m.sourceVolume("host")
                                    .containerPath("/host")
                                    .readOnly(true))));
            if (tag != null) {
                r.tags(t -> t.key("gantry:aws-endpoints").value(tag));
            }
        });
        String arn = aws.ecs
                .runTask(r -> {
                    r.taskDefinition("sdks");
                    if (mode.equals("awsvpc")) {
                        r.networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnet)));
                    }
                })
                .tasks()
                .getFirst()
                .taskArn();
        Task task = Databases.SLOW.value(
                "the end",
                () -> aws.ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst(),
                each -> each.lastStatus().equals("STOPPED"));
        assertThat(task.containers().getFirst().runtimeId()).as("%s", task).isNotNull();
        String output = aws.sh("docker logs $1", task.containers().getFirst().runtimeId());
        assertThat(task.containers().getFirst().exitCode()).as(output).isZero();
        return output;
    }
}
