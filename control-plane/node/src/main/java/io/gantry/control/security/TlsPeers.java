package io.gantry.control.security;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.admin.TlsReport;
import io.gantry.control.admin.TlsSwitch;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.peer.PeerCalls;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Both ends of the calls with which nodes report and change their use of TLS. */
final class TlsPeers implements OperatorCall {

    static final String CHANGE = "tls-change";
    static final String REPORT = "tls-report";

    private static final Logger log = LoggerFactory.getLogger(TlsPeers.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A change can include the process's first TLS handshake. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(12);

    private static final JsonMapper JSON = JsonMapper.shared();

    private final ControlPlaneConfig config;
    private final ApiSecurity security;
    private final PeerCalls peers;
    private final TlsSwitch own;

    TlsPeers(ControlPlaneConfig config, ApiSecurity security, PeerCalls peers) {
        this.config = config;
        this.security = security;
        this.peers = peers;
        this.own = new TlsSwitch(security.tls(), TlsFiles.in(config.dataDirectory()));
    }

    List<Peer> members() {
        return peers.members();
    }

    TlsReport ownReport() {
        CertificateAuthority authority = security.tls().authority();
        return new TlsReport(
                config.node(),
                security.tls().mode(),
                authority == null ? null : authority.toPem(),
                own.deliveryKey(),
                security.port().plainAgents(),
                security.warnings(config));
    }

    /** Null if the member does not answer. */
    @Nullable TlsReport report(Peer member) {
        try {
            return isSelf(member) ? ownReport() : ask(member);
        } catch (IOException silent) {
            return null;
        }
    }

    private TlsReport ask(Peer member) throws IOException {
        return JSON.readValue(post(member, REPORT, Map.of()), TlsReport.class);
    }

    void distributeFrom(Peer member) {
        change(member, Map.of("distribute", true));
    }

    /** Changes all members in parallel, and waits for each. */
    void advance(List<Peer> members, TlsMode mode) {
        try {
            CompletableFuture.allOf(members.stream()
                            .map(member -> CompletableFuture.runAsync(
                                    () -> change(member, Map.of("mode", mode)), Thread::startVirtualThread))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof OperatorRefused rejected ? rejected : failed;
        }
    }

    private void change(Peer member, Map<String, ?> message) {
        try {
            if (isSelf(member)) {
                apply(JSON.valueToTree(message));
            } else {
                post(member, CHANGE, message);
            }
        } catch (IOException failed) {
            log.atWarn().setCause(failed).addKeyValue("node", member.id()).log("TLS change failed");
            throw OperatorRefused.unavailable(
                    "%s (%s) did not make the change: %s. See its log, and repeat the command."
                            .formatted(member.id(), member.address(), failed.getMessage()));
        }
    }

    private boolean isSelf(Peer member) {
        return member.id().equals(config.node());
    }

    private byte[] post(Peer member, String call, Map<String, ?> message) throws IOException {
        Duration timeout = call.equals(CHANGE) ? CHANGE_TIMEOUT : TIMEOUT;
        return PeerClient.await(peers.post(member, call, message, timeout, BodyHandlers.ofByteArray()), timeout);
    }

    @Override
    public JsonNode answer(JsonNode request) {
        try {
            apply(request);
            return JSON.createObjectNode();
        } catch (IOException failed) {
            log.atWarn().setCause(failed).log("TLS change failed");
            throw OperatorRefused.unavailable(String.valueOf(failed.getMessage()));
        }
    }

    private void apply(JsonNode request) throws IOException {
        if (request.has("authority")) {
            own.receive(request.path("authority").asString(""));
        } else if (request.has("distribute")) {
            distribute();
        } else {
            own.advance(mode(request.path("mode").asString("")));
        }
    }

    static TlsMode mode(String name) {
        try {
            return TlsMode.valueOf(name);
        } catch (IllegalArgumentException unknown) {
            throw OperatorRefused.invalid("mode must be ACCEPT, PREFER or REQUIRE.");
        }
    }

    /** Sends the authority to members only, so that no caller can obtain its key. */
    private void distribute() throws IOException {
        CertificateAuthority authority = own.generateIfAbsent();
        for (Peer member : peers.others()) {
            String key = ask(member).deliveryKey();
            if (key != null) {
                post(member, CHANGE, Map.of("authority", TlsSwitch.encryptAuthority(authority, key)));
            }
        }
    }
}
