package io.gantry.control;

import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.wire.Authorization;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.OperationAuthorization;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.core.AuditSegments;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.ConsoleGrant;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.ContentState;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.JoinGrant;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.aws.restic.ResticModule;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.acm.AcmModule;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.applicationautoscaling.ScalingModule;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.autoscaling.AutoScalingModule;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.backup.BackupModule;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.cloudformation.CloudFormationModule;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.types.SkipRules;
import io.gantry.control.services.cloudwatch.CloudWatchModule;
import io.gantry.control.services.cloudwatch.alarm.AlarmModule;
import io.gantry.control.services.cloudwatch.core.CloudWatchState;
import io.gantry.control.services.cloudwatch.core.MetricSegment;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import io.gantry.control.services.codedeploy.CodeDeployModule;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.dynamodb.DynamoDbModule;
import io.gantry.control.services.dynamodb.core.DynamoDbState;
import io.gantry.control.services.ebs.EbsModule;
import io.gantry.control.services.ebs.controller.EbsWork;
import io.gantry.control.services.ebs.core.AutomaticSnapshots;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.Ec2Module;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecr.EcrModule;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.agent.ZoneCache;
import io.gantry.control.services.ecs.api.instance.Ec2Instances;
import io.gantry.control.services.ecs.api.instance.InstancePorts;
import io.gantry.control.services.ecs.auth.ExecutionRoleLifetime;
import io.gantry.control.services.ecs.auth.TaskPrincipals;
import io.gantry.control.services.ecs.core.scaling.GroupWorkers;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.transition.EcsState;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.ecs.workerauth.WorkerAuthorization;
import io.gantry.control.services.ecs.workerauth.WorkerPrincipals;
import io.gantry.control.services.efs.EfsModule;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.elasticache.ElastiCacheModule;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.elb.ElbModule;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.S3AccessLogs;
import io.gantry.control.services.engines.EnginesModule;
import io.gantry.control.services.engines.ManagedResourceGuard;
import io.gantry.control.services.engines.controller.ExecTransport;
import io.gantry.control.services.engines.controller.Prober;
import io.gantry.control.services.engines.controller.ServerSecrets;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.eventbridge.EventBridgeModule;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.invoke.TargetDefinitions;
import io.gantry.control.services.eventbridge.pattern.EventPattern;
import io.gantry.control.services.fis.FisModule;
import io.gantry.control.services.fis.core.FisState;
import io.gantry.control.services.iam.IamModule;
import io.gantry.control.services.iam.auth.IamPrincipals;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.kms.KmsModule;
import io.gantry.control.services.kms.core.KmsState;
import io.gantry.control.services.lambda.LambdaModule;
import io.gantry.control.services.lambda.core.LambdaState;
import io.gantry.control.services.lambda.runtime.FunctionTasks;
import io.gantry.control.services.logs.LogsModule;
import io.gantry.control.services.logs.controller.LogMaintenance;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.oam.OamModule;
import io.gantry.control.services.rds.RdsModule;
import io.gantry.control.services.rds.controller.FinalArchives;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import io.gantry.control.services.rds.core.RdsState;
import io.gantry.control.services.resourcegroups.ResourceGroupsModule;
import io.gantry.control.services.resourcegroups.core.StoredResourceGroup;
import io.gantry.control.services.route53.Route53Module;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.s3.S3Module;
import io.gantry.control.services.s3.core.S3State;
import io.gantry.control.services.scheduler.SchedulerModule;
import io.gantry.control.services.scheduler.controller.ScheduleTargets;
import io.gantry.control.services.scheduler.core.SchedulerState;
import io.gantry.control.services.secretsmanager.SecretsManagerModule;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.servicediscovery.CloudMapModule;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import io.gantry.control.services.sns.SnsModule;
import io.gantry.control.services.sns.controller.SnsSettings;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sqs.SqsModule;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.core.StoreLifecycle;
import io.gantry.control.services.ssm.SsmModule;
import io.gantry.control.services.ssm.core.SsmState;
import io.gantry.control.services.sts.StsModule;
import io.gantry.control.services.tagging.TaggingModule;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/** Lists the services. A new service adds its state and its module here, and nowhere else. */
public final class Modules implements Schema.Source {

