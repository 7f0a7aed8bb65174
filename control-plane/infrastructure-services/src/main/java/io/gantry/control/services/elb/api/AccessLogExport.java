package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;

import io.gantry.common.check.Check;
import io.gantry.common.traffic.AccessLogs;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.S3AccessLogs;
import io.gantry.control.services.elb.core.S3AccessLogs.Cursor;
import io.gantry.control.services.elb.core.S3AccessLogs.Destination;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.s3.api.ObjectWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogStreamsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeLogStreamsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetLogEventsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutRetentionPolicyRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** Copies {@linkplain S3AccessLogs access logs} to S3. A repeated copy overwrites its own object. Its methods block. */
public record AccessLogExport(NodeContext node, AccountRegion region) {
    private static final Logger log = LoggerFactory.getLogger(AccessLogExport.class);
    private static final ServiceRoles ROLES = new ServiceRoles("logdelivery.elasticloadbalancing.amazonaws.com");
    private static final Duration PERIOD = Duration.ofMinutes(5);
    private static final int RETENTION_DAYS = 1;
    private static final int MAX_OBJECT_BYTES = 8 << 20;

    public static Controller loop(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> state.get(ElbState.BALANCERS.table()).size() > 0,
                        false,
                        () -> scope -> CompletableFuture.runAsync(
                                () -> new AccessLogExport(node, scope.region()).run(scope),
                                node.storage().executor())));
    }

    /** The caller writes AWS's test file, which proves that it may write to the destination. */
    static void prepare(RequestContext context, Destination destination) {
        // Workers write the logs with their own keys.
        INVALID.unless(
                context.region()
                        .account()
                        .equals(Check.present(context.node().replica().state().realm(), "realm")
                                .account()),
                "Only the installation's home account can have access logs.");
        var export = new AccessLogExport(context.node(), context.region());
        Identity caller = context.caller().identity();
        try {
            export.put(
                    new Identity(caller.accessKey(), caller.region(), "", caller.role(), caller.owner()),
                    destination,
                    "ELBAccessLogTestFile",
                    "Access logs are enabled.\n".getBytes(StandardCharsets.UTF_8));
        } catch (AwsServiceException error) {
            throw NodeCalls.isRetryable(error)
                    ? error
                    : AwsErrors.of(
                            "InvalidConfigurationRequest",
                            "Cannot write to the bucket '%s': %s"
                                    .formatted(
                                            destination.bucket(),
                                            error.awsErrorDetails().errorMessage()));
        }
        export.createGroup();
    }

    private void createGroup() {
        try {
            call(
                    CreateLogGroupRequest.builder()
                            .logGroupName(S3AccessLogs.GROUP)
                            .build(),
                    SdkPojo.class);
        } catch (AwsServiceException error) {
            if (!error.awsErrorDetails().errorCode().equals("ResourceAlreadyExistsException")) {
                throw error;
            }
        }
        call(
                PutRetentionPolicyRequest.builder()
                        .logGroupName(S3AccessLogs.GROUP)
                        .retentionInDays(RETENTION_DAYS)
                        .build(),
                SdkPojo.class);
    }

    private void run(RegionLoop.Scope scope) {
        for (var balancer : ElbState.BALANCERS.list(scope.state(), "").toList()) {
            Destination destination = S3AccessLogs.destination(balancer.model());
            try {
                if (destination != null) {
                    streams(balancer.id()).forEach(stream -> copy(scope, stream, destination));
                }
            } catch (AwsServiceException error) {
                log.atWarn()
                        .addKeyValue("balancer", balancer.id())
                        .addKeyValue("cause", error.getMessage())
                        .log("access logs not written to S3, retrying");
                if (error.awsErrorDetails().errorCode().equals("ResourceNotFoundException")) {
                    createGroup();
                }
            }
        }
    }

    private List<String> streams(String balancerArn) {
        var names = new ArrayList<String>();
        String next = null;
        do {
            var page = call(
                    DescribeLogStreamsRequest.builder()
                            .logGroupName(S3AccessLogs.GROUP)
                            .logStreamNamePrefix(AccessLogs.streamPrefix(balancerArn))
                            .nextToken(next)
                            .build(),
                    DescribeLogStreamsResponse.class);
            page.logStreams().forEach(stream -> names.add(stream.logStreamName()));
            next = page.nextToken();
        } while (next != null);
        return names;
    }

    private void copy(RegionLoop.Scope scope, String stream, Destination destination) {
        Resource<Cursor> cursor = Objects.requireNonNullElse(
                S3AccessLogs.CURSORS.find(scope.state(), stream), Resource.of(stream, new Cursor("")));
        long now = node.clock().nowMillis();
        String token = cursor.model().token();
        for (Chunk chunk = read(stream, token, now); chunk.firstMillis() != 0; chunk = read(stream, token, now)) {
            put(ROLES.ofAccount(region), destination, key(stream, token, chunk.firstMillis()), chunk.gzip());
            token = chunk.nextToken();
        }
        if (!token.equals(cursor.model().token())) {
            scope.commands()
                    .submit(new ResourceCommands.PutResource(cursor.withModel(new Cursor(token))
                            .expiringAt(
                                    now + Duration.ofDays(RETENTION_DAYS + 2L).toMillis())))
                    .join();
        }
    }

    /** The content of one object; {@code firstMillis} is 0 without events. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Chunk(byte[] gzip, long firstMillis, String nextToken) {}

    private Chunk read(String stream, String start, long endMillis) {
        var bytes = new ByteArrayOutputStream();
        String token = start;
        long first = 0;
        try (var out = new GZIPOutputStream(bytes)) {
            while (bytes.size() < MAX_OBJECT_BYTES) {
                var request = GetLogEventsRequest.builder()
                        .logGroupName(S3AccessLogs.GROUP)
                        .logStreamName(stream)
                        .startFromHead(true)
                        .endTime(endMillis)
                        .nextToken(token.isEmpty() ? null : token)
                        .build();
                var page = call(request, GetLogEventsResponse.class);
                for (var event : page.events()) {
                    first = first == 0 ? event.timestamp() : first;
                    out.write((event.message() + '\n').getBytes(StandardCharsets.UTF_8));
                }
                if (token.equals(page.nextForwardToken())) {
                    break;
                }
                token = page.nextForwardToken();
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return new Chunk(bytes.toByteArray(), first, token);
    }

    /** AWS's layout. The time is the end of the first line's period, and the node's address is not known. */
    private String key(String stream, String token, long firstMillis) {
        var end = Instant.ofEpochMilli(Math.ceilDiv(firstMillis, PERIOD.toMillis()) * PERIOD.toMillis())
                .atOffset(ZoneOffset.UTC);
        return String.format(
                Locale.ROOT,
                "elasticloadbalancing/%1$s/%2$tY/%2$tm/%2$td/%3$s_elasticloadbalancing_%1$s_%4$s_%2$tY%2$tm%2$tdT%2$tH%2$tMZ_0.0.0.0_%5$.8s.log.gz",
                region.region(),
                end,
                region.account(),
                stream.substring(0, stream.lastIndexOf('/')).replace('/', '.'),
                UUID.nameUUIDFromBytes((stream + token).getBytes(StandardCharsets.UTF_8)));
    }

    private void put(Identity caller, Destination destination, String name, byte[] content) {
        new ObjectWriter(node.calls())
                .put(
                        caller,
                        PutObjectRequest.builder()
                                .bucket(destination.bucket())
                                .key(destination.directory() + name)
                                .build(),
                        new ByteArrayInputStream(content));
    }

    private <R extends SdkPojo> R call(SdkPojo request, Class<R> response) {
        return node.calls().callBlocking(ROLES.ofAccount(region), request, response, null);
    }
}
