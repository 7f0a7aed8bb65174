package io.gantry.control.services.lambda.runtime;

import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.LambdaState;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;

/** Describes the tasks and variables of execution environments; pure. A task's group names its function. */
public final class FunctionTasks {
    public static final String GROUP = "function:";
    public static final String FAMILY = "function-";

    /** An older environment gets no invocation, long before its credentials expire. */
    public static final Duration MAX_AGE = Duration.ofHours(2);

    private static final int MIB_PER_CPU = 1_769;
    private static final String LOG_PREFIX = "lambda";

    private FunctionTasks() {}

    /** The environments that are not being stopped, oldest first. */
    public static Stream<Task> all(State state) {
        return ClusterState.of(state)
                .aliveIn(ManagedTasks.CLUSTER)
                .filter(task -> task.wanted() && task.origin().group().startsWith(GROUP));
    }

    public static Command stop(Task task, String reason) {
        return new TaskCommand.StopTask(task.id(), "UserInitiated", reason);
    }

    /** The images of all functions, given the operator's choices for runtimes. */
    public static Stream<String> images(State state, Map<Engine.Version, String> chosen) {
        return LambdaState.revisions(state).map(revision -> {
            Engine.Version runtime = revision.runtime();
            return runtime == null
                    ? Check.present(revision.code().resolvedImage(), "image")
                    : chosen.getOrDefault(runtime, runtime.officialImage());
        });
    }

    /** Its family is a digest of the rest. The CPU is a share, and no limit. */
    static RegisterTaskDefinitionRequest definition(
            FunctionRevision revision, Map<Engine.Version, String> images, String region, boolean logs) {
        FunctionConfiguration config = revision.config();
        Engine.Version runtime = revision.runtime();
        ContainerDefinition.Builder container = runtime == null
                ? ContainerDefinition.builder()
                        .image(revision.code().resolvedImage())
                        .environment(KeyValuePair.builder()
                                .name(ManagedTasks.IMAGE_REFRESH)
                                .value(config.revisionId())
                                .build())
                : runtime.container(images.get(runtime), Map.of(ManagedTasks.IMAGE_REFRESH, config.revisionId()))
                        .entryPoint(
                                runtime.engine() == Engine.PROVIDED ? "/var/task/bootstrap" : "/var/runtime/bootstrap")
                        .workingDirectory("/var/task");
        if (runtime == null && config.imageConfigResponse() != null) {
            ModelCopy.into(container, config.imageConfigResponse().imageConfig());
        }
        if (logs) {
            container.logConfiguration(it -> it.logDriver("awslogs")
                    .options(new TreeMap<>(Map.of(
                            "awslogs-group",
                            config.loggingConfig().logGroup(),
                            "awslogs-region",
                            region,
                            "awslogs-create-group",
                            "true",
                            "awslogs-stream-prefix",
                            LOG_PREFIX,
                            "mode",
                            "non-blocking"))));
        }
        var request = RegisterTaskDefinitionRequest.builder()
                .networkMode(revision.isInVpc() ? "awsvpc" : "bridge")
                .memory(config.memorySize().toString())
                .containerDefinitions(container
                        .name(ManagedTasks.FUNCTION)
                        .user("993:990")
                        .cpu(Math.min(512, config.memorySize() * 1_024 / MIB_PER_CPU))
                        .stopTimeout(1)
                        .linuxParameters(linux -> linux.capabilities(it -> it.drop("ALL")))
                        .build());
        return request.family(FAMILY + JsonForm.fingerprint(request.build()).substring(0, 32))
                .build();
    }

    static RunTaskRequest launch(FunctionRevision revision, String identity, int room) {
        var request = RunTaskRequest.builder()
                .group(GROUP + revision.config().functionName())
                .startedBy(identity)
                .count(room);
        var vpc = revision.config().vpcConfig();
        return (revision.isInVpc()
                        ? request.networkConfiguration(
                                network -> network.awsvpcConfiguration(it -> it.subnets(vpc.subnetIds())
                                        .securityGroups(vpc.securityGroupIds())
                                        .assignPublicIp("DISABLED")))
                        : request)
                .build();
    }

    static String logStream(Task task) {
        return LOG_PREFIX + '/' + ManagedTasks.FUNCTION + '/' + task.id();
    }

    static Map<String, String> variables(
            FunctionConfiguration config, Map<String, String> own, String region, Task task, RoleCredentials keys) {
        var all = new TreeMap<>(Map.of("TZ", ":UTC"));
        all.putAll(own);
        all.putAll(Map.of(
                "AWS_REGION",
                region,
                "AWS_DEFAULT_REGION",
                region,
                "AWS_ACCESS_KEY_ID",
                keys.accessKeyId(),
                "AWS_SECRET_ACCESS_KEY",
                keys.secretAccessKey(),
                "AWS_SESSION_TOKEN",
                keys.sessionToken(),
                "AWS_EXECUTION_ENV",
                "AWS_Lambda_" + Objects.requireNonNullElse(config.runtimeAsString(), "Image"),
                "LAMBDA_TASK_ROOT",
                "/var/task",
                "LAMBDA_RUNTIME_DIR",
                "/var/runtime"));
        var logging = config.loggingConfig();
        Map.of(
                        "FUNCTION_NAME",
                        config.functionName(),
                        "FUNCTION_VERSION",
                        config.version(),
                        "FUNCTION_MEMORY_SIZE",
                        config.memorySize().toString(),
                        "INITIALIZATION_TYPE",
                        "on-demand",
                        "LOG_GROUP_NAME",
                        logging.logGroup(),
                        "LOG_STREAM_NAME",
                        logStream(task),
                        "LOG_FORMAT",
                        logging.logFormatAsString())
                .forEach((name, value) -> all.put("AWS_LAMBDA_" + name, value));
        all.computeIfAbsent("AWS_LAMBDA_LOG_LEVEL", _ -> logging.applicationLogLevelAsString());
        all.computeIfAbsent("_HANDLER", _ -> config.handler());
        return all;
    }
}