    static final List<ServerOwner> SERVER_OWNERS =
            List.of(new DatabaseLifecycle(), new CacheState(), new StoreLifecycle());

    @Override
    public void declare(Schema.Builder schema) {
        ResourceCommands.declare(schema);
        FaultState.declare(schema);
        Waivers.declare(schema);
        EcsState.declare(schema);
        Ec2State.declare(schema);
        EbsState.declare(schema);
        LogsState.declare(schema);
        EncryptedValues.declare(schema);
        ResticState.declare(schema);
        ContentState.declare(schema);
        BackupState.declare(schema);
        AuditSegments.declare(schema);
        SsmState.declare(schema);
        S3State.declare(schema);
        SecretsState.declare(schema);
        IamState.declare(schema);
        ElbState.declare(schema);
        AcmState.declare(schema);
        EfsState.declare(schema);
        DeployState.declare(schema);
        CloudMapState.declare(schema);
        Route53State.declare(schema);
        CloudWatchState.declare(schema);
        SnsState.declare(schema);
        EventBridgeState.declare(schema);
        SchedulerState.declare(schema);
        FisState.declare(schema);
        AwsBackupState.declare(schema);
        ScalingState.declare(schema);
        JoinGrant.declare(schema);
        ConsoleGrant.declare(schema);
        AutoScalingState.declare(schema);
        EcrState.declare(schema);
        StackState.declare(schema);
        KmsState.declare(schema);
        StoredResourceGroup.TYPE.declare(schema);
        S3AccessLogs.CURSORS.declare(schema);
        EngineState.declare(schema);
        RdsState.declare(schema);
        CacheState.declare(schema);
        SqsState.declare(schema);
        LambdaState.declare(schema);
        DynamoDbState.declare(schema);
    }

    /** Creates the services of a node. */
    public static List<ServiceModule> of(NodeContext node, EcsModule ecs, NodeLogic.Choices choices) {
        NodeTls tls = choices.tls();
        String dnsDomain = choices.dnsDomain();
        ecs.sessions()
                .assign(new EbsWork(new ResticRepositories(node), new InstanceHosts(), node.clock(), node.random()));
        var backup = new BackupModule(node, authorizer(node));
        ecs.sessions().assign(backup.work());
        ecs.sessions()
                .keepImages(
                        region -> FunctionTasks.images(region, choices.engines().images()));
        List<ServiceModule> own = List.of(
                ecs,
                new EbsModule(node, new InstanceHosts()),
                new CodeDeployModule(node, ecs, authorizer(node)),
                new ScalingModule(node, choices.scalingTiming()),
                new StsModule(node, authorizer(node), choices.documents()),
                new Ec2Module(node, new Ec2Instances(), InstanceHosts::attributes),
                new ElbModule(node, new InstancePorts(), dnsDomain),
                new AcmModule(node, tls, choices.acme(), Modules::balancerAddresses),
                new EfsModule(node, InstanceHosts::attributes),
                new AutoScalingModule(
                        node,
                        choices.ecs().machines(),
                        (state, group) -> GroupWorkers.of(state, group).statuses(),
                        new InstancePorts()),
                new Route53Module(node, ZoneCache.SOURCES),
                new CloudMapModule(node),
                new CloudWatchModule(node),
                new EventBridgeModule(node, ecs.settings().hooks(), authorizer(node)),
                new SchedulerModule(node, ecs.settings().hooks(), authorizer(node)),
                backup,
                new FisModule(node, authorizer(node)),
                new AlarmModule(node),
                new SnsModule(
                        node,
                        new SnsSettings(
                                ecs.settings().endpoints().api(),
                                ecs.settings().hooks()::address,
                                policy -> EventPattern.parse(policy)::matches)),
                new EcrModule(
                        node,
                        principals(),
                        URI.create(ecs.settings().endpoints().api()),
                        region -> Stream.concat(
                                TargetDefinitions.ofRules(region),
                                ScheduleTargets.taskDefinitions(node.keyring(), region))),
                new S3Module(node, authorizer(node), tls.hosts()),
                new CloudFormationModule(
                        node,
                        authorizer(node),
                        ecs.settings().hooks(),
                        ecs.settings().endpoints().api(),
                        new SkipRules(choices.skippedTypes())),
                new KmsModule(node, authorizer(node)),
                new SsmModule(node, authorizer(node)),
                new ResticModule(node, InstanceHosts::isRegistered, AutomaticSnapshots::isOnlyPending),
                new IamModule(node),
                new ResourceGroupsModule(node),
                new SecretsManagerModule(node, authorizer(node)),
                new OamModule(node),
                new LogsModule(node));
        var services = Stream.concat(own.stream(), onEngines(node, ecs.taskCommands(), choices));
        // Tagging is last: it covers only the modules before it.
        return Stream.concat(services, Stream.of(new TaggingModule(node))).toList();
    }

