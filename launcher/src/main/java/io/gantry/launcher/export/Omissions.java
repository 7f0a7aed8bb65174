package io.gantry.launcher.export;

import java.util.ArrayList;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.backup.model.BackupPlansListMember;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.DashboardEntry;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.Delivery;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.EgressOnlyInternetGateway;
import software.amazon.awssdk.services.ec2.model.FlowLog;
import software.amazon.awssdk.services.ec2.model.VpcPeeringConnection;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecr.model.Repository;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.DaemonSummary;
import software.amazon.awssdk.services.ecs.model.ListDaemonsResponse;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.EventBus;
import software.amazon.awssdk.services.eventbridge.model.ListEventBusesResponse;
import software.amazon.awssdk.services.eventbridge.model.ListRulesResponse;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.KeyListEntry;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.HostedZone;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.scheduler.model.ScheduleSummary;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.SecretListEntry;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.Topic;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterMetadata;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Names the resources that an application can depend on although no member of its cluster refers to them. A task may
 * open a queue or a bucket by a name in its code, so all of the region count.
 */
final class Omissions {
    private static final int MAX_QUEUES_PER_PAGE = 1_000;

    private final Clients clients;
    private final Graph graph;
    private final Set<String> required;

    Omissions(Clients clients, Graph graph) {
        this.clients = clients;
        this.graph = graph;
        required = graph.inputs().stream().map(Expression.Input::id).collect(Collectors.toSet());
    }

    /** Takes the cluster's ARN. */
    void add(String cluster) {
        stores();
        secrets();
        events();
        networks();
        operations(cluster);
    }

    private void stores() {
        omit(
                "queue",
                SqsClient.builder(),
                sqs -> sqs.listQueuesPaginator(r -> r.maxResults(MAX_QUEUES_PER_PAGE)).queueUrls().stream()
                        .map(url -> url.substring(url.lastIndexOf('/') + 1)));
        omit("table", DynamoDbClient.builder(), tables -> tables.listTablesPaginator().tableNames().stream());
        omit(
                "bucket",
                S3Client.builder(),
                s3 -> s3.listBucketsPaginator().buckets().stream().map(Bucket::name));
        omit(
                "repository",
                EcrClient.builder(),
                ecr -> ecr.describeRepositoriesPaginator().repositories().stream()
                        .map(Repository::repositoryName));
    }

    private void secrets() {
        omit(
                "secret",
                SecretsManagerClient.builder(),
                secrets -> secrets.listSecretsPaginator().stream()
                        .flatMap(page -> page.secretList().stream())
                        .filter(each -> !required.contains(each.arn()))
                        .map(SecretListEntry::name));
        omit(
                "parameter",
                SsmClient.builder(),
                ssm -> ssm.describeParametersPaginator().stream()
                        .flatMap(page -> page.parameters().stream())
                        .filter(each -> !required.contains(each.name()) && !required.contains(each.arn()))
                        .map(ParameterMetadata::name));
        omit(
                "KMS key",
                KmsClient.builder(),
                kms -> kms.listKeysPaginator().keys().stream().map(KeyListEntry::keyId));
    }

    private void events() {
        omit(
                "function",
                LambdaClient.builder(),
                lambda ->
                        lambda.listFunctionsPaginator().functions().stream().map(FunctionConfiguration::functionName));
        omit(
                "topic",
                SnsClient.builder(),
                sns -> sns.listTopicsPaginator().topics().stream()
                        .map(Topic::topicArn)
                        .filter(arn -> !required.contains(arn))
                        .map(arn -> arn.substring(arn.lastIndexOf(':') + 1)));
        omit("event bus", EventBridgeClient.builder(), events -> buses(events).filter(bus -> !bus.equals("default")));
        omit(
                "EventBridge rule",
                EventBridgeClient.builder(),
                events -> buses(events).flatMap(bus -> rules(events, bus)));
        omit(
                "schedule",
                SchedulerClient.builder(),
                scheduler -> scheduler.listSchedulesPaginator(_ -> {}).schedules().stream()
                        .map(ScheduleSummary::name));
    }

