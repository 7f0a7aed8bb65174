package io.gantry.control.services.ecs.auth;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.iam.auth.IamPrincipals;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.iam.core.DeletedRole;
import io.gantry.control.services.iam.core.IamState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Authorizes a task's EBS volume as its infrastructure role. */
public final class VolumeRights {
    private static final ServiceRoles ROLES = new ServiceRoles("ecs.amazonaws.com");
    private static final IamPrincipals PRINCIPALS = new IamPrincipals();

    private final Replica root;
    private final Authorizer authorizer;
    private final boolean strict;

    /** With {@code strict}, a role that never existed is an error. */
    public VolumeRights(Replica root, Clock clock, boolean strict) {
        this.root = root;
        this.strict = strict;
        authorizer = new Authorizer(root, clock, List.of(PRINCIPALS, new TaskPrincipals()));
    }

    /** The permission to create a volume from a snapshot. */
    public static Permission toRestore(State state, AccountRegion region, String snapshotId) {
        Resource<?> row = EbsState.SNAPSHOTS.find(state, snapshotId);
        return Permission.of("ec2:CreateVolume", "arn:aws:ec2:" + region.region() + "::snapshot/" + snapshotId)
                .withResourceTags(row == null ? Map.of() : row.tags());
    }

    /** Whether a role exists, trusts ECS and has a permission, before there is a task. */
    public static boolean allows(State root, AccountRegion region, String role, Permission needed) {
        if (IamState.findRole(root, region.account(), role) == null) {
            return false;
        }
        try {
            String tasks = Arn.ecs(region.region(), region.account(), "task/*").toString();
            Principal principal = PRINCIPALS.findPrincipal(root, ROLES.of(root, region, role, tasks, null, true));
            return principal != null
                    && PolicyEvaluator.evaluate(
                                    principal.policies(),
                                    needed.with(principal.conditionKeys())
                                            .with("aws:RequestedRegion", region.region())
                                            .withForeignAccounts(account ->
                                                    ForeignAccounts.isForeign(root, region.account(), account)))
                            .allowed();
        } catch (AwsServiceException untrusted) {
            return false;
        }
    }

    /** Why a task that is about to start may not have its volume, or null. */
    public @Nullable String violation(State state, Task task) {
        TaskVolume volume = task.footprint().volume();
        if (volume == null || volume.copy() == null || task.cluster().equals(ManagedTasks.CLUSTER)) {
            return null;
        }
        AccountRegion region = Check.present(state.realm(), "realm").home();
        String role = volume.configuration().roleArn();
        boolean exists = IamState.findRole(root.state(), region.account(), role) != null;
        if (!exists && (strict || DeletedRole.exists(root.state(), region.account(), role))) {
            return "ECS was unable to assume the infrastructure role '%s', which does not exist.".formatted(role);
        }
        String taskArn = Arn.ecs(region.region(), region.account(), "task/" + task.cluster() + '/' + task.id())
                .toString();
        String id = volume.copy().volumeId();
        Resource<?> row = EbsState.VOLUMES.find(state, id);
        var tags = new HashMap<String, String>(row == null ? Map.of() : row.tags());
        boolean created = taskArn.equals(tags.get("AmazonECSCreated"));
        // A volume that a gantry:volume tag names counts as managed; its tagger may attach it.
        tags.put("AmazonECSManaged", "true");
        String arn = new Arn("ec2", region.region(), region.account(), "volume/" + id).toString();
        var needed = new ArrayList<Permission>();
        String snapshot = volume.configuration().snapshotId();
        if (snapshot != null && (created || exists)) {
            needed.add(toRestore(state, region, snapshot));
        }
        if (created && exists) {
            needed.add(Permission.of("ec2:CreateVolume", arn).withRequestTags(tags));
        }
        if (exists) {
            needed.add(Permission.of("ec2:AttachVolume", arn).withResourceTags(tags));
        }
        try {
            Identity actor = ROLES.of(
                    root.state(),
                    region,
                    exists ? role : null,
                    taskArn,
                    ExecutionRights.launchingPrincipalOf(state, task),
                    strict);
            needed.forEach(each -> authorizer.requireWithoutWaiting(actor, each));
            return null;
        } catch (AwsServiceException denied) {
            return "ResourceInitializationError: cannot attach EBS volume %s: %s"
                    .formatted(volume.name(), denied.awsErrorDetails().errorMessage());
        }
    }
}
