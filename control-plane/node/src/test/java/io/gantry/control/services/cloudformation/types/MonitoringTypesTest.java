package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.cloudformation.Stacks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;

/** The types of CloudWatch, its logs and Application Auto Scaling. */
class MonitoringTypesTest {
    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final CloudWatchClient cloudWatch = node.client(CloudWatchClient.builder());
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());

    /** Removes the lines that end in {@code #-}. */
    private static String plain(String template) {
        return template.replaceAll(".*#-\n", "");
    }

    @Test
    void logGroupsWithTheirStreamsFiltersAndPolicies() {
        String template = """
                Resources:
                  Group:
                    Type: AWS::Logs::LogGroup
                    Properties:
                      LogGroupName: first
                      RetentionInDays: 7 #-
                      DeletionProtectionEnabled: true #-
                  Stream:
                    Type: AWS::Logs::LogStream
                    Properties: {LogGroupName: !Ref Group, LogStreamName: app}
                  Filter:
                    Type: AWS::Logs::MetricFilter
                    Properties:
                      LogGroupName: !Ref Group
                      FilterName: errors
                      FilterPattern: '{ $.level = "error" }'
                      MetricTransformations:
                        - MetricNamespace: App
                          MetricName: Errors
                          MetricValue: 1
                          Dimensions: [{Key: path, Value: $.path}] #-
                  Saved:
                    Type: AWS::Logs::QueryDefinition
                    Properties:
                      Name: errors
                      QueryString: filter level = "error"
                      LogGroupNames: [!Ref Group] #-
                  Policy:
                    Type: AWS::Logs::ResourcePolicy
                    Properties: {PolicyName: events, PolicyDocument: '{"Statement":{"Effect":"Allow","Principal":{"Service":"events.amazonaws.com"},"Action":"logs:*"}}'}
                """;
        stacks.deploy("s", template).succeeded();
        assertThat(logs.describeLogGroups().logGroups().getFirst().retentionInDays())
                .isEqualTo(7);
        assertThat(logs.describeMetricFilters()
                        .metricFilters()
                        .getFirst()
                        .metricTransformations()
                        .getFirst()
                        .dimensions())
                .containsEntry("path", "$.path");
        assertThat(logs.describeResourcePolicies().resourcePolicies()).hasSize(1);
        stacks.deploy("s", plain(template)).succeeded();
        assertThat(logs.describeLogGroups().logGroups().getFirst().retentionInDays())
                .isNull();
        assertThat(logs.describeMetricFilters()
                        .metricFilters()
                        .getFirst()
                        .metricTransformations()
                        .getFirst()
                        .dimensions())
                .isEmpty();
        stacks.deploy("s", plain(template).replace("first", "second")).succeeded();
        assertThat(logs.describeMetricFilters().metricFilters())
                .extracting(each -> each.logGroupName())
                .containsExactly("second");
        assertThat(logs.describeLogStreams(r -> r.logGroupName("second")).logStreams())
                .hasSize(1);
        stacks.delete("s").succeeded();
        assertThat(logs.describeLogGroups().logGroups()).isEmpty();
        assertThat(logs.describeResourcePolicies().resourcePolicies()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aDeliveryFollowsItsDestination() {
        String template = """
                Resources:
                  Group: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: %s}}
                  Source:
                    Type: AWS::Logs::DeliverySource
                    Properties:
                      Name: web
                      LogType: ALB_ACCESS_LOGS
                      ResourceArn: !Sub arn:aws:elasticloadbalancing:${AWS::Region}:${AWS::AccountId}:loadbalancer/app/web/1
                  Destination:
                    Type: AWS::Logs::DeliveryDestination
                    Properties: {Name: !Ref Group, DestinationResourceArn: !GetAtt Group.Arn}
                  Delivery:
                    Type: AWS::Logs::Delivery
                    Properties: {DeliverySourceName: !Ref Source, DeliveryDestinationArn: !GetAtt Destination.Arn}
                """;
        stacks.deploy("s", template.formatted("first")).succeeded();
        stacks.deploy("s", template.formatted("second")).succeeded();
        assertThat(logs.describeDeliveries(_ -> {}).deliveries())
                .singleElement()
                .satisfies(each -> assertThat(each.deliveryDestinationArn()).endsWith(":second"));
        stacks.delete("s").succeeded();
        assertThat(logs.describeDeliverySources(_ -> {}).deliverySources()).isEmpty();
        assertThat(logs.describeDeliveryDestinations(_ -> {}).deliveryDestinations())
                .isEmpty();
    }

    @Test
    void alarmsAndDashboardsAreNeverTakenOver() {
        String template = """
                Resources:
                  Alarm:
                    Type: AWS::CloudWatch::Alarm
                    Properties:
                      AlarmName: first
                      Namespace: App
                      MetricName: Errors
                      Statistic: Sum
                      Period: 60
                      EvaluationPeriods: "1"
                      Threshold: 1
                      ComparisonOperator: GreaterThanThreshold
                      Dimensions: [{Name: path, Value: /}] #-
                      Tags: [{Key: team, Value: a}] #-
                  Composite:
                    Type: AWS::CloudWatch::CompositeAlarm
                    Properties: {AlarmRule: !Sub "ALARM(${Alarm})"}
                  Dashboard:
                    Type: AWS::CloudWatch::Dashboard
                    Properties: {DashboardName: main, DashboardBody: '{"widgets":[]}'}
                Outputs:
                  Arn: {Value: !GetAtt Alarm.Arn}
                """;
        String arn = stacks.deploy("s", template).succeeded().outputs().get("Arn");
        assertThat(cloudWatch.listTagsForResource(r -> r.resourceARN(arn)).tags())
                .hasSize(1);
        assertThat(stacks.deploy("t", plain(template)).status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(cloudWatch.describeAlarms().metricAlarms().getFirst().dimensions())
                .hasSize(1);
        assertThat(cloudWatch.listDashboards().dashboardEntries()).hasSize(1);

        stacks.deploy("s", plain(template)).succeeded();
        assertThat(cloudWatch.describeAlarms().metricAlarms().getFirst().dimensions())
                .isEmpty();
        assertThat(cloudWatch.listTagsForResource(r -> r.resourceARN(arn)).tags())
                .isEmpty();
        stacks.deploy("s", template.replace("first", "second")).succeeded();
        assertThat(cloudWatch.describeAlarms().metricAlarms())
                .extracting(each -> each.alarmName())
                .containsExactly("second");
        assertThat(cloudWatch
                        .describeAlarms(r -> r.alarmTypesWithStrings("CompositeAlarm"))
                        .compositeAlarms()
                        .getFirst()
                        .alarmRule())
                .isEqualTo("ALARM(second)");
        cloudWatch.deleteDashboards(r -> r.dashboardNames("main"));
        stacks.delete("s").succeeded();
        assertThat(cloudWatch.describeAlarms(r -> r.alarmTypesWithStrings("CompositeAlarm", "MetricAlarm")))
                .satisfies(all -> {
                    assertThat(all.metricAlarms()).isEmpty();
                    assertThat(all.compositeAlarms()).isEmpty();
                });
    }

    @Test
    void scalingFollowsItsService() {
        var scaling = node.client(ApplicationAutoScalingClient.builder());
        String template = """
                Resources:
                  Cluster: {Type: AWS::ECS::Cluster, Properties: {ClusterName: blue}}
                  Definition:
                    Type: AWS::ECS::TaskDefinition
                    Properties: {ContainerDefinitions: [{Name: app, Image: app, Memory: 64}]}
                  Service:
                    Type: AWS::ECS::Service
                    Properties: {Cluster: !Ref Cluster, ServiceName: first, TaskDefinition: !Ref Definition, DesiredCount: 0}
                  Target:
                    Type: AWS::ApplicationAutoScaling::ScalableTarget
                    Properties:
                      ResourceId: !Sub service/${Cluster}/${Service.Name}
                      ServiceNamespace: ecs
                      ScalableDimension: ecs:service:DesiredCount
                      RoleARN: !Sub arn:aws:iam::${AWS::AccountId}:role/aws-service-role/ecs.application-autoscaling.amazonaws.com/AWSServiceRoleForApplicationAutoScaling_ECSService
                      MinCapacity: 0
                      MaxCapacity: 4
                      SuspendedState: {DynamicScalingInSuspended: true} #-
                      ScheduledActions: [{ScheduledActionName: night, Schedule: "cron(0 22 * * ? *)", EndTime: "2099-01-01T00:00:00.000Z", ScalableTargetAction: {MaxCapacity: 1}}] #-
                  Policy:
                    Type: AWS::ApplicationAutoScaling::ScalingPolicy
                    Properties:
                      PolicyName: cpu
                      PolicyType: TargetTrackingScaling
                      ScalingTargetId: !Ref Target
                      TargetTrackingScalingPolicyConfiguration:
                        TargetValue: 50
                        ScaleInCooldown: 30 #-
                        PredefinedMetricSpecification: {PredefinedMetricType: ECSServiceAverageCPUUtilization}
                """;
        var first = stacks.deploy("s", template).succeeded();
        assertThat(first.ids())
                .containsEntry("Target", "service/blue/first|ecs:service:DesiredCount|ecs")
                .containsEntry(
                        "Policy",
                        scaling.describeScalingPolicies(r -> r.serviceNamespace("ecs"))
                                .scalingPolicies()
                                .getFirst()
                                .policyARN());
        assertThat(scaling.describeScheduledActions(r -> r.serviceNamespace("ecs"))
                        .scheduledActions())
                .hasSize(1);
        assertThat(stacks.deploy("s", plain(template)).succeeded().ids()).isEqualTo(first.ids());
        assertThat(scaling.describeScheduledActions(r -> r.serviceNamespace("ecs"))
                        .scheduledActions())
                .isEmpty();
        assertThat(scaling.describeScalableTargets(r -> r.serviceNamespace("ecs"))
                        .scalableTargets()
                        .getFirst()
                        .suspendedState()
                        .dynamicScalingInSuspended())
                .isFalse();
        stacks.deploy("s", template.replace("first", "second")).succeeded();
        assertThat(scaling.describeScalingPolicies(r -> r.serviceNamespace("ecs"))
                        .scalingPolicies())
                .extracting(each -> each.resourceId())
                .containsExactly("service/blue/second");
        stacks.delete("s").succeeded();
        assertThat(scaling.describeScalableTargets(r -> r.serviceNamespace("ecs"))
                        .scalableTargets())
                .isEmpty();
        assertThat(cloudWatch.describeAlarms().metricAlarms()).isEmpty();
    }
}
