package io.gantry.control.services.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InvalidParameterException;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricFilter;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricTransformation;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutMetricFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourceNotFoundException;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourcePolicy;

class LogGroupsTest {
    private static final String ARN = "arn:aws:logs:us-east-1:123456789012:log-group:g";

    private final TestNode node = new TestNode();
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());

    private LogGroup group() {
        return logs.describeLogGroups().logGroups().getFirst();
    }

    @Test
    void tagsAndRetentionChange() {
        logs.createLogGroup(r -> r.logGroupName("g").tags(Map.of("a", "1")));
        logs.tagResource(r -> r.resourceArn(ARN).tags(Map.of("b", "2")));
        logs.untagResource(r -> r.resourceArn(ARN).tagKeys("a"));
        assertThat(logs.listTagsForResource(r -> r.resourceArn(ARN)).tags()).isEqualTo(Map.of("b", "2"));
        assertThatThrownBy(() -> logs.listTagsForResource(r -> r.resourceArn(ARN.replace("us-east-1", "eu-west-1"))))
                .isInstanceOf(ResourceNotFoundException.class);
        String foreign = ARN.replace("1234", "9999");
        assertThat(logs.listTagsForResource(r -> r.resourceArn(foreign)).tags()).isEqualTo(Map.of("b", "2"));
        logs.putRetentionPolicy(r -> r.logGroupName("g").retentionInDays(7));
        assertThatThrownBy(
                        () -> logs.putRetentionPolicy(r -> r.logGroupName("g").retentionInDays(2)))
                .isInstanceOf(InvalidParameterException.class);
        assertThat(group().retentionInDays()).isEqualTo(7);
        logs.deleteRetentionPolicy(r -> r.logGroupName("g"));
        assertThat(group().retentionInDays()).isNull();
    }

    @Test
    void encryptionIsRefusedAndDeletionProtectionHolds() {
        assertThatThrownBy(() -> logs.createLogGroup(r -> r.logGroupName("g").kmsKeyId("key")))
                .hasMessageContaining("kmsKeyId");
        logs.createLogGroup(r -> r.logGroupName("g").deletionProtectionEnabled(true));
        assertThatThrownBy(() -> logs.deleteLogGroup(r -> r.logGroupName("g")))
                .hasMessageContaining("deletion protection");
        logs.putLogGroupDeletionProtection(r -> r.logGroupIdentifier(ARN).deletionProtectionEnabled(false));
        logs.deleteLogGroup(r -> r.logGroupName("g"));
        assertThat(logs.describeLogGroups().logGroups()).isEmpty();
    }

    @Test
    void filtersAndPoliciesSurviveASnapshotAndFiltersGoWithTheirGroup() throws IOException {
        var filter = PutMetricFilterRequest.builder()
                .logGroupName("g")
                .filterName("errors")
                .filterPattern("ERROR")
                .metricTransformations(MetricTransformation.builder()
                        .metricName("Errors")
                        .metricNamespace("App")
                        .metricValue("1")
                        .build())
                .build();
        assertThatThrownBy(() -> logs.putMetricFilter(filter)).isInstanceOf(ResourceNotFoundException.class);
        logs.createLogGroup(r -> r.logGroupName("g"));
        logs.putMetricFilter(filter);
        logs.putMetricFilter(filter.copy(r -> r.filterPattern("FATAL")));
        logs.putResourcePolicy(r -> r.policyName("events").policyDocument("""
                {"Statement": {"Effect": "Allow", "Principal": {"Service": "events.amazonaws.com"}, "Action": "logs:*", "Resource": "*"}}"""));

        var restored = node.restored().client(CloudWatchLogsClient.builder());
        assertThat(restored.describeMetricFilters(r -> r.logGroupName("g")).metricFilters())
                .extracting(MetricFilter::filterPattern)
                .containsExactly("FATAL");
        assertThat(restored.describeResourcePolicies().resourcePolicies())
                .extracting(ResourcePolicy::policyName)
                .containsExactly("events");
        restored.deleteLogGroup(r -> r.logGroupName("g"));
        assertThat(restored.describeMetricFilters().metricFilters()).isEmpty();
    }
}
