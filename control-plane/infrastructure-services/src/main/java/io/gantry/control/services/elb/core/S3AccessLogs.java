package io.gantry.control.services.elb.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.logs.core.Deliveries;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerTypeEnum;

/** Access logs for S3. Workers write them to a log group, from which the leader copies them. */
public final class S3AccessLogs {
    public static final String GROUP = "/aws/elasticloadbalancing/s3-delivery";

    /** How far a log stream has been copied. */
    public record Cursor(String token) {}

    /** By the name of the stream. */
    public static final ResourceType<Cursor> CURSORS = ResourceType.of(
                    "elb.accessLogCursors", Cursor.class, "Cursor", "DuplicateCursor")
            .build();

    /** Where the logs of a balancer go; {@code directory} ends with a slash. */
    public record Destination(String bucket, String directory) {}

    private S3AccessLogs() {}

    /** Null if the balancer writes none. */
    public static @Nullable Destination destination(BalancerRow row) {
        Map<String, String> attributes = row.attributes();
        if (!"true".equals(attributes.get("access_logs.s3.enabled"))
                || row.balancer().type() != LoadBalancerTypeEnum.APPLICATION) {
            return null;
        }
        String prefix = attributes.getOrDefault("access_logs.s3.prefix", "");
        String account = row.balancer().loadBalancerArn().split(":", -1)[4];
        return new Destination(
                attributes.getOrDefault("access_logs.s3.bucket", ""),
                (prefix.isEmpty() ? "" : prefix + '/') + "AWSLogs/" + account + '/');
    }

    /** The log groups that a balancer writes to, for S3 and for its deliveries. */
    public static List<String> logGroups(View view, String balancerArn) {
        var row = ElbState.BALANCERS.find(view, balancerArn);
        List<String> delivered = Deliveries.logGroups(view, balancerArn);
        return row == null || destination(row.model()) == null
                ? delivered
                : Stream.concat(delivered.stream(), Stream.of(GROUP)).distinct().toList();
    }
}
