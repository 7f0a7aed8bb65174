package io.gantry.control.services.ecs.stream;

import io.gantry.common.time.Clock;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.services.ecs.api.task.CommandSessions.Logging;
import io.gantry.control.services.s3.api.ObjectWriter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Writes the output of ended ECS Exec sessions to CloudWatch Logs and S3.
 *
 * @param directory holds the output of running sessions
 */
public record SessionRecorder(NodeCalls calls, Clock clock, Path directory) {
    private static final Logger log = LoggerFactory.getLogger(SessionRecorder.class);
    private static final int MAX_EVENT_CHARACTERS = 64 << 10;
    private static final int MAX_ATTEMPTS = 10;

    private interface Write {
        void run() throws IOException;
    }

    Transcript open(String session, String command, Logging logging) {
        return new Transcript(
                directory, "Session started on %s: %s\n".formatted(clock.now(), command), logging.required(), file -> {
                    reportFailure(session, () -> toLogGroup(session, logging, file));
                    reportFailure(session, () -> toBucket(session, logging, file));
                });
    }

    private void toLogGroup(String session, Logging logging, FileChannel file) throws IOException {
        String group = logging.destination().cloudWatchLogGroupName();
        if (group == null || group.isEmpty()) {
            return;
        }
        call(
                logging,
                CreateLogStreamRequest.builder()
                        .logGroupName(group)
                        .logStreamName(session)
                        .build());
        var text = new BufferedReader(
                new InputStreamReader(Channels.newInputStream(file.position(0)), StandardCharsets.UTF_8));
        for (String part = nextEvent(text); !part.isEmpty(); part = nextEvent(text)) {
            var event = InputLogEvent.builder()
                    .timestamp(clock.nowMillis())
                    .message(part)
                    .build();
            call(
                    logging,
                    PutLogEventsRequest.builder()
                            .logGroupName(group)
                            .logStreamName(session)
                            .logEvents(event)
                            .build());
        }
    }

    /** Ends with a line if it can, and never within a character. */
    private static String nextEvent(BufferedReader text) throws IOException {
        var event = new StringBuilder();
        for (int next = text.read(); next >= 0; next = text.read()) {
            event.append((char) next);
            int limit = next == '\n' ? MAX_EVENT_CHARACTERS / 2 : MAX_EVENT_CHARACTERS;
            if (event.length() >= limit && !Character.isHighSurrogate((char) next)) {
                break;
            }
        }
        return event.toString();
    }

    private void toBucket(String session, Logging logging, FileChannel file) throws IOException {
        String bucket = logging.destination().s3BucketName();
        if (bucket == null || bucket.isEmpty()) {
            return;
        }
        String prefix = Objects.requireNonNullElse(logging.destination().s3KeyPrefix(), "");
        String key = prefix + (prefix.isEmpty() || prefix.endsWith("/") ? "" : "/") + session + ".log";
        var request = PutObjectRequest.builder()
                .bucket(bucket)
                .key(key)
                .contentType("text/plain")
                .build();
        retry(() -> new ObjectWriter(calls).put(logging.writer(), request, Channels.newInputStream(file.position(0))));
    }

    private void call(Logging logging, SdkPojo request) throws IOException {
        String token = UUID.randomUUID().toString();
        retry(() -> calls.callBlocking(logging.writer(), request, SdkPojo.class, token));
    }

    private static void retry(Write write) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                write.run();
                return;
            } catch (AwsServiceException error) {
                if (attempt == MAX_ATTEMPTS || !NodeCalls.isRetryable(error)) {
                    throw error;
                }
                LockSupport.parkNanos(Duration.ofSeconds(attempt).toNanos());
            }
        }
    }

    private static void reportFailure(String session, Write write) {
        try {
            write.run();
        } catch (IOException | AwsServiceException failure) {
            log.atWarn()
                    .addKeyValue("session", session)
                    .addKeyValue("cause", failure.getMessage())
                    .log("the log of an ECS Exec session was not written");
        }
    }
}
