package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.INVALID;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.NAMESPACE;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.SERVICE;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import software.amazon.awssdk.services.servicediscovery.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.TagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UntagResourceRequest;

/** Registers the handlers of Cloud Map. */
public final class CloudMapApi {
    private CloudMapApi() {}

    public static ServiceApi of(NodeContext node) {
        Api api = Api.json("servicediscovery", "Route53AutoNaming_v20170314")
                .violations(all -> INVALID.apply(String.join("; ", all)));
        var service =
                ServiceApi.regional(node, api).rejectsWith(_ -> INVALID.apply(CloudMapServiceApi.NO_HEALTH_CHECKS));
        NamespaceApi.declare(service);
        CloudMapServiceApi.declare(service);
        InstanceApi.declare(service);
        OperationApi.declare(service);
        service.tagOperations(
                TagResourceRequest.class,
                UntagResourceRequest.class,
                ListTagsForResourceRequest.class,
                SERVICE,
                NAMESPACE);
        return service;
    }
}