    /** The services whose work an engine or a runtime does. */
    private static Stream<ServiceModule> onEngines(NodeContext node, TaskCommands tasks, NodeLogic.Choices choices) {
        var finalArchives = new FinalArchives(tasks);
        return Stream.of(
                new RdsModule(node, tasks, finalArchives, choices.dnsDomain()),
                new ElastiCacheModule(node, choices.tls(), choices.dnsDomain()),
                new EnginesModule(
                        node,
                        new Prober(
                                node,
                                new ExecTransport(
                                        tasks, node.clock(), node.loops().leader()),
                                new ServerSecrets(node, choices.tls())),
                        choices.engines().images(),
                        SERVER_OWNERS,
                        finalArchives::isPending),
                new SqsModule(node, tasks, choices.engines()),
                new LambdaModule(
                        node,
                        tasks,
                        authorizer(node),
                        choices.engines().images(),
                        pattern -> EventPattern.parse(pattern)::matches),
                new DynamoDbModule(node, choices.engines().tables()));
    }

    /** The kinds of principal other than accounts themselves. */
    public static List<PrincipalSource> principals() {
        return List.of(new IamPrincipals(), new WorkerPrincipals(), new ExecutionRoleLifetime(new TaskPrincipals()));
    }

    /** Authorizes the operations of all modules. */
    public static Authorization authorization(NodeContext node, ApiCatalog catalog) {
        var authorizer = authorizer(node);
        return new WorkerAuthorization(
                node.replica(),
                authorizer,
                new ManagedResourceGuard(
                        node.replica(),
                        catalog,
                        new OperationAuthorization(authorizer, catalog, node.calls()::needsOperator)));
    }

    /** The ids of all blobs that the rows of a state refer to. */
    public static Stream<String> blobs(List<ServiceModule> modules, State root) {
        return Stream.of(
                        LogMaintenance.blobs(root),
                        AuditSegments.blobs(root),
                        root.get(MetricSegments.SEGMENTS).values().map(MetricSegment::blob),
                        root.everywhere()
                                .flatMap(region -> modules.stream().flatMap(module -> module.contents(region)))
                                .flatMap(Content::blobs))
                .flatMap(ids -> ids);
    }

    /** The streaming endpoints of all modules. */
    public static List<TransferEndpoint> transferEndpoints(
            List<ServiceModule> modules, TransferEndpoint.Context context) {
        return modules.stream()
                .flatMap(module -> module.transferEndpoints(context).stream())
                .toList();
    }

    private static List<BalancerAddress> balancerAddresses(State root) {
        return ClusterState.of(root)
                .workers()
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .flatMap(worker -> BalancerAddress.in(worker.attributes()).stream())
                .toList();
    }

    private static Authorizer authorizer(NodeContext node) {
        return new Authorizer(node, principals());
    }
}
