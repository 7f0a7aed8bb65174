package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.lambda.TestFunctions;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.sqs.SqsClient;

final class LambdaContract extends ServiceContract<LambdaClient> {
    private final ResourceContract<LambdaClient> function = tagged(
                    "lambda:function",
                    n -> new Instance(
                            "function" + n,
                            client().createFunction(TestFunctions.function("function" + n, functionRole()))
                                    .functionArn()))
            .quota("lambda.functions", "CodeStorageExceededException")
            .delete((c, it) -> c.deleteFunction(r -> r.functionName(it.name())));
    private final ResourceContract<LambdaClient> mapping = tagged("lambda:event-source-mapping", n -> {
                var created = client().createEventSourceMapping(r -> r.functionName(function.name())
                        .eventSourceArn(queue("queue" + n))
                        .enabled(false));
                return new Instance(created.uuid(), created.eventSourceMappingArn());
            })
            .quota("lambda.mappings", "InvalidParameterValueException")
            .delete((c, it) -> c.deleteEventSourceMapping(r -> r.uuid(it.name())));

    LambdaContract() {
        super("lambda", LambdaClient.class);
        // The first variables create the installation's key for fields, in the home region.
        Consumer<LambdaClient> key = c -> c.createFunction(TestFunctions.function("first", functionRole())
                .andThen(r -> r.environment(e -> e.variables(Map.of("A", "b")))));
        write(after(
                        key,
                        c -> c.createFunction(TestFunctions.function("new", functionRole())
                                .andThen(r -> r.tags(Map.of("team", "blue"))
                                        .environment(e -> e.variables(Map.of("KEY", secret("the variable"))))))))
                .creates(function, arn("function:new"))
                .needs("iam:PassRole", this::functionRole);
        write(c -> c.updateFunctionConfiguration(r ->
                        r.functionName(function.name()).role(functionRole()).timeout(9)))
                .needs("iam:PassRole", this::functionRole);
        write(c -> c.updateFunctionCode(r -> r.functionName(function.name())
                .zipFile(TestFunctions.zip("other.js"))
                .publish(true)));
        write(c -> c.publishVersion(r -> r.functionName(function.name())));
        write(c -> c.invoke(r -> r.functionName(function.name()).invocationType("Event")))
                .action("lambda:InvokeFunction");
        read(c -> c.getFunction(r -> r.functionName(function.name())));
        read(c -> c.getFunctionConfiguration(r -> r.functionName(function.name())));
        read(c -> c.getFunctionCodeSigningConfig(r -> r.functionName(function.name())));
        read(c -> c.listFunctions(_ -> {})).lists(function).otherFilter("FunctionVersion", "ALL");
        read(after(
                c -> c.publishVersion(r -> r.functionName(function.name())),
                c -> c.listVersionsByFunction(r -> r.functionName(function.name()))));
        write(c -> c.createEventSourceMapping(r -> r.functionName(function.name())
                        .eventSourceArn(queue("new"))
                        .enabled(false)))
                .on("*");
        write(c -> c.updateEventSourceMapping(r -> r.uuid(mapping.name()).batchSize(5)));
        read(c -> c.getEventSourceMapping(r -> r.uuid(mapping.name())));
        read(c -> c.listEventSourceMappings(_ -> {})).lists(mapping).otherFilter("FunctionName", "other");
        parts();
        exempt("response.status", "Invoke", "the status of an asynchronous invocation is 202");
        exempt("audit.record", "Invoke", "CloudTrail records data events only on request");
    }

    private void parts() {
        Consumer<LambdaClient> alias = c ->
                c.createAlias(r -> r.functionName(function.name()).name("live").functionVersion("$LATEST"));
        write(alias);
        write(after(
                alias,
                c -> c.updateAlias(
                        r -> r.functionName(function.name()).name("live").description("d"))));
        write(after(
                alias, c -> c.deleteAlias(r -> r.functionName(function.name()).name("live"))));
        read(after(alias, c -> c.getAlias(r -> r.functionName(function.name()).name("live"))));
        read(after(
                alias.andThen(c -> c.createAlias(
                        r -> r.functionName(function.name()).name("next").functionVersion("$LATEST"))),
                c -> c.listAliases(r -> r.functionName(function.name()))));
        Consumer<LambdaClient> grant = c -> c.addPermission(r -> r.functionName(function.name())
                .statementId("s")
                .action("lambda:InvokeFunction")
                .principal("sns.amazonaws.com"));
        write(grant);
        write(after(
                grant,
                c -> c.removePermission(r -> r.functionName(function.name()).statementId("s"))));
        read(after(grant, c -> c.getPolicy(r -> r.functionName(function.name()))));
        Consumer<LambdaClient> reserve = c ->
                c.putFunctionConcurrency(r -> r.functionName(function.name()).reservedConcurrentExecutions(2));
        write(reserve);
        write(after(reserve, c -> c.deleteFunctionConcurrency(r -> r.functionName(function.name()))));
        read(after(reserve, c -> c.getFunctionConcurrency(r -> r.functionName(function.name()))));
        Consumer<LambdaClient> retries = c -> c.putFunctionEventInvokeConfig(
                r -> r.functionName(function.name()).maximumRetryAttempts(1));
        write(retries);
        write(after(
                retries,
                c -> c.updateFunctionEventInvokeConfig(
                        r -> r.functionName(function.name()).maximumRetryAttempts(0))));
        write(after(retries, c -> c.deleteFunctionEventInvokeConfig(r -> r.functionName(function.name()))));
        read(after(retries, c -> c.getFunctionEventInvokeConfig(r -> r.functionName(function.name()))));
    }

    private Consumer<LambdaClient> after(Consumer<LambdaClient> setUp, Consumer<LambdaClient> call) {
        return c -> {
            setUp.accept(client());
            call.accept(c);
        };
    }

    private ResourceContract<LambdaClient> tagged(String type, IntFunction<Instance> create) {
        return resource(type, create)
                .notFound("ResourceNotFoundException")
                .tags(
                        (c, it, tags) -> c.tagResource(r -> r.resource(it.arn()).tags(tags)),
                        (c, it, keys) ->
                                c.untagResource(r -> r.resource(it.arn()).tagKeys(keys)),
                        (c, it) -> c.listTags(r -> r.resource(it.arn())).tags());
    }

    private String functionRole() {
        return role("lambda.amazonaws.com");
    }

    private String queue(String name) {
        client(SqsClient.class).createQueue(r -> r.queueName(name));
        return arn(name).replace("lambda", "sqs");
    }
}
