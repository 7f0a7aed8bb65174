package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.CONFLICT;
import static io.gantry.control.services.lambda.api.LambdaResources.FUNCTION;
import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;
import static io.gantry.control.services.lambda.api.LambdaResources.QUALIFIED;
import static io.gantry.control.services.lambda.core.LambdaState.FUNCTIONS;
import static io.gantry.control.services.lambda.core.LambdaState.LATEST;
import static io.gantry.control.services.lambda.core.LambdaState.VERSIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import io.gantry.control.services.lambda.core.LambdaState;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;
import software.amazon.awssdk.services.lambda.model.CreateFunctionResponse;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionRequest;
import software.amazon.awssdk.services.lambda.model.Environment;
import software.amazon.awssdk.services.lambda.model.FunctionCode;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.PackageType;
import software.amazon.awssdk.services.lambda.model.PublishVersionRequest;
import software.amazon.awssdk.services.lambda.model.PublishVersionResponse;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionCodeRequest;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionCodeResponse;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionConfigurationRequest;
import software.amazon.awssdk.services.lambda.model.UpdateFunctionConfigurationResponse;

/** Serves the operations that create, change, publish and delete functions. */
public record FunctionApi(CodeUploads uploads) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);

    public void declare(ServiceApi service) {
        service.echoes(
                "Layers",
                request -> Map.of(
                        "Layers",
                        request.path("Layers")
                                .valueStream()
                                .map(arn -> Map.of("Arn", arn))
                                .toList()));
        configuring(service.write(CreateFunctionRequest.class, this::create).creates(FUNCTION))
                .rejects("CodeSigningConfigArn", "TenancyConfig", "PublishTo", "Code.SourceKMSKeyArn");
        configuring(service.write(UpdateFunctionConfigurationRequest.class, FunctionApi::updateConfiguration)
                .on(FUNCTION));
        service.write(UpdateFunctionCodeRequest.class, this::updateCode)
                .on(FUNCTION)
                .sensitive()
                .rejects("SourceKMSKeyArn", "PublishTo");
        service.write(PublishVersionRequest.class, FunctionApi::publishVersion)
                .on(FUNCTION)
                .rejects("PublishTo");
        service.writeVoid(DeleteFunctionRequest.class, FunctionApi::delete).on(QUALIFIED);
    }

    private static UpdateFunctionConfigurationResponse updateConfiguration(
            RequestContext context, UpdateFunctionConfigurationRequest request) {
        FunctionRevision changed =
                change(context, request, false, old -> FunctionSettings.apply(context, old, request));
        return FunctionReads.describe(context, UpdateFunctionConfigurationResponse.builder(), changed)
                .build();
    }

    private static Operation<?> configuring(Operation<?> operation) {
        return operation
                .passesRoles(LambdaState.PRINCIPAL)
                .conditions(LambdaConditions::network)
                .sensitive(Environment.class, "Variables")
                .rejects(
                        "Layers",
                        "FileSystemConfigs",
                        "KMSKeyArn",
                        "CapacityProviderConfig",
                        "DurableConfig",
                        "AcceleratorConfig",
                        "RuntimeConfig",
                        "VpcConfig.Ipv6AllowedForDualStack")
                .withoutEffect("TracingConfig", "SnapStart", "EphemeralStorage");
    }

    private SdkPojo create(RequestContext context, CreateFunctionRequest request) {
        String name = Objects.requireNonNullElse(FUNCTION.nameIn(context.scope(), request.functionName()), "");
        INVALID.unless(
                name.matches("[\\w-]{1,64}"),
                "A function's name has 1 to 64 letters, digits, hyphens and underscores.");
        boolean publishes = Boolean.TRUE.equals(request.publish());
        var row = context.resources(FUNCTIONS).putWith(commands -> {
            CONFLICT.unless(FUNCTIONS.find(context.state(), name) == null, "Function already exist: " + name);
            var first = new FunctionRevision(
                    FunctionSettings.defaults(name, FUNCTION.arn(context.region(), name)),
                    new FunctionRevision.Code(null, null, null, ""),
                    null);
            FunctionRevision configured = FunctionSettings.apply(context, first, request);
            var function = FunctionRow.of(stamped(
                    context,
                    new FunctionRevision(
                            configured.config(),
                            uploads.store(context, request.code(), request.packageType() == PackageType.IMAGE),
                            configured.variables())));
            return Resource.of(name, publishes ? publish(context, function, null, commands) : function)
                    .withTags(request.tags());
        });
        return FunctionReads.describe(
                        context, CreateFunctionResponse.builder(), row.model().latest())
                .version(publishes ? "1" : LATEST)
                .build();
    }

    private static FunctionRevision stamped(RequestContext context, FunctionRevision revision) {
        Content zip = revision.code().zip();
        return revision.with(it -> it.revisionId(context.node().ids().uuid().toString())
                .lastModified(TIME.format(context.node().clock().now()))
                .codeSha256(revision.code().sha256())
                .codeSize(zip == null ? 0 : zip.size()));
    }

    private static FunctionRevision change(
            RequestContext context, SdkPojo request, boolean publishes, UnaryOperator<FunctionRevision> change) {
        FunctionRow stored = context.resources(FUNCTIONS)
                .putWith(commands -> {
                    Resource<FunctionRow> row = unpublished(context, request);
                    FunctionRow next = row.model()
                            .with(
                                    stamped(context, change.apply(row.model().latest())),
                                    row.model().lastVersion());
                    return row.withModel(publishes ? publish(context, next, null, commands) : next);
                })
                .model();
        return publishes ? lastVersion(context, stored) : stored.latest();
    }

    private static Resource<FunctionRow> unpublished(RequestContext context, SdkPojo request) {
        INVALID.unless(
                LambdaResources.named(context, request).orLatest().equals(LATEST),
                "Only $LATEST can be changed or published.");
        Resource<FunctionRow> row = FUNCTION.get(context, request);
        LambdaResources.requireRevision(request, row.model().latest().config().revisionId());
        return row;
    }

    private SdkPojo updateCode(RequestContext context, UpdateFunctionCodeRequest request) {
        UnaryOperator<FunctionRevision> change = old -> new FunctionRevision(
                request.architectures().isEmpty()
                        ? old.config()
                        : old.config().copy(it -> it.architectures(request.architectures())),
                uploads.store(
                        context,
                        ModelCopy.into(FunctionCode.builder(), request).build(),
                        old.code().zip() == null),
                old.variables());
        return FunctionReads.describe(
                        context,
                        UpdateFunctionCodeResponse.builder(),
                        Boolean.TRUE.equals(request.dryRun())
                                ? change.apply(
                                        unpublished(context, request).model().latest())
                                : change(context, request, Boolean.TRUE.equals(request.publish()), change))
                .build();
    }

    private static SdkPojo publishVersion(RequestContext context, PublishVersionRequest request) {
        FunctionRow stored = context.resources(FUNCTIONS)
                .putWith(commands -> {
                    Resource<FunctionRow> row = unpublished(context, request);
                    INVALID.unless(
                            request.codeSha256() == null
                                    || request.codeSha256()
                                            .equals(row.model().latest().code().sha256()),
                            "CodeSHA256 is different from current CodeSHA256 in $LATEST.");
                    return row.withModel(publish(context, row.model(), request.description(), commands));
                })
                .model();
        return FunctionReads.describe(context, PublishVersionResponse.builder(), lastVersion(context, stored))
                .build();
    }

    private static FunctionRevision lastVersion(RequestContext context, FunctionRow function) {
        return LambdaResources.revision(
                context,
                new FunctionName(function.latest().config().functionName(), Integer.toString(function.lastVersion())),
                1);
    }

    /** Publishes nothing if the function is unchanged since its last version. */
    private static FunctionRow publish(
            RequestContext context, FunctionRow function, @Nullable String description, List<Command> commands) {
        FunctionConfiguration config = function.latest().config();
        var last = VERSIONS.find(context.state(), config.functionName() + ':' + function.lastVersion());
        if (last != null && last.model().config().revisionId().equals(config.revisionId())) {
            return function;
        }
        int number = function.lastVersion() + 1;
        commands.add(new ResourceCommands.PutResource(Resource.of(
                config.functionName() + ':' + number,
                function.latest()
                        .asVersion(Integer.toString(number))
                        .with(it -> it.description(Objects.requireNonNullElse(description, config.description()))))));
        return function.with(function.latest(), number);
    }

    private static void delete(RequestContext context, DeleteFunctionRequest request) {
        if (context.earlierReply() != null) {
            return;
        }
        FunctionName name = LambdaResources.named(context, request);
        if (name.qualifier().isEmpty()) {
            // The write of the row fails if a version was published meanwhile.
            var steps = new ArrayList<Command>(List.of(
                    new ResourceCommands.PutResource(FUNCTION.get(context, request)), FUNCTIONS.deletion(name.name())));
            VERSIONS.list(context.state(), name.name() + ':').forEach(row -> steps.add(VERSIONS.deletion(row.id())));
            if (context.log().commit(Command.Atomic.of(steps)) instanceof Reply.Rejected changed) {
                throw AwsErrors.unavailable(changed.message());
            }
            return;
        }
        INVALID.unless(name.qualifier().matches("\\d+"), "Neither $LATEST nor an alias can be deleted as a version.");
        context.resources(FUNCTIONS).putWith(commands -> {
            Resource<FunctionRow> row = FUNCTION.get(context, request);
            row.model()
                    .aliases()
                    .values()
                    .forEach(alias -> CONFLICT.unless(
                            !alias.functionVersion().equals(name.qualifier())
                                    && !FunctionRow.weights(alias).containsKey(name.qualifier()),
                            "Unable to delete version because the following aliases reference it: ["
                                    + alias.name()
                                    + ']'));
            commands.add(VERSIONS.deletion(name.toString()));
            return row.withModel(row.model().without(name.qualifier()));
        });
    }
}
