package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.INVALID;
import static io.gantry.control.services.backup.api.BackupRequests.PAGING;
import static io.gantry.control.services.backup.api.BackupResources.PLAN;
import static io.gantry.control.services.backup.api.BackupResources.TAGS;
import static io.gantry.control.services.backup.core.AwsBackupState.PLANS;
import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.PlanRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupPlan;
import software.amazon.awssdk.services.backup.model.BackupPlanInput;
import software.amazon.awssdk.services.backup.model.BackupPlansListMember;
import software.amazon.awssdk.services.backup.model.BackupRule;
import software.amazon.awssdk.services.backup.model.CreateBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupPlanResponse;
import software.amazon.awssdk.services.backup.model.DeleteBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupPlanResponse;
import software.amazon.awssdk.services.backup.model.GetBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.GetBackupPlanResponse;
import software.amazon.awssdk.services.backup.model.ListBackupPlansRequest;
import software.amazon.awssdk.services.backup.model.ListBackupPlansResponse;
import software.amazon.awssdk.services.backup.model.UpdateBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.UpdateBackupPlanResponse;

/** Serves backup plans. Only the latest version of a plan is kept. */
public final class PlanApi {
    private static final int MAX_RULES = 50;

    private static final String CONTINUOUS = "BackupPlan.Rules.EnableContinuousBackup";

    private PlanApi() {}

    public static void declare(ServiceApi service) {
        planMembers(service.write(CreateBackupPlanRequest.class, PlanApi::create))
                .creates(PLAN)
                .tagsIn("BackupPlanTags");
        planMembers(service.write(UpdateBackupPlanRequest.class, PlanApi::update))
                .on(PLAN);
        service.write(DeleteBackupPlanRequest.class, PlanApi::delete).on(PLAN);
        service.read(GetBackupPlanRequest.class, PlanApi::get)
                .on(PLAN)
                .restricts("VersionId", "the latest")
                .withoutEffect("MaxScheduledRunsPreview");
        service.read(ListBackupPlansRequest.class, PlanApi::list).withoutEffect("IncludeDeleted");
    }

    private static Operation<?> planMembers(Operation<?> operation) {
        return operation
                .rejectsIf(
                        CONTINUOUS,
                        "false",
                        (_, request) ->
                                RequestMembers.values(request, CONTINUOUS).contains(true)
                                        ? "A backup plan cannot restore to a point in time. Remove EnableContinuousBackup; a PostgreSQL database with a BackupRetentionPeriod can be restored through RDS."
                                        : null)
                .restricts("BackupPlan", "without copies to other vaults and malware scans")
                .withoutEffect(
                        "BackupPlan.AdvancedBackupSettings",
                        "BackupPlan.Rules.IndexActions",
                        "BackupPlan.Rules.Lifecycle.MoveToColdStorageAfterDays");
    }

    private static SdkPojo create(RequestContext context, CreateBackupPlanRequest request) {
        String id = BackupRequests.id(context, request.creatorRequestId());
        GetBackupPlanResponse plan = version(context, id, request.backupPlan())
                .creatorRequestId(request.creatorRequestId())
                .creationDate(context.node().clock().now())
                .build();
        Resource<PlanRow> row = Resource.of(
                        id, PlanRow.of(plan, null, context.node().clock().nowMillis()))
                .withTags(RequestMembers.tags(request, "BackupPlanTags"));
        return ModelCopy.into(
                        CreateBackupPlanResponse.builder(),
                        BackupRequests.createOnce(context, PLANS, row).model().plan())
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateBackupPlanRequest request) {
        var stored = PLAN.update(context, request, row -> updated(context, row, request.backupPlan()));
        return ModelCopy.into(UpdateBackupPlanResponse.builder(), stored.model().plan())
                .build();
    }

    private static Resource<PlanRow> updated(RequestContext context, Resource<PlanRow> row, BackupPlanInput input) {
        GetBackupPlanResponse old = row.model().plan();
        GetBackupPlanResponse plan = version(context, row.id(), input)
                .creatorRequestId(old.creatorRequestId())
                .creationDate(old.creationDate())
                .lastExecutionDate(old.lastExecutionDate())
                .build();
        return row.withModel(
                PlanRow.of(plan, row.model(), context.node().clock().nowMillis()));
    }

