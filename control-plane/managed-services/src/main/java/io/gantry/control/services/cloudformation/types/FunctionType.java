package io.gantry.control.services.cloudformation.types;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionConcurrencyRequest;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionRequest;
import software.amazon.awssdk.services.lambda.model.FunctionCode;
import software.amazon.awssdk.services.lambda.model.PutFunctionConcurrencyRequest;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionCodeRequest;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionConfigurationRequest;

/** Functions. One that has a webhook, or that nothing would invoke, is not created and only has a name. */
final class FunctionType {
    /** Marks a function that exists in Lambda. */
    private static final String CREATED = "gantry:Created";

    private static final String CONCURRENCY = "ReservedConcurrentExecutions";
    private static final Map<String, Object> DEFAULTS = Map.of(
            "Description",
            "",
            "Timeout",
            3,
            "MemorySize",
            128,
            "Environment",
            Map.of(),
            "VpcConfig",
            Map.of(),
            "DeadLetterConfig",
            Map.of(),
            "LoggingConfig",
            Map.of(),
            "ImageConfig",
            Map.of(),
            "TracingConfig",
            Map.of("Mode", "PassThrough"),
            "EphemeralStorage",
            Map.of("Size", 512));

    private FunctionType() {}

    static ResourceHandler handler() {
        return ResourceHandler.of(CustomTypes.FUNCTION)
                .allProperties()
                .optional("Code", "Role")
                .attributes("Arn")
                .tags("Tags")
                .withoutEffect(
                        "RecursiveLoop",
                        "RuntimeManagementConfig",
                        "RuntimeConfig",
                        "FunctionScalingConfig",
                        "PublishToLatestPublished",
                        "AcceleratorConfig")
                .unsupportedIf("RecursiveLoop", function -> "Terminate".equals(function.text("RecursiveLoop")))
                .create(context -> {
                    String name = context.properties()
                            .text("FunctionName", context.stack().logicalId());
                    if (runs(context, name)) {
                        name = context.properties().text("FunctionName", context.generatedName(64));
                        create(context, name);
                    }
                    context.setAttribute("Arn", context.arn("lambda", "function:" + name));
                    return name;
                })
                .configure(FunctionType::configure)
                .delete(
                        context -> {
                            if (context.attributes().has(CREATED)) {
                                context.call(DeleteFunctionRequest.builder().functionName(context.id()));
                            }
                        },
                        LambdaTypes.GONE)
                .build();
    }

    private static boolean runs(ResourceContext context, String name) {
        return !context.providers().hasWebhook(name)
                && !context.providers().isUnused(context.stack().logicalId());
    }

    private static void create(ResourceContext context, String name) {
        context.call(context.request(CreateFunctionRequest.builder())
                .functionName(name)
                .code(code(context.properties())));
        context.setAttribute(CREATED, true);
    }

    private static void configure(ResourceContext context) {
        String name = context.id();
        if (!context.attributes().has(CREATED)) {
            if (!runs(context, name)) {
                return;
            }
            create(context, name);
        } else if (context.isUpdate()) {
            context.call(context.changes(DEFAULTS)
                    .into(UpdateFunctionConfigurationRequest.builder())
                    .functionName(name));
            if (context.changed("Code", "Architectures")) {
                context.call(
                        ModelCopy.into(context.request(UpdateFunctionCodeRequest.builder()), code(context.properties()))
                                .functionName(name));
            }
            LambdaTypes.updateTags(context, "Arn");
        }
        context.putOrDelete(
                CONCURRENCY,
                PutFunctionConcurrencyRequest.builder().functionName(name),
                DeleteFunctionConcurrencyRequest.builder().functionName(name));
    }

    private static FunctionCode code(Properties function) {
        var code = function.object("Code").into(FunctionCode.builder());
        String source = function.object("Code").text("ZipFile");
        if (source == null) {
            return code.build();
        }
        String runtime = function.required("Runtime");
        if (!runtime.matches("(nodejs|python).*")) {
            throw new ResourceException("ZipFile can only be used with a runtime of Node.js or Python.");
        }
        boolean node = runtime.startsWith("nodejs");
        // CloudFormation adds this module to inline code.
        String module = node ? "cfn-response.js" : "cfnresponse.py";
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes);
                InputStream in = Objects.requireNonNull(FunctionType.class.getResourceAsStream(module))) {
            byte[] helper = in.readAllBytes();
            add(zip, node ? "index.js" : "index.py", source.getBytes(StandardCharsets.UTF_8));
            add(zip, module, helper);
            if (node) {
                add(zip, "node_modules/" + module, helper);
            }
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return code.zipFile(SdkBytes.fromByteArrayUnsafe(bytes.toByteArray())).build();
    }

    /** The same source gives the same digest. */
    private static void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
        var entry = new ZipEntry(name);
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        zip.putNextEntry(entry);
        zip.write(content);
    }
}
