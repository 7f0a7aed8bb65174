package io.gantry.control.services.secretsmanager;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.secretsmanager.api.RandomPasswords;
import io.gantry.control.services.secretsmanager.api.SecretLifecycle;
import io.gantry.control.services.secretsmanager.api.SecretPermissions;
import io.gantry.control.services.secretsmanager.api.SecretPolicies;
import io.gantry.control.services.secretsmanager.api.SecretReads;
import io.gantry.control.services.secretsmanager.api.SecretWrites;
import java.util.List;

/** Serves Secrets Manager. */
public record SecretsManagerModule(NodeContext node) implements ServiceModule {
    @Override
    public Permissions permissions() {
        return SecretPermissions.declare();
    }

    @Override
    public List<Api> apis() {
        var operations = new Operations(node, Api.json("secretsmanager", "secretsmanager"));
        SecretWrites.serve(operations);
        SecretLifecycle.serve(operations);
        SecretReads.serve(operations);
        SecretPolicies.serve(operations);
        RandomPasswords.serve(operations);
        return List.of(operations.api());
    }
}