    private void networks() {
        // The zone of a Cloud Map namespace is created with the namespace.
        omit(
                "hosted zone",
                Route53Client.builder(),
                dns -> dns.listHostedZonesPaginator().hostedZones().stream()
                        .filter(zone -> zone.linkedService() == null)
                        .map(HostedZone::name));
        omit(
                "VPC peering connection",
                Ec2Client.builder(),
                ec2 -> ec2.describeVpcPeeringConnectionsPaginator().vpcPeeringConnections().stream()
                        .map(VpcPeeringConnection::vpcPeeringConnectionId));
        omit(
                "egress-only internet gateway",
                Ec2Client.builder(),
                ec2 -> ec2.describeEgressOnlyInternetGatewaysPaginator().egressOnlyInternetGateways().stream()
                        .map(EgressOnlyInternetGateway::egressOnlyInternetGatewayId));
        omit(
                "flow log",
                Ec2Client.builder(),
                ec2 -> ec2.describeFlowLogsPaginator().flowLogs().stream().map(FlowLog::flowLogId));
    }

    private void operations(String cluster) {
        omit(
                "daemon",
                EcsClient.builder(),
                ecs -> pages(
                                token -> ecs.listDaemons(
                                        r -> r.clusterArn(cluster).nextToken(token)),
                                ListDaemonsResponse::nextToken)
                        .flatMap(page -> page.daemonSummariesList().stream())
                        .map(DaemonSummary::daemonArn)
                        .map(arn -> arn.substring(arn.lastIndexOf('/') + 1)));
        omit(
                "Auto Scaling group",
                AutoScalingClient.builder(),
                scaling -> scaling.describeAutoScalingGroupsPaginator().autoScalingGroups().stream()
                        .map(AutoScalingGroup::autoScalingGroupName));
        omit(
                "CodeDeploy application",
                CodeDeployClient.builder(),
                deploy -> deploy.listApplicationsPaginator().applications().stream());
        omit(
                "backup plan",
                BackupClient.builder(),
                backup -> backup.listBackupPlansPaginator().backupPlansList().stream()
                        .map(BackupPlansListMember::backupPlanName));
        omit(
                "dashboard",
                CloudWatchClient.builder(),
                watch -> watch.listDashboardsPaginator().dashboardEntries().stream()
                        .map(DashboardEntry::dashboardName));
        omit(
                "log delivery",
                CloudWatchLogsClient.builder(),
                logs -> logs.describeDeliveriesPaginator(_ -> {}).deliveries().stream()
                        .map(Delivery::id));
    }

    private static Stream<String> buses(EventBridgeClient events) {
        return pages(token -> events.listEventBuses(r -> r.nextToken(token)), ListEventBusesResponse::nextToken)
                .flatMap(page -> page.eventBuses().stream())
                .map(EventBus::name);
    }

    private static Stream<String> rules(EventBridgeClient events, String bus) {
        return pages(token -> events.listRules(r -> r.eventBusName(bus).nextToken(token)), ListRulesResponse::nextToken)
                .flatMap(page -> page.rules().stream())
                .map(rule -> bus.equals("default") ? rule.name() : rule.name() + " of event bus " + bus);
    }

    /** Follows the tokens of a listing for which the SDK has no paginator. */
    private static <P> Stream<P> pages(Function<@Nullable String, P> read, Function<P, @Nullable String> nextToken) {
        var pages = new ArrayList<P>();
        String token = null;
        do {
            pages.add(read.apply(token));
            token = nextToken.apply(pages.getLast());
        } while (token != null);
        return pages.stream();
    }

    /** A listing that the caller may not read does not fail the export, nor hide the other kinds. */
    private <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C extends SdkAutoCloseable> void omit(
            String kind, B builder, Function<C, Stream<String>> names) {
        try (C client = clients.of(builder)) {
            names.apply(client).forEach(name -> graph.omit(kind + ' ' + name));
        } catch (AwsServiceException denied) {
            graph.omit("any %s; the listing failed: %s"
                    .formatted(kind, denied.awsErrorDetails().errorMessage()));
        }
    }
}
