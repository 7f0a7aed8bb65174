package io.gantry.control.services.route53;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.route53.api.HostedZones;
import io.gantry.control.services.route53.api.RecordSets;
import io.gantry.control.services.route53.api.Route53Permissions;
import io.gantry.control.services.route53.api.VpcAssociations;
import io.gantry.control.services.route53.api.ZoneTags;
import io.gantry.control.services.route53.core.RecordSource;
import java.util.List;

/** Serves Route 53. */
public record Route53Module(NodeContext node, List<RecordSource> sources) implements ServiceModule {
    @Override
    public List<Api> apis() {
        Api api =
                Api.restXml("route53", "https://route53.amazonaws.com/doc/2013-04-01/")
                        .violations(
                                found -> AwsErrors.of("InvalidInput", Violations.sentence(found)));
        var operations = Operations.global(node, api);
        new HostedZones(sources).serve(operations);
        new RecordSets(sources).serve(operations);
        VpcAssociations.serve(operations);
        ZoneTags.serve(operations);
        return List.of(api);
    }

    @Override
    public Permissions permissions() {
        return Route53Permissions.declare();
    }
}
