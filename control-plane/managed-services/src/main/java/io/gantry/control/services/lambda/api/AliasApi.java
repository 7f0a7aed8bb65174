package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.CONFLICT;
import static io.gantry.control.services.lambda.api.LambdaResources.FUNCTION;
import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;
import static io.gantry.control.services.lambda.api.LambdaResources.NOT_FOUND;
import static io.gantry.control.services.lambda.api.LambdaResources.PAGING;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRow;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.AliasConfiguration;
import software.amazon.awssdk.services.lambda.model.AliasRoutingConfiguration;
import software.amazon.awssdk.services.lambda.model.CreateAliasRequest;
import software.amazon.awssdk.services.lambda.model.CreateAliasResponse;
import software.amazon.awssdk.services.lambda.model.DeleteAliasRequest;
import software.amazon.awssdk.services.lambda.model.GetAliasRequest;
import software.amazon.awssdk.services.lambda.model.GetAliasResponse;
import software.amazon.awssdk.services.lambda.model.ListAliasesRequest;
import software.amazon.awssdk.services.lambda.model.ListAliasesResponse;
import software.amazon.awssdk.services.lambda.model.UpdateAliasRequest;
import software.amazon.awssdk.services.lambda.model.UpdateAliasResponse;

/** Serves aliases. */
public final class AliasApi {
    private static final int MAX_ALIASES = 100;

    private AliasApi() {}

    public static void declare(ServiceApi service) {
        service.write(CreateAliasRequest.class, AliasApi::create).on(FUNCTION);
        service.write(UpdateAliasRequest.class, AliasApi::update).on(FUNCTION);
        service.writeVoid(DeleteAliasRequest.class, AliasApi::delete).on(FUNCTION);
        service.read(GetAliasRequest.class, AliasApi::getAlias).on(FUNCTION);
        service.read(ListAliasesRequest.class, AliasApi::list).on(FUNCTION);
    }

    private static CreateAliasResponse create(RequestContext context, CreateAliasRequest request) {
        return put(context, request, CreateAliasResponse.builder(), function -> newAlias(request, function))
                .build();
    }

    private static AliasConfiguration newAlias(CreateAliasRequest request, FunctionRow function) {
        CONFLICT.unless(!function.aliases().containsKey(request.name()), "Alias already exists: " + request.name());
        INVALID.unless(
                function.aliases().size() < MAX_ALIASES && request.name().matches("(?!\\d+$)[\\w-]+"),
                "A function can have 100 aliases, whose names are not numbers.");
        return AliasConfiguration.builder()
                .aliasArn(function.latest().config().functionArn() + ':' + request.name())
                .description("")
                .build();
    }

    private static UpdateAliasResponse update(RequestContext context, UpdateAliasRequest request) {
        return put(context, request, UpdateAliasResponse.builder(), function -> {
                    AliasConfiguration old = get(function, request);
                    LambdaResources.requireRevision(request, old.revisionId());
                    return old;
                })
                .build();
    }

    private static void delete(RequestContext context, DeleteAliasRequest request) {
        LambdaResources.update(
                context,
                request,
                function ->
                        function.aliases().containsKey(request.name()) ? function.without(request.name()) : function);
    }

    private static GetAliasResponse getAlias(RequestContext context, GetAliasRequest request) {
        return ModelCopy.into(
                        GetAliasResponse.builder(),
                        get(FUNCTION.get(context, request).model(), request))
                .build();
    }

    private static SdkPojo list(RequestContext context, ListAliasesRequest request) {
        var page = PAGING.page(
                request,
                FUNCTION.get(context, request).model().aliases().values().stream()
                        .filter(each -> request.functionVersion() == null
                                || request.functionVersion().equals(each.functionVersion())),
                AliasConfiguration::name);
        return ListAliasesResponse.builder()
                .aliases(page.rows())
                .nextMarker(page.nextToken())
                .build();
    }

    private static AliasConfiguration get(FunctionRow function, SdkPojo request) {
        String name = RequestMembers.text(request, "Name");
        AliasConfiguration alias = function.aliases().get(name);
        if (alias == null) {
            throw NOT_FOUND.apply("Alias not found: " + name);
        }
        return alias;
    }

    private static <B extends SdkPojo> B put(
            RequestContext context, SdkPojo request, B response, Function<FunctionRow, AliasConfiguration> base) {
        FunctionRow stored = LambdaResources.update(context, request, function -> {
            AliasConfiguration alias = ModelCopy.into(base.apply(function).toBuilder(), request)
                    .revisionId(context.node().ids().uuid().toString())
                    .build();
            Map<String, Double> weights = FunctionRow.weights(alias);
            INVALID.unless(
                    weights.size() <= 1
                            && weights.entrySet().stream()
                                    .allMatch(each -> each.getKey().matches("\\d+")
                                            && each.getValue() != null
                                            && each.getValue() >= 0
                                            && each.getValue() <= 1),
                    "An alias can have one additional version, with a weight from 0 to 1.");
            Stream.concat(Stream.of(alias.functionVersion()), weights.keySet().stream())
                    .forEach(version -> LambdaResources.revision(
                            context, new FunctionName(function.latest().config().functionName(), version), 1));
            return function.withAlias(
                    weights.isEmpty() ? alias.copy(it -> it.routingConfig((AliasRoutingConfiguration) null)) : alias);
        });
        return ModelCopy.into(response, get(stored, request));
    }
}
