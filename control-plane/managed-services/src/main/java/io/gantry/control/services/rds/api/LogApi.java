package io.gantry.control.services.rds.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DatabaseServers;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.rds.model.DescribeDbLogFilesRequest;
import software.amazon.awssdk.services.rds.model.DownloadDbLogFilePortionRequest;
import software.amazon.awssdk.services.rds.model.DownloadDbLogFilePortionResponse;

/** Serves the output of an instance's current task as its one log file. */
record LogApi(TaskCommands commands) {
    private static final int MAX_LINES = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    void declare(ServiceApi service) {
        var instance = RdsResources.INSTANCES.resource();
        service.read(DescribeDbLogFilesRequest.class, LogApi::describeFiles)
                .on(instance)
                .withoutEffect("FileLastWritten", "FileSize", "Filters");
        ServerRequests.only(
                service.read(DownloadDbLogFilePortionRequest.class, this::download)
                        .on(instance),
                "Marker",
                "0");
    }

    private static SdkPojo describeFiles(RequestContext context, DescribeDbLogFilesRequest request) {
        Stream<String> names = Stream.of(
                        fileName(RdsResources.INSTANCES.resource().get(context, request)))
                .filter(name -> name.contains(Objects.toString(request.filenameContains(), "")));
        return RowKind.page(
                request,
                "DescribeDBLogFiles",
                RowKind.PAGING.page(request, names, name -> name).map(name -> Map.of("LogFileName", name)),
                null);
    }

    private static String fileName(Resource<Database> row) {
        return row.model().engine().program() == Engine.POSTGRES ? "error/postgresql.log" : "error/mysql-error.log";
    }

    private SdkPojo download(RequestContext context, DownloadDbLogFilePortionRequest request) {
        Resource<Database> row = RdsResources.INSTANCES.resource().get(context, request);
        new ErrorType(404, "DBLogFileNotFoundFault")
                .unless(request.logFileName().equals(fileName(row)), "The only log file is " + fileName(row) + '.');
        Task task = DatabaseServers.of(context.state(), row).primary().task();
        if (task == null) {
            throw AwsErrors.of("DBInstanceNotReady", "The instance has no task.");
        }
        Integer lines = request.numberOfLines();
        try {
            String text = commands.log(
                            context.region(),
                            task,
                            lines == null || lines < 1 ? MAX_LINES : Math.min(lines, MAX_LINES),
                            TIMEOUT)
                    .join();
            return DownloadDbLogFilePortionResponse.builder()
                    .logFileData(text.replaceAll("[\\p{Cntrl}&&[^\\t\\n]]", "?"))
                    .additionalDataPending(false)
                    .build();
        } catch (CompletionException failure) {
            throw AwsErrors.of("DBInstanceNotReady", "Its worker did not send the log: " + failure.getCause());
        }
    }
}
