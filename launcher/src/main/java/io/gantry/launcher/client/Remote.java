package io.gantry.launcher.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A control plane and the key to it.
 *
 * @param nodes of which any one will do; they are tried in this order
 */
public record Remote(HttpClient http, List<URI> nodes, Credentials credentials, String region) {

    public Remote {
        nodes = List.copyOf(nodes);
    }

    /** The same for another region. */
    public Remote in(String other) {
        return new Remote(http, nodes, credentials, other);
    }

    /** The same through other nodes. */
    public Remote at(List<URI> others) {
        return new Remote(http, others, credentials, region);
    }

    /** The same with another key. */
    public Remote with(Credentials other) {
        return new Remote(http, nodes, other, region);
    }

    /** The URL of an address in a reply to the call {@code members}. */
    public URI member(JsonNode members, String address) {
        // The loopback may use plain HTTP in every mode, and then needs no certificate authority.
        boolean plain = address.startsWith("127.0.0.1:")
                && "http".equals(nodes.getFirst().getScheme());
        return URI.create((plain ? "http" : members.path("scheme").asString("http")) + "://" + address);
    }

    public ApiClient api() {
        return new ApiClient(http, nodes, credentials, region);
    }

    public ClusterReader reader() {
        return new ClusterReader(api());
    }

    public StreamClient streams() {
        return new StreamClient(http, nodes, credentials, region);
    }
}
