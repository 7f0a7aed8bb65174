package io.gantry.control.services.ssm;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.kms.api.CustomerKeys;
import io.gantry.control.services.ssm.api.ParameterReads;
import io.gantry.control.services.ssm.api.ParameterWrites;
import io.gantry.control.services.ssm.api.Parameters;
import java.util.List;

/** Serves Parameter Store. */
public record SsmModule(NodeContext node, Authorizer authorizer) implements ServiceModule {

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("ssm", "AmazonSSM"));
        var invalidKey = new ErrorType("InvalidKeyId");
        var keys = new CustomerKeys(authorizer, "ssm", invalidKey, invalidKey);
        new ParameterWrites(keys).declare(service);
        ParameterReads.declare(service, keys);
        Parameters.declareTags(service);
        return List.of(service);
    }
}
