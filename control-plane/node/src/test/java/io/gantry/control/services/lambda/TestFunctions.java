package io.gantry.control.services.lambda;

import io.gantry.control.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;

/** Creates functions that are never run. */
public final class TestFunctions {
    private TestFunctions() {}

    /** Returns the ARN of a new role that a service may assume. */
    public static String role(TestNode node, String service) {
        return node.client(IamClient.builder())
                .createRole(r -> r.roleName(service)
                        .assumeRolePolicyDocument(
                                "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"sts:AssumeRole\",\"Principal\":{\"Service\":\""
                                        + service
                                        + ".amazonaws.com\"}}}"))
                .role()
                .arn();
    }

    public static SdkBytes zip(String file) {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            var entry = new ZipEntry(file);
            entry.setTime(0);
            zip.putNextEntry(entry);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return SdkBytes.fromByteArray(bytes.toByteArray());
    }

    public static Consumer<CreateFunctionRequest.Builder> function(String name, String role) {
        return r -> r.functionName(name)
                .role(role)
                .runtime("nodejs22.x")
                .handler("index.handler")
                .code(code -> code.zipFile(zip("index.js")));
    }

    /** Returns the ARN of a new function that a service may invoke. */
    public static String invokedBy(LambdaClient lambda, String role, String service) {
        String arn = lambda.createFunction(function(service, role)).functionArn();
        lambda.addPermission(r -> r.functionName(arn)
                .statementId("s")
                .action("lambda:InvokeFunction")
                .principal(service + ".amazonaws.com"));
        return arn;
    }
}
