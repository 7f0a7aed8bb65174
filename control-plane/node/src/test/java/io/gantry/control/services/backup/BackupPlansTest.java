package io.gantry.control.services.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.backup.model.BackupPlanInput;
import software.amazon.awssdk.services.backup.model.BackupRuleInput;
import software.amazon.awssdk.services.backup.model.BackupSelection;
import software.amazon.awssdk.services.backup.model.Condition;
import software.amazon.awssdk.services.backup.model.ConditionParameter;
import software.amazon.awssdk.services.backup.model.CopyAction;
import software.amazon.awssdk.services.backup.model.RecoveryPointByBackupVault;

final class BackupPlansTest extends BackupFixture {
    private static BackupPlanInput plan(Consumer<BackupRuleInput.Builder> options) {
        var rule = BackupRuleInput.builder()
                .ruleName("rule")
                .targetBackupVaultName("vault")
                .scheduleExpression("cron(0/10 * ? * * *)");
        return BackupPlanInput.builder()
                .backupPlanName("plan")
                .rules(rule.applyMutation(options).build())
                .build();
    }

    private String create(Consumer<BackupRuleInput.Builder> options) {
        return backup.createBackupPlan(r -> r.backupPlan(plan(options))).backupPlanId();
    }

    private String select(String plan, Consumer<BackupSelection.Builder> options) {
        return backup.createBackupSelection(r -> r.backupPlanId(plan)
                        .backupSelection(
                                s -> options.accept(s.selectionName("s").iamRoleArn(ROLE))))
                .selectionId();
    }

    private static ConditionParameter tier(String value) {
        return ConditionParameter.builder()
                .conditionKey("aws:ResourceTag/tier")
                .conditionValue(value)
                .build();
    }

    /** Passes exactly one occurrence of a plan that was just created, and lets its jobs end. */
    private void passOccurrence() {
        pass((int) (600 - node.time.nowMillis() / 1000 % 600) + 10);
    }

    @Test
    void selectionsCombineArnsWildcardsTagsAndConditions() {
        String named = volume("none");
        String tagged = volume("gold");
        String like = volume("silver-1");
        String excluded = volume("silver-2");
        volume("silver-test");
        volume("bronze");
        String plan = create(_ -> {});
        select(plan, s -> s.resources(named, tagged));
        select(
                plan,
                s -> s.listOfTags(Condition.builder()
                        .conditionType("STRINGEQUALS")
                        .conditionKey("tier")
                        .conditionValue("gold")
                        .build()));
        select(
                plan,
                s -> s.resources("arn:aws:ec2:*:*:volume/*")
                        .notResources(excluded)
                        .conditions(c -> c.stringLike(tier("silver-*")).stringNotEquals(tier("silver-test"))));

        passOccurrence();

        assertThat(points())
                .extracting(RecoveryPointByBackupVault::resourceArn)
                .containsExactlyInAnyOrder(named, tagged, like);
        assertThat(points()).allMatch(point -> point.createdBy().backupPlanId().equals(plan));
        assertThat(backup.listBackupJobsPaginator(r -> r.maxResults(2)).backupJobs().stream()
                        .map(BackupJob::resourceArn))
                .containsExactlyInAnyOrder(named, tagged, like);
    }

    @Test
    void aNamedResourceOrAVaultThatIsGoneFailsTheJob() {
        String gone = volume("a");
        String kept = volume("b");
        select(create(_ -> {}), s -> s.resources(gone, kept));
        ec2.deleteVolume(r -> r.volumeId(idOf(gone)));
        backup.deleteBackupVault(r -> r.backupVaultName("vault"));

        passOccurrence();

        assertThat(backup.listBackupJobs(r -> r.byState("FAILED")).backupJobs())
                .extracting(BackupJob::statusMessage)
                .containsExactlyInAnyOrder(
                        "The resource " + gone + " does not exist in this account and region.",
                        "Backup vault vault does not exist.");
    }

    @Test
    @Tag("slow")
    void retentionDeletesRecoveryPointsWithTheirSnapshots() {
        select(
                create(r -> r.scheduleExpression("rate(10 hours)").lifecycle(l -> l.deleteAfterDays(1L))),
                s -> s.resources("*"));
        volume("a");

        pass(33 * 3600);
        assertThat(points()).hasSize(3);
        String oldest = points().getLast().recoveryPointArn();
        pass(2 * 3600);

        assertThat(points())
                .hasSize(2)
                .noneMatch(point -> point.recoveryPointArn().equals(oldest));
        assertThat(snapshots()).hasSize(2);
    }

    @Test
    void rejectsWhatItCannotDo() {
        String invalid = "InvalidParameterValueException";
        fails(invalid, "Invalid schedule", () -> create(r -> r.scheduleExpression("cron(0 5 * * *)")));
        fails(invalid, "start window", () -> create(r -> r.startWindowMinutes(5L)));
        fails(invalid, "DeleteAfterDays", () -> create(r -> r.lifecycle(l -> l.deleteAfterDays(Long.MAX_VALUE))));
        fails(
                invalid,
                "copies",
                () -> create(r -> r.copyActions(
                        CopyAction.builder().destinationBackupVaultArn("arn").build())));
        fails("ResourceNotFoundException", "other", () -> create(r -> r.targetBackupVaultName("other")));
        String plan = create(_ -> {});
        fails(invalid, "non-empty", () -> select(plan, _ -> {}));
        fails(invalid, "not an ARN", () -> select(plan, s -> s.resources("vol-1")));
        fails(invalid, "S3", () -> select(plan, s -> s.resources("arn:aws:s3:::*")));
    }

    @Test
    void aPlanIsUpdatedTaggedAndDeletedAfterItsSelections() {
        var created = backup.createBackupPlan(
                r -> r.backupPlan(plan(_ -> {})).creatorRequestId("once").backupPlanTags(Map.of("a", "1")));
        String plan = backup.createBackupPlan(r -> r.backupPlan(plan(_ -> {})).creatorRequestId("once"))
                .backupPlanId();
        assertThat(plan).isEqualTo(created.backupPlanId());

        backup.updateBackupPlan(r -> r.backupPlanId(plan).backupPlan(plan(rule -> rule.scheduleExpression(null))));
        backup.tagResource(r -> r.resourceArn(created.backupPlanArn()).tags(Map.of("b", "2")));
        backup.untagResource(r -> r.resourceArn(created.backupPlanArn()).tagKeyList("a"));
        assertThat(backup.getBackupPlan(r -> r.backupPlanId(plan))
                        .backupPlan()
                        .rules()
                        .getFirst()
                        .scheduleExpression())
                .isNull();
        assertThat(backup.listTags(r -> r.resourceArn(created.backupPlanArn())).tags())
                .isEqualTo(Map.of("b", "2"));

        String selection = select(plan, s -> s.resources("*"));
        fails(
                "InvalidRequestException",
                "selections must be deleted",
                () -> backup.deleteBackupPlan(r -> r.backupPlanId(plan)));
        backup.deleteBackupSelection(r -> r.backupPlanId(plan).selectionId(selection));
        backup.deleteBackupPlan(r -> r.backupPlanId(plan));
        assertThat(backup.listBackupPlans().backupPlansList()).isEmpty();
    }
}