    private static GetBackupPlanResponse.Builder version(RequestContext context, String id, BackupPlanInput input) {
        BackupPlan plan = ModelCopy.into(BackupPlan.builder(), input).build();
        INVALID.unless(
                plan.backupPlanName().matches("[A-Za-z0-9_. -]{1,50}"),
                "BackupPlanName must have 1 to 50 letters, digits, spaces or '-_.' characters.");
        INVALID.unless(
                !plan.rules().isEmpty() && plan.rules().size() <= MAX_RULES, "A backup plan must have 1 to 50 rules.");
        INVALID.unless(
                plan.rules().stream().map(BackupRule::ruleName).distinct().count()
                        == plan.rules().size(),
                "The names of a plan's rules must be unique.");
        INVALID.unless(plan.scanSettings().isEmpty(), "Gantry does not support malware scans.");
        List<BackupRule> rules =
                plan.rules().stream().map(rule -> rule(context, id, rule)).toList();
        return GetBackupPlanResponse.builder()
                .backupPlanId(id)
                .backupPlanArn(PLAN.arn(context.region(), id))
                .versionId(context.node().ids().uuid().toString())
                .advancedBackupSettings(plan.hasAdvancedBackupSettings() ? plan.advancedBackupSettings() : null)
                .backupPlan(plan.toBuilder().rules(rules).build());
    }

    private static BackupRule rule(RequestContext context, String planId, BackupRule given) {
        INVALID.unless(
                given.copyActions().isEmpty() && given.targetLogicallyAirGappedBackupVaultArn() == null,
                "Gantry does not support copies to other vaults: all vaults share one object store.");
        INVALID.unless(given.scanActions().isEmpty(), "Gantry does not support malware scans.");
        BackupRequests.validateWindows(given.startWindowMinutes(), given.completionWindowMinutes());
        BackupRequests.validateLifecycle(given.lifecycle());
        Map<String, String> tags = TAGS.validate(given, "RecoveryPointTags");
        context.resources(VAULTS).get(given.targetBackupVaultName());
        BackupRule rule = given.toBuilder()
                .recoveryPointTags(given.hasRecoveryPointTags() ? tags : null)
                .ruleId(AwsBackupState.derivedId(planId, given.ruleName()))
                .scheduleExpressionTimezone(Objects.requireNonNullElse(given.scheduleExpressionTimezone(), "Etc/UTC"))
                .startWindowMinutes(Objects.requireNonNullElse(
                        given.startWindowMinutes(), BackupJobRow.DEFAULT_START_WINDOW_MINUTES))
                .completionWindowMinutes(Objects.requireNonNullElse(
                        given.completionWindowMinutes(), BackupJobRow.DEFAULT_COMPLETION_WINDOW_MINUTES))
                .build();
        Schedule schedule = INVALID.parsing(
                "Invalid schedule of the rule %s. ".formatted(rule.ruleName()), () -> PlanRow.schedule(rule));
        INVALID.unless(!(schedule instanceof Schedule.At), "The schedule of a rule must be a cron or rate expression.");
        return rule;
    }

    private static SdkPojo delete(RequestContext context, DeleteBackupPlanRequest request) {
        GetBackupPlanResponse plan = PLAN.delete(context, request).model().plan();
        return ModelCopy.into(DeleteBackupPlanResponse.builder(), plan)
                .deletionDate(context.node().clock().now())
                .build();
    }

    private static SdkPojo get(RequestContext context, GetBackupPlanRequest request) {
        GetBackupPlanResponse plan = PLAN.get(context, request).model().plan();
        if (!BackupRequests.passes(request.versionId(), plan.versionId())) {
            throw AwsErrors.of("ResourceNotFoundException", "Only the latest version of a backup plan is kept.");
        }
        return plan;
    }

    private static SdkPojo list(RequestContext context, ListBackupPlansRequest request) {
        var page = PAGING.page(request, PLAN.list(context.scope()));
        return ListBackupPlansResponse.builder()
                .backupPlansList(page.map(row -> summary(row.model().plan())))
                .nextToken(page.nextToken())
                .build();
    }

    private static BackupPlansListMember summary(GetBackupPlanResponse plan) {
        return ModelCopy.into(BackupPlansListMember.builder(), plan)
                .backupPlanName(plan.backupPlan().backupPlanName())
                .build();
    }
}
