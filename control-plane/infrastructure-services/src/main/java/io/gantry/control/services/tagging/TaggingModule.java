package io.gantry.control.services.tagging;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import java.util.List;

/** Serves the Resource Groups Tagging API for the resources that earlier modules declare. */
public record TaggingModule(NodeContext node) implements ServiceModule {
    static final ErrorType INVALID = new ErrorType("InvalidParameterException");

    @Override
    public List<ServiceApi> services(ApiCatalog earlier) {
        Api protocol = Api.json("tagging", "ResourceGroupsTaggingAPI_20170126");
        var service = ServiceApi.regional(node, protocol).rejectsWith(INVALID);
        new TagSearch(earlier.resources()).declare(service);
        new TagChanges(earlier.tagCalls()).declare(service);
        return List.of(service);
    }
}
