package io.gantry.worker.logs;

import io.gantry.common.model.AwsLogsOptions;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The log stream of one container or balancer node. */
record LogStream(LogsClient client, Supplier<List<AccessKey>> keys, AwsLogsOptions options, String name) {
    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final Set<String> INVALID_KEY =
            Set.of("UnrecognizedClientException", "ExpiredTokenException", "InvalidClientTokenId");

    /** Creates the stream unless it exists, and its group if the options ask for that. */
    void create() throws IOException, InterruptedException {
        Map<String, String> stream = Map.of("logGroupName", options.group(), "logStreamName", name);
        try {
            createIfAbsent("CreateLogStream", stream);
        } catch (LogsException error) {
            if (!error.is(NOT_FOUND) || !options.createGroup()) {
                throw error;
            }
            createIfAbsent("CreateLogGroup", Map.of("logGroupName", options.group()));
            createIfAbsent("CreateLogStream", stream);
        }
    }

    private void createIfAbsent(String operation, Map<String, String> request)
            throws IOException, InterruptedException {
        try {
            call(operation, request, Map.of());
        } catch (LogsException error) {
            if (!error.is("ResourceAlreadyExistsException")) {
                throw error;
            }
        }
    }

    /** Appends events that follow {@code offset} earlier ones; creates a missing stream. */
    void put(long offset, List<LogEvent> events) throws IOException, InterruptedException {
        Map<String, ?> request = Map.of("logGroupName", options.group(), "logStreamName", name, "logEvents", events);
        Map<String, String> headers = Map.of("x-gantry-log-offset", Long.toString(offset));
        try {
            call("PutLogEvents", request, headers);
        } catch (LogsException error) {
            if (!error.is(NOT_FOUND)) {
                throw error;
            }
            create();
            call("PutLogEvents", request, headers);
        }
    }

    private void call(String operation, Map<String, ?> request, Map<String, String> headers)
            throws IOException, InterruptedException {
        String problem = "the task has no execution role credentials and is not in the account of this worker";
        for (AccessKey key : keys.get()) {
            try {
                client.call(operation, request, headers, options.region(), key);
                return;
            } catch (LogsException error) {
                if (INVALID_KEY.stream().noneMatch(error::is)) {
                    throw error;
                }
                problem = String.valueOf(error.getMessage());
            }
        }
        throw new IOException(problem);
    }
}
