package io.gantry.control.services.ecs.workerauth;

import io.gantry.common.acs.WorkerRevocation;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.common.wire.SigV4;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds workers' keys, and gives each the fixed policy of a worker. */
public final class WorkerPrincipals implements PrincipalSource {
    /** The condition key that is true if a request concerns only the worker or its tasks. */
    static final String OWN = "gantry:OwnResource";

    private static final String TYPE = "Worker";
    private static final PolicySet POLICY = Principal.fixedPolicy("the policy of workers", """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Action": ["ecs:Poll", "ecs:StartTelemetrySession"],
               "Resource": "arn:aws:ecs:*:*:container-instance/*${gantry:InstanceId}"},
              {"Effect": "Allow", "Resource": "*", "Condition": {"Bool": {"gantry:OwnResource": "true"}},
               "Action": ["ecs:CreateCluster", "ecs:RegisterContainerInstance", "ecs:DiscoverPollEndpoint",
                          "ecs:Submit*", "ecs:ListTagsForResource",
                          "ssm:GetParameters", "secretsmanager:GetSecretValue",
                          "logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents"]}]}""");

    static boolean isWorker(Identity caller) {
        return caller.owner() != null && caller.owner().type().equals(TYPE);
    }

    @Override
    public SigV4.@Nullable Key findKey(State root, String accessKeyId) {
        WorkerKey key = root.get(WorkerKey.TABLE, accessKeyId);
        if (key != null && key.revoked()) {
            throw new WireException(WireException.Kind.UNKNOWN_CLIENT, WorkerRevocation.MESSAGE);
        }
        return key == null ? null : new SigV4.Key(key.key().secret(), null, owner(key));
    }

    @Override
    public @Nullable Principal findPrincipal(State root, Identity caller) {
        WorkerKey key = isWorker(caller) ? root.get(WorkerKey.TABLE, caller.accessKey()) : null;
        if (key == null || key.revoked()) {
            return null;
        }
        Principal worker = Principal.of(owner(key), TYPE, POLICY);
        return key.instance() == null
                ? worker
                : worker.withKeys(
                        Map.of("gantry:InstanceId", List.of(key.instance().toString())));
    }

    private static KeyOwner owner(WorkerKey key) {
        String account = key.region().account();
        return new KeyOwner(TYPE, account, "arn:aws:iam::" + account + ":worker/" + key.name(), key.id());
    }
}
