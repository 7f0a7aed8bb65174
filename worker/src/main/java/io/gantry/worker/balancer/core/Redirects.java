package io.gantry.worker.balancer.core;

import io.gantry.common.traffic.ListenerRule.Redirect;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Renders the {@code Location} of a redirect action. */
public final class Redirects {
    private static final Pattern PLACEHOLDER = Pattern.compile("#\\{(protocol|host|port|path|query)}");

    private Redirects() {}

    /** Always names the port, as AWS does. Placeholders inside the request's own text stay text. */
    public static String location(Redirect redirect, String scheme, int port, RequestHead request) {
        String protocol = redirect.protocol().toLowerCase(Locale.ROOT);
        String template =
                protocol + "://" + redirect.host() + ":" + redirect.port() + redirect.path() + "?" + redirect.query();
        String location = PLACEHOLDER
                .matcher(template)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group(1)) {
                            case "protocol" -> scheme;
                            case "host" -> request.host();
                            case "port" -> Integer.toString(port);
                            case "path" ->
                                request.path().startsWith("/") ? request.path().substring(1) : request.path();
                            default -> request.query();
                        }));
        return location.indexOf('?') == location.length() - 1 ? location.substring(0, location.length() - 1) : location;
    }
}
