package io.gantry.control.contract.services;

import io.gantry.common.model.WorkerId;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.backup.FakeBackupWorkers;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.backup.model.BackupPlanInput;
import software.amazon.awssdk.services.backup.model.BackupRuleInput;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.efs.EfsClient;

final class BackupContract extends ServiceContract<BackupClient> {
    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final String LIMIT = "LimitExceededException";
    private static final Map<String, String> TAGS = Map.of("team", "blue");
    private static final Duration JOB_TIME = Duration.ofSeconds(5);

    private final ResourceContract<BackupClient> vault = tagged(resource("backup:backup-vault", this::createVault))
            .quota("backup.vaults", LIMIT)
            .delete((c, it) -> c.deleteBackupVault(r -> r.backupVaultName(it.name())));
    private final ResourceContract<BackupClient> plan = tagged(resource("backup:backup-plan", this::createPlan))
            .quota("backup.plans", LIMIT)
            .delete((c, it) -> c.deleteBackupPlan(r -> r.backupPlanId(it.name())));
    private final ResourceContract<BackupClient> selection = resource(
                    "backup:selection", n -> select(client(), "selection" + n))
            .notFound(NOT_FOUND)
            .quota("backup.selections", LIMIT)
            .delete((c, it) ->
                    c.deleteBackupSelection(r -> r.backupPlanId(plan.name()).selectionId(it.name())));
    private final ResourceContract<BackupClient> point = resource(
                    "backup:volume-recovery-point", _ -> backUp(this.volume))
            .notFound(NOT_FOUND)
            .quota("backup.backupJobs", LIMIT)
            .delete((c, it) ->
                    c.deleteRecoveryPoint(r -> r.backupVaultName(vault.name()).recoveryPointArn(it.arn())))
            .deletionTakes(JOB_TIME.multipliedBy(2));
    private WorkerId worker;
    private String role;
    private String volume;

    BackupContract() {
        super("backup", BackupClient.class);
        prepare(() -> {
            role = role("backup.amazonaws.com");
            volume = createVolume();
        });
        write(c -> c.createBackupVault(r -> r.backupVaultName("new").backupVaultTags(TAGS)))
                .creates(vault, arn("backup-vault:new"));
        read(c -> c.describeBackupVault(r -> r.backupVaultName(vault.name())));
        read(c -> c.listBackupVaults(_ -> {})).lists(vault).otherFilter("ByShared", true);
        plans();
        jobs();
        recoveryPoints();
        fileSystemPoints();
        configure("CreateBackupSelection|Start.*", each -> each.needs("iam:PassRole", () -> role));
    }

    private void plans() {
        write(c -> c.createBackupPlan(r -> r.backupPlan(daily("new")).backupPlanTags(TAGS)))
                .creates(plan, arn("backup-plan:*"));
        write(c -> c.updateBackupPlan(r -> r.backupPlanId(plan.name()).backupPlan(daily("changed"))));
        read(c -> c.getBackupPlan(r -> r.backupPlanId(plan.name())));
        read(c -> c.listBackupPlans(_ -> {})).lists(plan);
        write(c -> select(c, "new"));
        read(c -> c.getBackupSelection(r -> r.selectionId(selection.name()).backupPlanId(plan.name())));
        read(c -> c.listBackupSelections(r -> r.backupPlanId(plan.name()))).lists(selection);
        configure("(Get|Delete)BackupSelection", each -> each.on(plan::arn));
    }

    private void jobs() {
        read(c -> c.getSupportedResourceTypes(_ -> {}));
        write(c -> startBackup(c, volume));
        write(c -> c.stopBackupJob(r -> r.backupJobId(startBackup(client(), volume))));
        read(c -> c.describeBackupJob(r -> r.backupJobId(completedJob(volume))));
        read(c -> {
                    completedJob(volume);
                    completedJob(volume);
                    c.listBackupJobs(_ -> {});
                })
                .otherFilter("ByState", "FAILED");
        write(this::restore);
        read(c -> c.describeRestoreJob(r -> r.restoreJobId(restore(client()))));
        read(c -> {
                    restore(client());
                    restore(client());
                    c.listRestoreJobs(_ -> {});
                })
                .otherFilter("ByStatus", "FAILED");
    }

