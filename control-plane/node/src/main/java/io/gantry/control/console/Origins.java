package io.gantry.control.console;

import io.gantry.common.wire.HttpRequest;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which pages may call this node, and which other nodes a page of this node can call with its cookie.
 *
 * @param self the host of this node as a member
 * @param members the API addresses of all members, with host and port
 * @param publicUrl where a proxy may serve the nodes
 */
public record Origins(String self, Supplier<List<InetSocketAddress>> members, String publicUrl) {
    private static final Pattern HOST = Pattern.compile("([a-z0-9._-]{1,253}|\\[[0-9a-f:.]{2,45}\\])(:\\d{1,5})?");
    private static final Pattern SUBDOMAIN = Pattern.compile("[^.]+\\.([a-z0-9.-]+\\.[a-z][a-z0-9-]*)");

    /** Whether a request comes from a page of the console. */
    boolean allows(HttpRequest request) {
        String origin = request.header("origin");
        if (origin == null) {
            return false;
        }
        // A proxy may have terminated TLS.
        String host = request.header("host");
        return origin.equals("https://" + host)
                || origin.equals(scheme(request) + host)
                || origin.equals(publicUrl.replaceFirst("(?<=[^:/])/.*", ""))
                || nodes(request).contains(origin);
    }

    /** The origins of the members to which the browser sends this node's cookie. */
    List<String> nodes(HttpRequest request) {
        String host = hostName(request);
        if (host == null) {
            return List.of();
        }
        String domain = cookieDomain(request);
        var origins = new ArrayList<String>();
        for (InetSocketAddress member : members.get()) {
            String name = member.getHostString().toLowerCase(Locale.ROOT);
            if (name.equalsIgnoreCase(self)) {
                origins.add(scheme(request) + host + ':' + member.getPort());
            } else if (domain != null && domain.equals(parent(name))) {
                origins.add(scheme(request) + name + ':' + member.getPort());
            }
        }
        return origins;
    }

    /** The parent domain of the requested host, if a member on another machine is in it too. */
    @Nullable String cookieDomain(HttpRequest request) {
        String host = hostName(request);
        String domain = host == null ? null : parent(host);
        boolean shared = domain != null
                && members.get().stream()
                        .map(InetSocketAddress::getHostString)
                        .anyMatch(name -> !name.equalsIgnoreCase(self) && domain.equals(parent(name)));
        return shared ? domain : null;
    }

    private static @Nullable String parent(String host) {
        Matcher name = SUBDOMAIN.matcher(host.toLowerCase(Locale.ROOT));
        return name.matches() ? name.group(1) : null;
    }

    private static @Nullable String hostName(HttpRequest request) {
        Matcher host = HOST.matcher(
                Objects.requireNonNullElse(request.header("host"), "").toLowerCase(Locale.ROOT));
        return host.matches() ? host.group(1) : null;
    }

    private static String scheme(HttpRequest request) {
        return request.secure() ? "https://" : "http://";
    }
}
