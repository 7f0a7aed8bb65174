package io.gantry.control.services.secretsmanager;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.secretsmanager.api.RandomPasswords;
import io.gantry.control.services.secretsmanager.api.SecretBatches;
import io.gantry.control.services.secretsmanager.api.SecretLifecycle;
import io.gantry.control.services.secretsmanager.api.SecretPolicies;
import io.gantry.control.services.secretsmanager.api.SecretReads;
import io.gantry.control.services.secretsmanager.api.SecretRotations;
import io.gantry.control.services.secretsmanager.api.SecretValues;
import io.gantry.control.services.secretsmanager.api.SecretWrites;
import io.gantry.control.services.secretsmanager.controller.SecretRotator;
import java.util.List;

/** Serves Secrets Manager. */
public record SecretsManagerModule(NodeContext node, Authorizer authorizer) implements ServiceModule {

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("secretsmanager", "secretsmanager"));
        var values = new SecretValues(authorizer);
        new SecretWrites(values).declare(service);
        SecretLifecycle.declare(service);
        SecretRotations.declare(service);
        new SecretReads(values).declare(service);
        SecretBatches.declare(service);
        SecretPolicies.declare(service);
        RandomPasswords.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(SecretRotator.controller(node));
    }
}
