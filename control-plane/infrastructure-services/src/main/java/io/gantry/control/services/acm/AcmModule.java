package io.gantry.control.services.acm;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.acm.api.CertificateReads;
import io.gantry.control.services.acm.api.CertificateWrites;
import io.gantry.control.services.acm.controller.RenewalLoop;
import io.gantry.control.services.acm.core.AcmState;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.acm.model.CertificateDetail;

/** Serves Certificate Manager. */
public record AcmModule(NodeContext node, NodeTls tls) implements ServiceModule {
    private static final Headroom.Kind CERTIFICATE = new Headroom.Kind(
            "acm_certificate", Headroom.Unit.SECONDS, "the ACM certificate", "import it again, renew it or delete it");

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("acm", "CertificateManager"));
        new CertificateWrites(tls).declare(service);
        CertificateReads.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(RenewalLoop.controller(node));
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return root.everywhere().flatMap(this::expiries);
    }

    /** An expired certificate that nothing uses harms nobody. */
    private Stream<Headroom> expiries(State region) {
        return AcmState.CERTIFICATES
                .list(region, "")
                .filter(row ->
                        row.model().detail().notAfter().isAfter(node.clock().now())
                                || Reference.sourcesOf(region, AcmState.CERTIFICATES.reference(row.id()))
                                        .findAny()
                                        .isPresent())
                .map(row -> expiry(row.model().detail(), row.id()).in(region));
    }

    private Headroom expiry(CertificateDetail detail, String arn) {
        String name = arn.substring(arn.lastIndexOf('/') + 1) + " of " + detail.domainName();
        return Headroom.ofExpiry(CERTIFICATE, name, node.clock().now(), detail.notAfter(), Headroom.CERTIFICATE_NOTICE);
    }
}
