package io.gantry.system;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import tools.jackson.databind.json.JsonMapper;

/** The functions and queues of one region of the shared installation. */
final class Functions {
    /** Declares {@code aws(service)}, which makes a client of the runtime's SDK. */
    static final String SDK =
            "const aws = (name, type = name.toUpperCase()) => new (require('@aws-sdk/client-' + name)[type])();\n";

    final Databases tools;
    final LambdaClient lambda;
    final SqsClient sqs;

    /** Has all rights, and trusts the services that the tests use. */
    final String role;

    Functions(String region, String... images) throws Exception {
        tools = new Databases(region, images);
        lambda = tools.shared.client(LambdaClient.builder(), 1, region);
        sqs = tools.shared.client(SqsClient.builder(), 2, region);
        role = tools.sh("""
    aws iam create-role --role-name $1 --query Role.Arn --assume-role-policy-document '{"Statement": {"Effect": "Allow", "Action": "sts:AssumeRole",
        "Principal": {"Service": ["lambda.amazonaws.com", "scheduler.amazonaws.com", "ecs.amazonaws.com", "backup.amazonaws.com"]}}}'
    aws iam attach-role-policy --role-name $1 --policy-arn arn:aws:iam::aws:policy/AdministratorAccess
    """, "functions-" + region);
    }

    static SdkBytes zip(String name, byte[] content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(content);
        }
        return SdkBytes.fromByteArray(bytes.toByteArray());
    }

    /** Takes the body of a handler of {@code event}. */
    static SdkBytes code(String body) throws IOException {
        return zip(
                "index.js",
                (SDK + "exports.handler = async (event) => {" + body + "};").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns its ARN. */
    String create(String name, String body) throws IOException {
        SdkBytes zip = code(body);
        return lambda.createFunction(r -> r.functionName(name)
                        .role(role)
                        .runtime("nodejs24.x")
                        .handler("index.handler")
                        .timeout(30)
                        .memorySize(256)
                        .code(code -> code.zipFile(zip)))
                .functionArn();
    }

    void allow(String function, String service) {
        lambda.addPermission(r -> r.functionName(function)
                .statementId(service)
                .action("lambda:InvokeFunction")
                .principal(service + ".amazonaws.com"));
    }

    String invoke(String function, String text) {
        return lambda.invoke(r -> r.functionName(function)
                        .payload(SdkBytes.fromUtf8String(JsonMapper.shared().writeValueAsString(text))))
                .payload()
                .asUtf8String();
    }

    /** Returns its ARN. */
    String queue(String name) {
        sqs.createQueue(r -> r.queueName(name));
        return "arn:aws:sqs:" + tools.region + ":000000000000:" + name;
    }

    /** Waits for a message, and deletes it. */
    String take(String queue) {
        var message = Databases.SLOW
                .ignoring(SdkException.class)
                .value(
                        "a message",
                        () -> sqs.receiveMessage(r -> r.queueUrl(queue).waitTimeSeconds(5))
                                .messages(),
                        all -> !all.isEmpty())
                .getFirst();
        sqs.deleteMessage(r -> r.queueUrl(queue).receiptHandle(message.receiptHandle()));
        return message.body();
    }

    /** The running containers of a name in this region's managed tasks. */
    List<String> containers(String name) throws Exception {
        return tools.sh(
                        "docker ps -f label=com.amazonaws.ecs.container-name=$1 --format '{{.ID}} {{.Label \"com.amazonaws.ecs.task-arn\"}}' | grep :$2: | cut -d' ' -f1",
                        name,
                        tools.region)
                .lines()
                .toList();
    }

    void deleteAll() {
        lambda.listFunctions()
                .functions()
                .forEach(each -> lambda.deleteFunction(r -> r.functionName(each.functionName())));
        sqs.listQueues().queueUrls().forEach(url -> sqs.deleteQueue(r -> r.queueUrl(url)));
    }

    void deleteRole() {
        String name = "functions-" + tools.region;
        try (IamClient iam = tools.shared.client(IamClient.builder(), 1, tools.region)) {
            iam.detachRolePolicy(r -> r.roleName(name).policyArn("arn:aws:iam::aws:policy/AdministratorAccess"));
            iam.deleteRole(r -> r.roleName(name));
        }
    }
}
