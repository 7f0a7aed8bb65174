package io.gantry.control.services.codedeploy.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.codedeploy.model.ApplicationInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentConfigInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.GenericRevisionInfo;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;

/** Declares the state of CodeDeploy. */
public final class DeployState {
    public static final String SERVICE_PRINCIPAL = "codedeploy.amazonaws.com";

    /** A deployment group. Its id is that of its application, a slash, and its own. */
    public record GroupRow(String applicationId, ServiceKey service, DeploymentGroupInfo info) {}

    /** An AppSpec. Its id is that of its application, a slash, and the SHA-256 of its content. */
    public record RevisionRow(RevisionLocation location, GenericRevisionInfo info) {}

    public static final ResourceType<ApplicationInfo> APPLICATIONS = ResourceType.of(
                    "codedeploy.applications",
                    ApplicationInfo.class,
                    name -> new Rejected("ApplicationDoesNotExistException", "No application found for name: " + name))
            .uniqueName(ApplicationInfo::applicationName)
            .duplicate(name ->
                    new Rejected("ApplicationAlreadyExistsException", "Application " + name + " already exists."))
            .quota(1_000, "ApplicationLimitExceededException")
            .tooManyTags("InvalidTagsToAddException")
            .build();

    public static final ResourceType<GroupRow> GROUPS = ResourceType.of(
                    "codedeploy.groups",
                    GroupRow.class,
                    name -> new Rejected(
                            "DeploymentGroupDoesNotExistException", "No Deployment Group found for name: " + name))
            .uniqueName(row -> row.applicationId() + '/' + row.info().deploymentGroupName())
            .duplicate(name -> new Rejected(
                    "DeploymentGroupAlreadyExistsException",
                    "Deployment group " + ResourceType.idOf(name) + " already exists."))
            .quota(5_000, "DeploymentGroupLimitExceededException")
            .tooManyTags("InvalidTagsToAddException")
            .build();

    /** The custom deployment configurations, by name. */
    public static final ResourceType<DeploymentConfigInfo> CONFIGS = ResourceType.of(
                    "codedeploy.configs",
                    DeploymentConfigInfo.class,
                    name -> new Rejected(
                            "DeploymentConfigDoesNotExistException",
                            "No ECS deployment configuration found for name: " + name))
            .duplicate(name -> new Rejected(
                    "DeploymentConfigAlreadyExistsException", "Deployment configuration " + name + " already exists."))
            .inUse(name -> new Rejected(
                    "DeploymentConfigInUseException",
                    "A deployment group uses the deployment configuration " + name + "."))
            .quota(200, "DeploymentConfigLimitExceededException")
            .tooManyTags("InvalidTagsToAddException")
            .build();

    public static final ResourceType<RevisionRow> REVISIONS = ResourceType.of(
                    "codedeploy.revisions",
                    RevisionRow.class,
                    _ -> new Rejected(
                            "RevisionDoesNotExistException", "The revision is not registered with the application."))
            .quota(100_000, "LimitExceededException")
            .build();

    public static final ResourceType<DeploymentRow> DEPLOYMENTS = ResourceType.of(
                    "codedeploy.deployments",
                    DeploymentRow.class,
                    id -> new Rejected(
                            "DeploymentDoesNotExistException", "The deployment " + id + " could not be found"))
            .quota(100_000, "DeploymentLimitExceededException")
            .build();

    /** The groups that have triggers. */
    public static final Table<String, Present> WITH_TRIGGERS = GROUPS.table()
            .index(
                    "codedeploy.groups.withTriggers",
                    row -> row.model().info().triggerConfigurations().isEmpty() ? null : row.id());

    private static final Table<String, Present> ACTIVE = DEPLOYMENTS
            .table()
            .index("codedeploy.deployments.active", row -> row.model().active() ? row.id() : null);

    private static final Table<String, Present> BY_GROUP = DEPLOYMENTS
            .table()
            .index("codedeploy.deployments.byGroup", row -> row.model().groupId() + ' ' + row.id());

    private DeployState() {}

    public static void declare(Schema.Builder schema) {
        APPLICATIONS.declare(schema);
        GROUPS.declare(schema);
        CONFIGS.declare(schema);
        REVISIONS.declare(schema);
        DEPLOYMENTS.declare(schema);
        DeployCommands.declare(schema);
        Lifecycle.declare(schema);
    }

    /** The deployments that have not ended. */
    public static List<DeploymentRow> active(View view) {
        return view.get(ACTIVE).size() == 0 ? List.of() : rows(view, ACTIVE, "").toList();
    }

    /** The deployments of the groups whose ids start with a prefix, newest first. */
    public static List<DeploymentRow> deployments(View view, String groupIdPrefix) {
        return rows(view, BY_GROUP, groupIdPrefix)
                .sorted(Comparator.comparing(DeploymentRow::sortKey).reversed())
                .toList();
    }

    private static Stream<DeploymentRow> rows(View view, Table<String, Present> index, String prefix) {
        return view.get(index)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.startsWith(prefix))
                .map(key -> Check.present(DEPLOYMENTS.find(view, key.substring(key.indexOf(' ') + 1)), key)
                        .model());
    }

    /** The newest deployment of a group that succeeded. */
    public static Optional<DeploymentInfo> lastSuccessful(View view, String groupId) {
        return deployments(view, groupId).stream()
                .map(DeploymentRow::info)
                .filter(info -> info.status() == DeploymentStatus.SUCCEEDED)
                .findFirst();
    }
}
