package io.gantry.control.services.ecs.auth;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.PrefetchId;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.iam.auth.IamPrincipals;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.iam.core.DeletedRole;
import io.gantry.control.services.iam.core.IamPolicies;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the rights of tasks' roles: their policies, or minimal rights if a role never existed. */
public final class TaskPrincipals implements PrincipalSource {
    private static final ServiceRoles SERVICE = new ServiceRoles("ecs-tasks.amazonaws.com");
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ROLE_ID_LETTERS = 17;

    private static final PolicySet MISSING_TASK_ROLE = Principal.fixedPolicy("the default of task roles", """
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow",
             "Action": ["ecs:GetTaskProtection", "ecs:UpdateTaskProtection"],
             "Resource": "arn:aws:ecs:*:*:task/*${gantry:TaskId}"}}""");

    private static final PolicySet MISSING_EXECUTION_ROLE =
            Principal.fixedPolicy("the default of execution roles", """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": "*",
             "Action": ["logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents",
                        "ssm:GetParameters", "secretsmanager:GetSecretValue",
                        "s3:GetObject", "s3:GetBucketLocation",
                        "ecr:GetAuthorizationToken", "ecr:BatchCheckLayerAvailability",
                        "ecr:GetDownloadUrlForLayer", "ecr:BatchGetImage"]},
             {"Effect": "Allow", "Resource": "*", "Action": "kms:Decrypt",
              "Condition": {"Null": {"kms:ViaService": "false"}}}]}""");

    private final IamPolicies policies = new IamPolicies();
    private final IamPrincipals iamPrincipals = new IamPrincipals();

    @Override
    public @Nullable Principal findPrincipal(State root, Identity caller) {
        AssumedRole assumed = caller.role();
        Arn task = assumed == null ? null : Arn.parse(assumed.taskArn());
        if (assumed == null || task == null) {
            return null;
        }
        State iam = IamState.of(root, task.account());
        Resource<IamRole> role = IamState.findByArn(iam, IamState.ROLES, task.account(), assumed.roleArn());
        if (role == null) {
            return DeletedRole.exists(root, task.account(), assumed.roleArn())
                    ? Principal.of(assumed, derivedId(assumed.roleArn()), Principal.NO_RIGHTS)
                    : ofMissingRole(root, assumed, task);
        }
        PolicySet granted = trustsTasks(root, role.model(), task)
                ? policies.of(iam, task.account(), role.model())
                : Principal.NO_RIGHTS;
        return Principal.of(assumed, role.model().uniqueId(), granted).withTags(role.tags());
    }

    /** Whether a task can start with a role: it trusts tasks, or it never existed and need not. */
    public boolean canAssume(State root, AssumedRole assumed, boolean mustExist) {
        Arn task = Check.present(Arn.parse(assumed.taskArn()), assumed);
        Resource<IamRole> role = IamState.findByArn(
                IamState.of(root, task.account()), IamState.ROLES, task.account(), assumed.roleArn());
        return role == null
                ? !mustExist && !DeletedRole.exists(root, task.account(), assumed.roleArn())
                : trustsTasks(root, role.model(), task);
    }

    private @Nullable Principal ofMissingRole(State root, AssumedRole assumed, Arn taskArn) {
        String id = derivedId(assumed.roleArn());
        if (assumed.application()) {
            return Principal.of(assumed, id, MISSING_TASK_ROLE)
                    .withKeys(Map.of("gantry:TaskId", List.of(assumed.sessionName())));
        }
        State state = root.in(new AccountRegion(taskArn.region(), taskArn.account()));
        Principal principal = Principal.of(assumed, id, MISSING_EXECUTION_ROLE);
        PrefetchId prefetch = PrefetchId.find(taskArn);
        if (prefetch != null) {
            return limited(root, principal, ExecutionRights.launchingPrincipalOf(state, prefetch.service()), taskArn);
        }
        Task task = ClusterState.of(state).tasks().get(TaskId.parse(assumed.sessionName()));
        return task == null
                ? null
                : limited(root, principal, ExecutionRights.launchingPrincipalOf(state, task), taskArn);
    }

    private @Nullable Principal limited(State root, Principal principal, @Nullable String launchedBy, Arn taskArn) {
        if (launchedBy == null) {
            return principal;
        }
        Identity launchingPrincipal = LaunchingPrincipals.decode(launchedBy, taskArn.region());
        AssumedRole role = launchingPrincipal.role();
        Principal limit =
                (role != null && role.session() == null ? this : iamPrincipals).findPrincipal(root, launchingPrincipal);
        return limit == null ? null : principal.limitedBy(limit);
    }

    private static boolean trustsTasks(State root, IamRole role, Arn task) {
        return SERVICE.isTrusted(root, new AccountRegion(task.region(), task.account()), role, task.toString());
    }

    /** The unique id of a role that does not exist. */
    private static String derivedId(String roleArn) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(roleArn.getBytes(StandardCharsets.UTF_8));
            var id = new StringBuilder("AROA");
            for (int i = 0; i < ROLE_ID_LETTERS; i++) {
                id.append(LETTERS.charAt(hash[i] & 31));
            }
            return id.toString();
        } catch (NoSuchAlgorithmException missing) {
            throw new AssertionError("every JDK has SHA-256", missing);
        }
    }
}
