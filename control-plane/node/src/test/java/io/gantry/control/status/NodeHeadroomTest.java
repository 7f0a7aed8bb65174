package io.gantry.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.config.Settings;
import io.gantry.common.io.Closer;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Headroom;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.budget.StateBudget;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.security.ApiSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ssm.SsmClient;

final class NodeHeadroomTest {
    @TempDir
    Path directory;

    private final TestNode node = new TestNode();
    private final NodeTls tls = new NodeTls("n1", List.of("127.0.0.1"), node.context.clock());

    private List<String> warnings(String setting, String value) throws IOException {
        ControlPlaneConfig config = ControlPlaneConfig.from(
                Settings.of(null, Map.of("GANTRY_DATA_DIR", directory.toString(), setting, value)));
        var budget = new StateBudget(node.log, node.log::state, config.limits().stateBudgetBytes(), Set.of());
        ApiSecurity security = ApiSecurity.start(config.tls(), tls, new Closer());
        return new NodeHeadroom(config, budget, security, node.context.clock())
                .get().stream().filter(Headroom::isLow).map(Headroom::warning).toList();
    }

    @Test
    void theDiskIsReportedBeforeTheObjectStoreRejectsWrites() throws IOException {
        long half = directory.toFile().getUsableSpace() / 2;
        assertThat(warnings("GANTRY_MIN_FREE_SPACE", (half >> 20) - 64 + "m"))
                .anyMatch(line -> line.matches("the disk of node n1 has [0-9.]+ [MG]iB left; .*"));
    }

    @Test
    void theStateBudgetIsReportedBeforeCreatesAreRejected() throws IOException {
        SsmClient ssm = node.client(SsmClient.builder());
        for (int i = 0;
                warnings("GANTRY_STATE_BUDGET", "1m").stream()
                        .noneMatch(line -> line.startsWith("the state budget of node n1"));
                i++) {
            assertThat(i).isLessThan(300);
            String name = "p" + i;
            ssm.putParameter(r -> r.name(name).type("String").value("x".repeat(4_000)));
        }
        assertThat(warnings("GANTRY_STATE_BUDGET", "1m"))
                .anyMatch(line -> line.matches("the state budget of node n1 has (19|20)[0-9.]+ KiB left; .*"));
    }

    @Test
    void theAuthorityIsReportedInItsLastYear() throws IOException {
        var created = node.context
                .clock()
                .now()
                .minus(Duration.ofDays(20 * 365 - 300))
                .plusSeconds(60);
        tls.update(CertificateAuthority.generate(created), TlsMode.OFF);
        assertThat(warnings("GANTRY_NODE_ID", "n1"))
                .anyMatch(line -> line.startsWith("the certificate authority of node n1 expires in 300 days;"));
    }
}