    private void recoveryPoints() {
        read(c -> c.describeRecoveryPoint(r -> r.recoveryPointArn(point.arn()).backupVaultName(vault.name())));
        read(c -> c.getRecoveryPointRestoreMetadata(
                r -> r.recoveryPointArn(point.arn()).backupVaultName(vault.name())));
        write(c -> c.updateRecoveryPointLifecycle(r ->
                r.recoveryPointArn(point.arn()).backupVaultName(vault.name()).lifecycle(l -> l.deleteAfterDays(7L))));
        read(c -> c.listRecoveryPointsByBackupVault(r -> r.backupVaultName(vault.name())))
                .lists(point);
        read(c -> c.listRecoveryPointsByResource(r -> r.resourceArn(volume))).lists(point);
        read(c -> {
                    point.get(0);
                    c.describeProtectedResource(r -> r.resourceArn(volume));
                })
                .target(point)
                .on("*");
        read(c -> {
            backUp(volume);
            backUp(createVolume());
            c.listProtectedResources(_ -> {});
        });
    }

    /** Unlike those of volumes, they have ARNs of this service, and need a worker. */
    private void fileSystemPoints() {
        tagged(resource("backup:recovery-point", this::backUpFileSystem))
                .quota("backup.backupJobs", LIMIT)
                .delete((c, it) -> c.deleteRecoveryPoint(
                        r -> r.backupVaultName(vault.name()).recoveryPointArn(it.arn())))
                .deletionTakes(JOB_TIME.multipliedBy(2));
    }

    private Instance backUpFileSystem(int n) {
        var workers = new FakeBackupWorkers(node());
        if (n == 0) {
            worker = workers.connectWorker(client(EcsClient.class));
        }
        String job = startBackup(
                client(), client(EfsClient.class).createFileSystem(_ -> {}).fileSystemArn());
        workers.finish(worker, null);
        String arn = client().describeBackupJob(r -> r.backupJobId(job)).recoveryPointArn();
        return new Instance(arn, arn);
    }

    private static ResourceContract<BackupClient> tagged(ResourceContract<BackupClient> resource) {
        return resource.notFound(NOT_FOUND)
                .tags(
                        (c, it, tags) ->
                                c.tagResource(r -> r.resourceArn(it.arn()).tags(tags)),
                        (c, it, keys) ->
                                c.untagResource(r -> r.resourceArn(it.arn()).tagKeyList(keys)),
                        (c, it) -> c.listTags(r -> r.resourceArn(it.arn())).tags());
    }

    private Instance createVault(int n) {
        String name = "vault" + n;
        return new Instance(
                name, client().createBackupVault(r -> r.backupVaultName(name)).backupVaultArn());
    }

    private Instance createPlan(int n) {
        var created = client().createBackupPlan(r -> r.backupPlan(daily("plan" + n)));
        return new Instance(created.backupPlanId(), created.backupPlanArn());
    }

    private BackupPlanInput daily(String name) {
        return BackupPlanInput.builder()
                .backupPlanName(name)
                .rules(BackupRuleInput.builder()
                        .ruleName("daily")
                        .targetBackupVaultName(vault.name())
                        .build())
                .build();
    }

    /** A selection has no ARN. */
    private Instance select(BackupClient c, String name) {
        String id = c.createBackupSelection(r -> r.backupPlanId(plan.name())
                        .backupSelection(
                                s -> s.selectionName(name).iamRoleArn(role).resources("*")))
                .selectionId();
        return new Instance(id, id);
    }

    private String createVolume() {
        return "arn:aws:ec2:us-east-1:123456789012:volume/"
                + client(Ec2Client.class)
                        .createVolume(
                                r -> r.availabilityZone("us-east-1b").size(2).volumeType("gp3"))
                        .volumeId();
    }

    private String startBackup(BackupClient c, String resource) {
        return c.startBackupJob(r ->
                        r.backupVaultName(vault.name()).resourceArn(resource).iamRoleArn(role))
                .backupJobId();
    }

    private String completedJob(String resource) {
        String id = startBackup(client(), resource);
        advance(JOB_TIME);
        return id;
    }

    private Instance backUp(String resource) {
        String arn = client().describeBackupJob(r -> r.backupJobId(completedJob(resource)))
                .recoveryPointArn();
        return new Instance(arn, arn);
    }

    private String restore(BackupClient c) {
        String id = c.startRestoreJob(
                        r -> r.recoveryPointArn(point.arn()).iamRoleArn(role).metadata(Map.of()))
                .restoreJobId();
        advance(JOB_TIME);
        return id;
    }
}
