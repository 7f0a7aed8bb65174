package io.gantry.worker.balancer.core;

import java.util.List;
import java.util.Map;

/** The attributes of a balancer and one of its HTTP listeners. */
public record HttpSettings(
        long idleMillis,
        long keepAliveMillis,
        boolean preserveHost,
        String forwardedForMode,
        boolean forwardClientPort,
        boolean dropInvalidHeaders,
        boolean tlsHeaders,
        List<Map.Entry<String, String>> responseHeaders,
        String serviceConnectProtocol,
        long requestMillis) {
    private static final String PREFIX = "routing.http.response.";
    private static final String SUFFIX = ".header_value";

    public static HttpSettings of(Attributes balancer, Attributes listener) {
        return new HttpSettings(
                listener.millis(
                        ServiceConnectAttributes.IDLE_TIMEOUT, balancer.number("idle_timeout.timeout_seconds", 60)),
                balancer.millis("client_keep_alive.seconds", 3600),
                balancer.flag("routing.http.preserve_host_header.enabled", false),
                balancer.text("routing.http.xff_header_processing.mode", "append"),
                balancer.flag("routing.http.xff_client_port.enabled", false),
                balancer.flag("routing.http.drop_invalid_header_fields.enabled", false),
                balancer.flag("routing.http.x_amzn_tls_version_and_cipher_suite.enabled", false),
                listener.values().entrySet().stream()
                        .filter(each -> each.getKey().startsWith(PREFIX)
                                && each.getKey().endsWith(SUFFIX))
                        .filter(each -> !each.getValue().isEmpty())
                        .map(each -> Map.entry(
                                headerName(each.getKey()),
                                each.getValue().replaceAll("\\p{Cntrl}", " ").strip()))
                        .toList(),
                listener.text(ServiceConnectAttributes.PROTOCOL, ""),
                listener.millis(ServiceConnectAttributes.REQUEST_TIMEOUT, Integer.MAX_VALUE));
    }

    public boolean isServiceConnect() {
        return !serviceConnectProtocol.isEmpty();
    }

    /** Whether clients may speak HTTP/2 without TLS. */
    public boolean cleartextHttp2() {
        return isServiceConnect() && !serviceConnectProtocol.equals("HTTP");
    }

    private static String headerName(String attribute) {
        return attribute
                .substring(PREFIX.length(), attribute.length() - SUFFIX.length())
                .replace('_', '-');
    }
}
