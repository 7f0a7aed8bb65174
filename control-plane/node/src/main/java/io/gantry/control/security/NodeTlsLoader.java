package io.gantry.control.security;

import io.gantry.common.time.Clock;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Makes the one {@link NodeTls} of a node from its configuration and its files. */
public final class NodeTlsLoader {
    private NodeTlsLoader() {}

    public static NodeTls load(ControlPlaneConfig config, Clock clock) throws IOException {
        List<String> hosts = new ArrayList<>(hosts(config.self().host(), config.publicUrl(), config.nodeUrl()));
        hosts.addAll(config.tls().names());
        return new NodeTls(config.node(), hosts, clock).load(TlsFiles.in(config.dataDirectory()));
    }

    /** The peer address, the hosts of the URLs and the loopback names. */
    static List<String> hosts(String peerHost, String... urls) {
        return Stream.of(
                        Stream.of(peerHost),
                        Stream.of(urls).flatMap(NodeTlsLoader::host),
                        Stream.of("localhost", "127.0.0.1", "::1"))
                .flatMap(hosts -> hosts)
                .map(host -> host.replaceAll("^\\[|]$", ""))
                .distinct()
                .toList();
    }

    private static Stream<String> host(String url) {
        try {
            String authority = new URI(url).getAuthority();
            // URI.getHost() is null for names with an underscore.
            return Stream.ofNullable(authority).map(text -> text.replaceAll("^.*@|:\\d*$", ""));
        } catch (URISyntaxException noClientCanUseIt) {
            return Stream.empty();
        }
    }
}
