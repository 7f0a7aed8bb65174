package io.gantry.control.services.servicediscovery.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;

/** Registers the handlers of Cloud Map. */
public final class CloudMapApi {
    private CloudMapApi() {}

    public static Api of(NodeContext node) {
        Api api =
                Api.json("servicediscovery", "Route53AutoNaming_v20170314")
                        .violations(all -> CloudMapRequests.invalid(String.join("; ", all)));
        var operations = new Operations(node, api);
        NamespaceApi.serve(operations);
        ServiceApi.serve(operations);
        InstanceApi.serve(operations);
        OperationApi.serve(operations);
        TagApi.serve(operations);
        return api;
    }
}
