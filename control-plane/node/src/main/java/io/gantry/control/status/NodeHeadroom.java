package io.gantry.control.status;

import io.gantry.common.disk.DiskHeadroom;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.Headroom.Kind;
import io.gantry.control.aws.Headroom.Unit;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.http.OperatorCertificate;
import io.gantry.control.kernel.budget.StateBudget;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.security.ApiSecurity;
import java.io.File;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Measures what can run out on one node: its disk, its state budget and its certificates. */
public record NodeHeadroom(ControlPlaneConfig config, StateBudget budget, ApiSecurity security, Clock clock)
        implements Supplier<List<Headroom>> {
    /** Replacing the authority takes planned downtime. */
    private static final Duration AUTHORITY_NOTICE = Duration.ofDays(365);

    private static final Kind DISK =
            new Kind("node_disk", Unit.BYTES, "the disk of node", "free up space, or enlarge it");
    private static final Kind STATE = new Kind(
            "state_budget",
            Unit.BYTES,
            "the state budget of node",
            "delete resources, or raise the heap or state-budget");
    private static final Kind AUTHORITY = new Kind(
            "certificate_authority",
            Unit.SECONDS,
            "the certificate authority of node",
            "plan its replacement, which needs all nodes stopped");
    private static final Kind CERTIFICATE =
            new Kind("api_certificate", Unit.SECONDS, "the API certificate of node", "replace its files");

    @Override
    public List<Headroom> get() {
        var all = new ArrayList<Headroom>();
        File disk = config.dataDirectory().toFile();
        // The embedded object store rejects writes below this.
        long reserve = 2 * config.minFreeSpace();
        all.add(new Headroom(
                DISK,
                config.node(),
                null,
                disk.getUsableSpace() - reserve,
                DiskHeadroom.thresholdBytes(disk.getTotalSpace())));
        all.add(Headroom.ofLimit(
                STATE, config.node(), budget.measure(), config.limits().stateBudgetBytes()));
        CertificateAuthority authority = security.tls().authority();
        if (authority != null) {
            all.add(expiry(AUTHORITY, authority.certificate(), AUTHORITY_NOTICE));
        }
        OperatorCertificate supplied = security.certificate();
        if (supplied != null) {
            all.add(expiry(CERTIFICATE, supplied.certificate(), Headroom.CERTIFICATE_NOTICE));
        }
        return all;
    }

    private Headroom expiry(Kind kind, X509Certificate certificate, Duration notice) {
        return Headroom.ofExpiry(
                kind, config.node(), clock.now(), certificate.getNotAfter().toInstant(), notice);
    }
}
