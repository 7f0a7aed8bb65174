package io.gantry.control.services.kms;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.kms.api.AliasApi;
import io.gantry.control.services.kms.api.CryptoApi;
import io.gantry.control.services.kms.api.KeyApi;
import io.gantry.control.services.kms.api.KeyPolicies;
import io.gantry.control.services.kms.api.RotationApi;
import io.gantry.control.services.kms.controller.RotationLoop;
import java.util.List;

/** Serves Key Management Service. */
public record KmsModule(NodeContext node, Authorizer authorizer) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("kms", "TrentService"));
        var policies = new KeyPolicies(authorizer);
        policies.declare(service);
        new KeyApi(policies).declare(service);
        new CryptoApi(authorizer).declare(service);
        RotationApi.declare(service);
        AliasApi.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(RotationLoop.controller(node));
    }
}
