package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.FUNCTION;
import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;
import static io.gantry.control.services.lambda.api.LambdaResources.NOT_FOUND;
import static io.gantry.control.services.lambda.api.LambdaResources.QUALIFIED;

import io.gantry.common.check.Check;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.lambda.core.FunctionName;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionConcurrencyRequest;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionEventInvokeConfigRequest;
import software.amazon.awssdk.services.lambda.model.FunctionEventInvokeConfig;
import software.amazon.awssdk.services.lambda.model.GetFunctionConcurrencyRequest;
import software.amazon.awssdk.services.lambda.model.GetFunctionConcurrencyResponse;
import software.amazon.awssdk.services.lambda.model.GetFunctionEventInvokeConfigRequest;
import software.amazon.awssdk.services.lambda.model.GetFunctionEventInvokeConfigResponse;
import software.amazon.awssdk.services.lambda.model.PutFunctionConcurrencyRequest;
import software.amazon.awssdk.services.lambda.model.PutFunctionConcurrencyResponse;
import software.amazon.awssdk.services.lambda.model.PutFunctionEventInvokeConfigRequest;
import software.amazon.awssdk.services.lambda.model.PutFunctionEventInvokeConfigResponse;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionEventInvokeConfigRequest;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionEventInvokeConfigResponse;

/** Serves reserved concurrency, and the settings of asynchronous invocations. */
public final class InvokeConfigApi {
    private static final int MAX_RESERVED = 900;

    private InvokeConfigApi() {}

    public static void declare(ServiceApi service) {
        service.write(PutFunctionConcurrencyRequest.class, InvokeConfigApi::putConcurrency)
                .on(FUNCTION);
        service.writeVoid(DeleteFunctionConcurrencyRequest.class, InvokeConfigApi::deleteConcurrency)
                .on(FUNCTION);
        service.read(GetFunctionConcurrencyRequest.class, InvokeConfigApi::getConcurrency)
                .on(FUNCTION);
        service.write(PutFunctionEventInvokeConfigRequest.class, InvokeConfigApi::putInvokeConfig)
                .on(QUALIFIED);
        service.write(UpdateFunctionEventInvokeConfigRequest.class, InvokeConfigApi::updateInvokeConfig)
                .on(QUALIFIED);
        service.read(GetFunctionEventInvokeConfigRequest.class, InvokeConfigApi::getInvokeConfig)
                .on(QUALIFIED);
        service.writeVoid(DeleteFunctionEventInvokeConfigRequest.class, InvokeConfigApi::deleteInvokeConfig)
                .on(QUALIFIED);
    }

    private static PutFunctionConcurrencyResponse putConcurrency(
            RequestContext context, PutFunctionConcurrencyRequest request) {
        INVALID.unless(
                request.reservedConcurrentExecutions() <= MAX_RESERVED,
                "ReservedConcurrentExecutions can be at most 900.");
        LambdaResources.update(
                context, request, function -> function.withConcurrency(request.reservedConcurrentExecutions()));
        return ModelCopy.into(PutFunctionConcurrencyResponse.builder(), request).build();
    }

    private static void deleteConcurrency(RequestContext context, DeleteFunctionConcurrencyRequest request) {
        LambdaResources.update(context, request, function -> function.withConcurrency(null));
    }

    private static GetFunctionConcurrencyResponse getConcurrency(
            RequestContext context, GetFunctionConcurrencyRequest request) {
        return GetFunctionConcurrencyResponse.builder()
                .reservedConcurrentExecutions(
                        FUNCTION.get(context, request).model().reservedConcurrency())
                .build();
    }

    private static PutFunctionEventInvokeConfigResponse putInvokeConfig(
            RequestContext context, PutFunctionEventInvokeConfigRequest request) {
        return ModelCopy.into(
                        PutFunctionEventInvokeConfigResponse.builder(),
                        put(context, request, FunctionEventInvokeConfig.builder()))
                .build();
    }

    private static UpdateFunctionEventInvokeConfigResponse updateInvokeConfig(
            RequestContext context, UpdateFunctionEventInvokeConfigRequest request) {
        return ModelCopy.into(
                        UpdateFunctionEventInvokeConfigResponse.builder(),
                        put(context, request, get(context, request).toBuilder()))
                .build();
    }

    private static GetFunctionEventInvokeConfigResponse getInvokeConfig(
            RequestContext context, GetFunctionEventInvokeConfigRequest request) {
        return ModelCopy.into(GetFunctionEventInvokeConfigResponse.builder(), get(context, request))
                .build();
    }

    private static void deleteInvokeConfig(RequestContext context, DeleteFunctionEventInvokeConfigRequest request) {
        LambdaResources.update(
                context,
                request,
                function -> function.withInvokeConfig(
                        FunctionName.parse(get(context, request).functionArn()).qualifier(), null));
    }

    private static FunctionEventInvokeConfig get(RequestContext context, SdkPojo request) {
        FunctionName name = LambdaResources.named(context, request);
        var config = FUNCTION.get(context, request).model().invokeConfigs().get(name.orLatest());
        if (config == null) {
            throw NOT_FOUND.apply("The function " + name + " doesn't have an EventInvokeConfig");
        }
        return config;
    }

    private static FunctionEventInvokeConfig put(
            RequestContext context, SdkPojo request, FunctionEventInvokeConfig.Builder base) {
        FunctionName name = LambdaResources.named(context, request);
        RequestMembers.texts(
                        request, "DestinationConfig.OnSuccess.Destination", "DestinationConfig.OnFailure.Destination")
                .forEach(arn -> INVALID.unless(
                        arn.matches("|arn:aws:(sqs|sns|lambda|events):.+"),
                        "A destination must be a queue, a topic, a function or an event bus."));
        var config = ModelCopy.into(base, request)
                .functionArn(LambdaResources.arn(context, new FunctionName(name.name(), name.orLatest())))
                .lastModified(context.node().clock().now())
                .build();
        return Check.present(
                LambdaResources.update(context, request, function -> function.withInvokeConfig(name.orLatest(), config))
                        .invokeConfigs()
                        .get(name.orLatest()),
                name);
    }
}
