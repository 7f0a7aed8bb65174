package io.gantry.control.services.acm;

import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.acm.api.CertificateReads;
import io.gantry.control.services.acm.api.CertificateWrites;
import io.gantry.control.services.acm.controller.OrderLoop;
import io.gantry.control.services.acm.controller.RenewalLoop;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeOrder;
import io.gantry.control.services.acm.core.RenewalSchedule;
import io.gantry.control.services.acm.core.StoredCertificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.acm.model.CertificateDetail;

/**
 * Serves Certificate Manager.
 *
 * @param acme null without an ACME authority
 * @param workers the addresses on which workers serve HTTP challenges
 */
public record AcmModule(
        NodeContext node, NodeTls tls, @Nullable AcmeSettings acme, Function<State, List<BalancerAddress>> workers)
        implements ServiceModule {
    private static final Headroom.Kind CERTIFICATE = new Headroom.Kind(
            "acm_certificate", Headroom.Unit.SECONDS, "the ACM certificate", "import it again, renew it or delete it");

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("acm", "CertificateManager"));
        new CertificateWrites(tls, acme == null ? List.of() : acme.domains()).declare(service);
        CertificateReads.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(RenewalLoop.controller(node), OrderLoop.controller(node, acme, workers));
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return root.everywhere().flatMap(this::expiries);
    }

    /** An expired certificate that nothing uses harms nobody. */
    private Stream<Headroom> expiries(State region) {
        return AcmState.CERTIFICATES
                .list(region, "")
                .filter(row -> !row.model().isPending())
                .filter(row ->
                        row.model().detail().notAfter().isAfter(node.clock().now())
                                || Reference.sourcesOf(region, AcmState.CERTIFICATES.reference(row.id()))
                                        .findAny()
                                        .isPresent())
                .map(row -> expiry(row, AcmState.orderOf(region, row.id())).in(region));
    }

    /** An ACME certificate may last less than the usual notice, so it is reported only when its renewal is overdue. */
    private Headroom expiry(Resource<StoredCertificate> row, @Nullable AcmeOrder order) {
        CertificateDetail detail = row.model().detail();
        String name = row.id().substring(row.id().lastIndexOf('/') + 1) + " of " + detail.domainName();
        Instant now = node.clock().now();
        if (order == null) {
            return Headroom.ofExpiry(CERTIFICATE, name, now, detail.notAfter(), Headroom.CERTIFICATE_NOTICE);
        }
        String remedy = "its renewal is overdue. " + Objects.requireNonNullElse(order.reason(), "It is in progress.");
        var kind = new Headroom.Kind(CERTIFICATE.label(), CERTIFICATE.unit(), CERTIFICATE.subject(), remedy);
        return Headroom.ofExpiry(
                kind,
                name,
                now,
                detail.notAfter(),
                RenewalSchedule.of(row.model()).notice(order.renewAtMillis()));
    }
}
