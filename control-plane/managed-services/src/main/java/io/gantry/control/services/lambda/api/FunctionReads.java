package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.FUNCTION;
import static io.gantry.control.services.lambda.api.LambdaResources.PAGING;
import static io.gantry.control.services.lambda.api.LambdaResources.QUALIFIED;
import static io.gantry.control.services.lambda.core.LambdaState.LATEST;
import static io.gantry.control.services.lambda.core.LambdaState.VERSIONS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import io.gantry.control.services.lambda.runtime.FunctionAccess;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.Concurrency;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.GetFunctionCodeSigningConfigRequest;
import software.amazon.awssdk.services.lambda.model.GetFunctionCodeSigningConfigResponse;
import software.amazon.awssdk.services.lambda.model.GetFunctionConfigurationRequest;
import software.amazon.awssdk.services.lambda.model.GetFunctionConfigurationResponse;
import software.amazon.awssdk.services.lambda.model.GetFunctionRequest;
import software.amazon.awssdk.services.lambda.model.GetFunctionResponse;
import software.amazon.awssdk.services.lambda.model.ListFunctionsRequest;
import software.amazon.awssdk.services.lambda.model.ListFunctionsResponse;
import software.amazon.awssdk.services.lambda.model.ListVersionsByFunctionRequest;
import software.amazon.awssdk.services.lambda.model.ListVersionsByFunctionResponse;

/** Serves the operations that describe functions and their versions. */
public final class FunctionReads {
    private FunctionReads() {}

    public static void declare(ServiceApi service) {
        service.read(GetFunctionRequest.class, FunctionReads::get).on(QUALIFIED);
        service.read(GetFunctionConfigurationRequest.class, FunctionReads::getConfiguration)
                .on(QUALIFIED);
        service.read(GetFunctionCodeSigningConfigRequest.class, FunctionReads::getCodeSigningConfig)
                .on(FUNCTION);
        service.read(ListFunctionsRequest.class, FunctionReads::listFunctions).rejects("MasterRegion");
        service.read(ListVersionsByFunctionRequest.class, FunctionReads::listVersions)
                .on(FUNCTION);
    }

    private static GetFunctionConfigurationResponse getConfiguration(
            RequestContext context, GetFunctionConfigurationRequest request) {
        return describe(context, GetFunctionConfigurationResponse.builder(), named(context, request))
                .build();
    }

    private static GetFunctionCodeSigningConfigResponse getCodeSigningConfig(
            RequestContext context, GetFunctionCodeSigningConfigRequest request) {
        return GetFunctionCodeSigningConfigResponse.builder()
                .functionName(FUNCTION.get(context, request).id())
                .codeSigningConfigArn("")
                .build();
    }

    private static ListFunctionsResponse listFunctions(RequestContext context, ListFunctionsRequest request) {
        return list(
                context,
                request,
                FUNCTION.list(context.scope())
                        .flatMap(row -> request.functionVersion() == null
                                ? Stream.of(row.model().latest())
                                : versions(context, row)));
    }

    private static ListVersionsByFunctionResponse listVersions(
            RequestContext context, ListVersionsByFunctionRequest request) {
        var page = list(context, request, versions(context, FUNCTION.get(context, request)));
        return ListVersionsByFunctionResponse.builder()
                .versions(page.functions())
                .nextMarker(page.nextMarker())
                .build();
    }

    static <B extends SdkPojo> B describe(RequestContext context, B builder, FunctionRevision revision) {
        return ModelCopy.into(
                builder,
                revision.variables() == null
                        ? revision.config()
                        : revision.config()
                                .copy(it -> it.environment(environment ->
                                        environment.variables(FunctionAccess.variables(context, revision)))));
    }

    private static FunctionRevision named(RequestContext context, SdkPojo request) {
        FunctionName name = LambdaResources.named(context, request);
        return LambdaResources.revision(context, name, 1)
                .with(it -> it.functionArn(LambdaResources.arn(context, name)));
    }

    private static SdkPojo get(RequestContext context, GetFunctionRequest request) {
        FunctionRevision revision = named(context, request);
        Resource<FunctionRow> row = FUNCTION.get(context, request);
        Integer reserved = row.model().reservedConcurrency();
        FunctionRevision.Code code = revision.code();
        return GetFunctionResponse.builder()
                .configuration(describe(context, FunctionConfiguration.builder(), revision)
                        .build())
                .code(it -> it.repositoryType(code.zip() == null ? "ECR" : "S3")
                        .imageUri(code.image())
                        .resolvedImageUri(code.resolvedImage()))
                .tags(row.tags().isEmpty() ? null : row.tags())
                .concurrency(
                        reserved == null
                                ? null
                                : Concurrency.builder()
                                        .reservedConcurrentExecutions(reserved)
                                        .build())
                .build();
    }

    private static Stream<FunctionRevision> versions(RequestContext context, Resource<FunctionRow> row) {
        return Stream.concat(
                Stream.of(row.model().latest().asVersion(LATEST)),
                VERSIONS.list(context.state(), row.id() + ':').map(Resource::model));
    }

    private static ListFunctionsResponse list(
            RequestContext context, SdkPojo request, Stream<FunctionRevision> revisions) {
        var page = PAGING.page(
                request,
                revisions,
                each -> "%s %10s"
                        .formatted(
                                each.config().functionName(),
                                each.config().version().replace(LATEST, "0")));
        return ListFunctionsResponse.builder()
                .functions(page.map(each ->
                        describe(context, FunctionConfiguration.builder(), each).build()))
                .nextMarker(page.nextToken())
                .build();
    }
}
