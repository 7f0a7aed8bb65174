package io.gantry.control.services.ecs.auth;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.EcrImage;
import io.gantry.common.model.ImageReference;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.reconcile.Prefetches;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.PrefetchId;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RepositoryCredentials;
import tools.jackson.databind.json.JsonMapper;

/**
 * Limits the rights of a worker for a deployment whose tasks it does not run. Of the execution role's rights, it keeps
 * only those to pull from the deployment's repositories and to read its registry logins, and only while the deployment
 * exists and the worker is registered.
 */
public final class PrefetchRights {
    /** A host, the account and region of a registry other than the installation's own, and a repository's name. */
    private static final Pattern REPOSITORY =
            Pattern.compile("(?:[^/]*[.:][^/]*|localhost)/(?:([0-9]{12})\\.([a-z0-9-]+)/)?([a-z0-9._/-]+)");

    private PrefetchRights() {}

    /** The implicit roles of the deployments that a worker pulls ahead for, among those with a matching definition. */
    public static Stream<AssumedRole> implicitRoles(
            ClusterState state, WorkerId worker, Predicate<TaskDefinitionRow> matches) {
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        Predicate<TaskDefinitionRow> relevant = row -> !ExecutionRights.hasNamedRole(row) && matches.test(row);
        return state.services()
                .values()
                .filter(service -> service.deployments().stream()
                        .flatMap(each ->
                                Stream.ofNullable(state.taskDefinitions().get(each.taskDefinition())))
                        .anyMatch(relevant))
                .flatMap(service -> Prefetches.of(state, service, state.nowMillis()).stream()
                        .filter(each -> each.workers().contains(worker) && relevant.test(each.definition()))
                        .map(each -> ExecutionRights.roleOf(
                                realm,
                                new PrefetchId(service.key(), each.deployment().number(), worker),
                                each.definition())));
    }

    static Principal limit(Principal role, State root, ClusterState state, PrefetchId id) {
        Service service = state.services().get(id.service());
        Deployment deployment = service == null || !service.active() ? null : service.deployment(id.deployment());
        TaskDefinitionRow row =
                deployment == null ? null : state.taskDefinitions().get(deployment.taskDefinition());
        Worker worker = state.workers().get(id.worker());
        PolicySet policy = row == null || worker == null || worker.status() == Worker.Status.INACTIVE
                ? Principal.NO_RIGHTS
                : policy(Check.present(root.realm(), "realm"), Check.present(state.realm(), "realm"), row);
        return role.limitedBy(new Principal(
                role.arn() + " (which only pulls the images of a deployment)",
                role.account(),
                policy,
                Map.of(),
                role.limit()));
    }

    private static PolicySet policy(InstallationIdentity home, InstallationIdentity realm, TaskDefinitionRow row) {
        var repositories = new ArrayList<String>();
        var secrets = new ArrayList<String>();
        for (ContainerDefinition container : row.definition().containerDefinitions()) {
            RepositoryCredentials login = container.repositoryCredentials();
            if (login == null) {
                repositoryOf(home, container.image()).forEach(repositories::add);
            } else {
                arnsOf(realm, login.credentialsParameter()).forEach(secrets::add);
            }
        }
        String pulls =
                repositories.isEmpty() ? "" : """
                    , {"Effect": "Allow", "Resource": %s,
                     "Action": ["ecr:BatchCheckLayerAvailability", "ecr:GetDownloadUrlForLayer", "ecr:BatchGetImage"]}
                    """.formatted(JsonMapper.shared().writeValueAsString(repositories));
        String logins =
                secrets.isEmpty() ? "" : """
                    , {"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": %s},
                    {"Effect": "Allow", "Resource": "*", "Action": "kms:Decrypt",
                     "Condition": {"Null": {"kms:ViaService": "false"}}}
                    """.formatted(JsonMapper.shared().writeValueAsString(secrets));
        return Principal.fixedPolicy("the policy of pulls ahead of tasks", """
            {"Version": "2012-10-17", "Statement": [
             {"Effect": "Allow", "Resource": "*", "Action": "ecr:GetAuthorizationToken"}%s%s]}
            """.formatted(pulls, logins));
    }

    /** The ARN that an image names, if any. ECR resolves one of a foreign account as it does the image. */
    private static Stream<String> repositoryOf(InstallationIdentity home, String image) {
        Matcher parts = REPOSITORY.matcher(ImageReference.parse(image).repository());
        if (!parts.matches()) {
            return Stream.empty();
        }
        EcrImage aws = EcrImage.parse(image);
        String account = aws != null ? aws.registryId() : Objects.requireNonNullElse(parts.group(1), home.account());
        String region = aws != null ? aws.region() : Objects.requireNonNullElse(parts.group(2), home.region());
        return Stream.of(new Arn("ecr", region, account, "repository/" + parts.group(3)).toString());
    }

    /** A name, or a partial ARN, lacks the secret's random suffix. */
    private static Stream<String> arnsOf(InstallationIdentity realm, String secret) {
        String arn = secret.startsWith("arn:")
                ? secret
                : new Arn("secretsmanager", realm.region(), realm.account(), "secret:" + secret).toString();
        return Stream.of(arn, arn + "-??????");
    }
}
