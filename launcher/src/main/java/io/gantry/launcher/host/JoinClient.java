package io.gantry.launcher.host;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.PinnedTrust;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Exchanges a join token for an identity, with no server but a node of the pinned authority. */
final class JoinClient {
    /** The token authenticates the call; nodes ignore its signature. */
    private static final Credentials NO_KEY = new Credentials("none", "none");

    private final JoinToken token;
    private final List<URI> nodes;
    private final PinnedTrust trust;
    private final HttpClient http;

    JoinClient(JoinToken token, List<String> addresses) {
        this.token = token;
        nodes = addresses.stream()
                .filter(text -> !text.isBlank())
                .map(text -> RemoteOptions.node(text.strip()))
                .map(uri -> NodeSetup.url(uri.getHost() + ':' + (uri.getPort() < 0 ? 8700 : uri.getPort())))
                .toList();
        if (nodes.isEmpty() || nodes.stream().anyMatch(uri -> uri.getPort() > 65_535)) {
            throw new Failure("Name a node as HOST:PORT, such as 10.0.0.1:8700.");
        }
        trust = new PinnedTrust(token.pin());
        http = trust.client();
    }

    /** The reply to the call {@code join}. */
    record Grant(JsonNode reply) {
        Credentials key() {
            return new Credentials(
                    reply.path("id").asString(), reply.path("secret").asString());
        }

        List<String> addresses() {
            return reply.path("nodes").valueStream().map(JsonNode::asString).toList();
        }

        String region() {
            return reply.path("region").asString();
        }

        /** For workers only. */
        String cluster() {
            return reply.path("cluster").asString();
        }

        /** For nodes only. */
        CertificateAuthority authority() throws IOException {
            return CertificateAuthority.parse(reply.path("authority").asString());
        }

        /** For nodes only. */
        String statusToken() {
            return reply.path("statusToken").asString();
        }

        /** For nodes only; see {@link io.gantry.control.config.JoinSettings}. */
        Map<String, String> settings() {
            var settings = new TreeMap<String, String>();
            reply.path("settings").forEachEntry((name, value) -> settings.put(name, value.asString()));
            return settings;
        }

        /** A node that has lost its data must not come back as the same member. */
        void requireNoMember(HostOptions.Identity self) {
            if (reply.path("nodes").has(self.name()) || addresses().contains(self.address())) {
                throw new Failure(
                        "The installation has a node named %s or at %s. If it is lost, run \"gantry members remove\" for it; then join with a new --name."
                                .formatted(self.name(), self.address()));
            }
        }

        @Override
        public String toString() {
            return "grant";
        }
    }

    String pin() {
        return token.pin();
    }

    List<URI> nodes() {
        return nodes;
    }

    HttpClient http() {
        return http;
    }

    /** With the first node that passes validation. */
    PinnedTrust.Handshake handshake() {
        var problems = new ArrayList<String>();
        for (URI node : nodes) {
            try {
                return trust.handshake(node);
            } catch (Failure failure) {
                problems.add(String.valueOf(failure.getMessage()));
            }
        }
        throw new Failure(String.join(System.lineSeparator(), problems));
    }

    Grant redeem(String name) {
        JsonNode request =
                JsonNodeFactory.instance.objectNode().put("token", token.text()).put("name", name);
        return new Grant(new ApiClient(http, nodes, NO_KEY, "us-east-1").operate("join", request));
    }
}
