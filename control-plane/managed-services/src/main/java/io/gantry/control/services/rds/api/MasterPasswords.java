package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.COMBINATION;
import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.node.JsonNodeFactory;

/** Sets a database's master password, and keeps a managed one in Secrets Manager. */
final class MasterPasswords {
    private MasterPasswords() {}

    /** The data after a request. A database without a password has an empty one. */
    static Database.Data apply(
            RequestContext context,
            SdkPojo request,
            Database.Data old,
            String username,
            String arn,
            List<Command> commands) {
        String given = RequestMembers.text(request, "MasterUserPassword");
        boolean managed = RequestMembers.valueOf(request, "ManageMasterUserPassword") instanceof Boolean choice
                ? choice
                : old.secret() != null;
        boolean rotates = Boolean.TRUE.equals(RequestMembers.valueOf(request, "RotateMasterUserPassword"));
        COMBINATION.unless(
                managed ? given.isEmpty() : !rotates,
                "A managed password can only be rotated, and any other only be set with MasterUserPassword.");
        if (managed == (old.secret() != null)
                && !rotates
                && given.isEmpty()
                && !old.passwords().master().isEmpty()) {
            return old;
        }
        String password = managed ? ServerRequests.newPassword() : given;
        INVALID.unless(
                password.matches("[!-~&&[^/@\"]]{8,128}"),
                "MasterUserPassword must have 8 to 128 printable ASCII characters other than '/', '@', '\"' and ' '.");
        String secret = null;
        if (managed) {
            secret = store(
                    context,
                    old.secret(),
                    arn,
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("username", username)
                            .put("password", password)
                            .toString(),
                    commands);
        } else {
            commands.addAll(DatabaseLifecycle.secretDeletion(context.state(), old.secret()));
        }
        return new Database.Data(
                old.domain(),
                new Passwords(
                        ServerRequests.encrypt(context, password),
                        old.passwords().admin()),
                secret,
                old.restoredFrom(),
                old.recovery());
    }

    /** A rotated password is pending until the server has it. Returns the secret's name. */
    private static String store(
            RequestContext context, @Nullable String name, String arn, String value, List<Command> commands) {
        RandomGenerator random = context.node().random();
        String version = new UUID(random.nextLong(), random.nextLong()).toString();
        Resource<StoredSecret> row = name == null ? null : SecretsState.SECRETS.find(context.state(), name);
        String stage = row == null ? StoredSecret.CURRENT : StoredSecret.PENDING;
        if (row == null) {
            boolean ofCluster = RdsResources.CLUSTERS.resource().isArn(arn);
            String id = (ofCluster ? "rds!cluster-" : "rds!db-") + version;
            row = Resource.of(
                            id,
                            StoredSecret.of(context.arn(
                                    "secretsmanager", "secret:" + id + '-' + ServerRequests.randomText(random, 6))))
                    .withTags(Map.of(
                            StoredSecret.OWNER_TAG,
                            "rds",
                            ofCluster ? "aws:rds:primaryDBClusterArn" : "aws:rds:primaryDBInstanceArn",
                            arn));
        }
        long now = context.node().clock().nowMillis();
        StoredSecret next = row.model()
                .plus(new StoredSecret.Version(version, false, now, null))
                .staged(stage, version)
                .changed(now, "The master password of " + arn, null);
        commands.add(new EncryptedResources<>(
                        context, SecretsState.SECRETS, "KMSKeyNotAccessibleFault", "KMSKeyNotAccessibleFault")
                .write(
                        context.state(),
                        new EncryptedResources.Change<>(
                                row.withModel(next), Map.of(version, value.getBytes(StandardCharsets.UTF_8)))));
        return row.id();
    }
}
