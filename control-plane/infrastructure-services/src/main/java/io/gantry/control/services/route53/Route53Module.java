package io.gantry.control.services.route53;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.route53.api.HostedZones;
import io.gantry.control.services.route53.api.RecordSets;
import io.gantry.control.services.route53.api.VpcAssociations;
import io.gantry.control.services.route53.api.ZoneTagApi;
import io.gantry.control.services.route53.core.RecordSource;
import java.util.List;

/** Serves Route 53. */
public record Route53Module(NodeContext node, List<RecordSource> sources) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        Api api = Api.restXml("route53", "https://route53.amazonaws.com/doc/2013-04-01/")
                .violations(found -> AwsErrors.of("InvalidInput", Violations.sentence(found)));
        var service = ServiceApi.global(node, api);
        new HostedZones(sources).declare(service);
        new RecordSets(sources).declare(service);
        VpcAssociations.declare(service);
        ZoneTagApi.declare(service);
        return List.of(service);
    }
}
