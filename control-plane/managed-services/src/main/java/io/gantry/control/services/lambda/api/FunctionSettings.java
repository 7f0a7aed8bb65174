package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;
import static io.gantry.control.services.lambda.core.LambdaState.LATEST;

import io.gantry.common.check.Check;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.schedule.SubnetSelector;
import io.gantry.control.services.engines.core.Runtimes;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.runtime.FunctionAccess;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;
import software.amazon.awssdk.services.lambda.model.DeadLetterConfig;
import software.amazon.awssdk.services.lambda.model.Environment;
import software.amazon.awssdk.services.lambda.model.EnvironmentResponse;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.ImageConfig;
import software.amazon.awssdk.services.lambda.model.ImageConfigResponse;
import software.amazon.awssdk.services.lambda.model.LogFormat;
import software.amazon.awssdk.services.lambda.model.LoggingConfig;
import software.amazon.awssdk.services.lambda.model.PackageType;
import software.amazon.awssdk.services.lambda.model.VpcConfig;
import software.amazon.awssdk.services.lambda.model.VpcConfigResponse;
import tools.jackson.databind.json.JsonMapper;

/** Applies and validates the settings in CreateFunction and UpdateFunctionConfiguration. */
final class FunctionSettings {
    private static final int MAX_VARIABLES_BYTES = 4_096;
    private static final Pattern RESERVED = Pattern.compile(
            "_HANDLER|LAMBDA_(TASK_ROOT|RUNTIME_DIR)|AWS_((DEFAULT_)?REGION|EXECUTION_ENV|ACCESS_KEY(_ID)?|SECRET_ACCESS_KEY|SESSION_TOKEN|LAMBDA_(FUNCTION_(NAME|MEMORY_SIZE|VERSION)|INITIALIZATION_TYPE|LOG_(GROUP|STREAM)_NAME|RUNTIME_API))");

    private FunctionSettings() {}

    static FunctionConfiguration defaults(String name, String arn) {
        return FunctionConfiguration.builder()
                .functionName(name)
                .functionArn(arn)
                .version(LATEST)
                .description("")
                .timeout(3)
                .memorySize(128)
                .packageType("Zip")
                .architecturesWithStrings("x86_64")
                .state("Active")
                .lastUpdateStatus("Successful")
                .tracingConfig(it -> it.mode("PassThrough"))
                .ephemeralStorage(it -> it.size(512))
                .snapStart(it -> it.applyOn("None").optimizationStatus("Off"))
                .loggingConfig(_ -> {})
                .build();
    }

    static FunctionRevision apply(RequestContext context, FunctionRevision old, SdkPojo request) {
        String name = old.config().functionName();
        var builder = ModelCopy.into(old.config().toBuilder(), request)
                .functionName(name)
                .environment((EnvironmentResponse) null);
        if (RequestMembers.valueOf(request, "ImageConfig") instanceof ImageConfig image) {
            builder.imageConfigResponse(
                    RequestMembers.isEmpty(image)
                            ? null
                            : ImageConfigResponse.builder().imageConfig(image).build());
        }
        if (RequestMembers.valueOf(request, "VpcConfig") instanceof VpcConfig vpc) {
            builder.vpcConfig(network(context.state(), vpc));
        }
        FunctionConfiguration given = builder.build();
        if (RequestMembers.isEmpty(given.deadLetterConfig())) {
            builder.deadLetterConfig((DeadLetterConfig) null);
        } else {
            INVALID.unless(
                    given.deadLetterConfig().targetArn().matches("arn:aws:s[qn]s:.+"),
                    "DeadLetterConfig must name a queue or a topic.");
        }
        FunctionConfiguration config =
                builder.loggingConfig(logging(given.loggingConfig(), name)).build();
        validate(config);
        var _ = FunctionAccess.role(context.node(), context.region(), config);
        return new FunctionRevision(
                config,
                old.code(),
                RequestMembers.valueOf(request, "Environment") instanceof Environment environment
                        ? FunctionAccess.encrypt(context, name, validated(environment.variables()))
                        : old.variables());
    }

    private static LoggingConfig logging(LoggingConfig given, String function) {
        var defaults = LoggingConfig.builder().logFormat("Text").logGroup("/aws/lambda/" + function);
        return ModelCopy.into(
                        given.logFormat() == LogFormat.JSON
                                ? defaults.applicationLogLevel("INFO").systemLogLevel("INFO")
                                : defaults,
                        given)
                .build();
    }

    private static void validate(FunctionConfiguration config) {
        INVALID.unless(
                config.timeout() <= 900 && config.memorySize() <= 10_240,
                "Timeout can be at most 900, and MemorySize 10240.");
        if (config.packageType() == PackageType.IMAGE) {
            INVALID.unless(
                    config.runtime() == null && RequestMembers.isEmpty(config.handler()),
                    "A function from an image has neither Handler nor Runtime.");
            return;
        }
        INVALID.unless(
                config.runtime() != null && !RequestMembers.isEmpty(config.handler()),
                "Runtime and Handler are mandatory parameters for functions created with deployment packages.");
        var runtime = Runtimes.find(config.runtimeAsString());
        if (runtime == null) {
            throw INVALID.apply(
                    "The runtime " + config.runtimeAsString() + " is not supported. Use a current one, or an image.");
        }
    }

    private static Map<String, String> validated(Map<String, String> variables) {
        INVALID.unless(
                JsonMapper.shared().writeValueAsBytes(variables).length <= MAX_VARIABLES_BYTES,
                "The environment variables exceed the 4KB limit.");
        variables.forEach((name, value) -> {
            INVALID.unless(
                    name.matches("[a-zA-Z_]\\w*") && value != null && value.indexOf(0) < 0,
                    "An environment variable has an invalid name or value.");
            INVALID.unless(
                    !RESERVED.matcher(name).matches(),
                    "The environment variables contain the reserved key " + name + '.');
        });
        return variables;
    }

    private static @Nullable VpcConfigResponse network(State state, VpcConfig vpc) {
        INVALID.unless(
                vpc.subnetIds().isEmpty() == vpc.securityGroupIds().isEmpty(),
                "SubnetIds and SecurityIds must coexist or be both empty list.");
        if (vpc.subnetIds().isEmpty()) {
            return null;
        }
        Reply.Rejected rejected = TaskInterfaces.validate(
                state,
                SubnetSelector.request(AwsVpcConfiguration.builder()
                        .subnets(vpc.subnetIds())
                        .securityGroups(vpc.securityGroupIds())
                        .build()));
        if (rejected != null) {
            throw INVALID.apply(rejected.message());
        }
        return ModelCopy.into(VpcConfigResponse.builder(), vpc)
                .ipv6AllowedForDualStack(false)
                .vpcId(Check.present(
                                Ec2State.SUBNETS.find(
                                        DefaultVpc.include(state),
                                        vpc.subnetIds().getFirst()),
                                "subnet")
                        .model()
                        .vpcId())
                .build();
    }
}
