package io.gantry.worker.lookup;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Arn;
import java.io.IOException;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Calls Secrets Manager and Parameter Store for a task, on any node that answers. */
final class SecretStores {
    private final LookupSettings settings;
    private final OwnInstallation installation;
    private final ExecutionRole role;
    private final AwsClient client;
    private final WorkerAwsCredentials own;

    SecretStores(
            LookupSettings settings,
            OwnInstallation installation,
            ExecutionRole role,
            AwsClient client,
            WorkerAwsCredentials own) {
        this.own = own;
        this.settings = settings;
        this.installation = installation;
        this.role = role;
        this.client = client;
    }

    /** The region of an ARN; for a plain name the one that the payload gives, else the task's. */
    String region(AcsTask task, String id, @Nullable String given) {
        String[] parts = id.split(":", 5);
        if (parts.length == 5 && parts[0].equals("arn") && !parts[3].isEmpty()) {
            return parts[3];
        }
        Arn arn = Arn.parse(task.arn());
        return given != null && !given.isEmpty() ? given : arn == null ? settings.region() : arn.region();
    }

    JsonNode getSecretValue(AcsTask task, String region, ObjectNode request) throws IOException, InterruptedException {
        boolean external = settings.secretsManager() != null || installation.isAmazon();
        return call(
                task,
                external ? settings.secretsManager(region) : null,
                new AwsClient.Service("secretsmanager", region),
                "secretsmanager.GetSecretValue",
                request);
    }

    JsonNode getParameters(AcsTask task, String region, ObjectNode request) throws IOException, InterruptedException {
        return call(
                task,
                installation.isAmazon() ? LookupSettings.amazon("ssm", region) : null,
                new AwsClient.Service("ssm", region),
                "AmazonSSM.GetParameters",
                request);
    }

    private JsonNode call(
            AcsTask task, @Nullable URI external, AwsClient.Service service, String target, ObjectNode request)
            throws IOException, InterruptedException {
        ExecutionRole.Key key = task.executionRoleCredentials() == null ? installation.keyFor(task) : role.of(task);
        if (key == null) {
            throw new IOException("unable to find execution role credentials");
        }
        if (external != null) {
            return client.call(external, service, target, request, own.require(key, external));
        }
        return installation.onAnyNode(node -> client.call(node, service, target, request, key));
    }
}
