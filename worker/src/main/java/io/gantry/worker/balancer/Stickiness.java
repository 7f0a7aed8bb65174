package io.gantry.worker.balancer;

import io.gantry.common.traffic.ListenerRule.Forward;
import io.gantry.worker.balancer.core.StickyCookie;
import io.vertx.core.MultiMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and sets the cookies that a forward action and its target group call for. */
final class Stickiness {
    private Stickiness() {}

    static @Nullable String groupToken(Forward forward, MultiMap request) {
        return forward.stickySeconds() == 0 ? null : read(StickyCookie.GROUP, request);
    }

    static @Nullable String targetToken(TargetGroup group, MultiMap request) {
        return switch (group.stickiness()) {
            case "lb_cookie" -> read(StickyCookie.TARGET, request);
            case "app_cookie" -> read(StickyCookie.APPLICATION, request);
            default -> null;
        };
    }

    /** The group's cookie is not renewed, so that a client follows new weights after its duration. */
    static void setCookies(Forward forward, TargetGroup group, Upstream target, MultiMap request, MultiMap response) {
        String type = group.stickiness();
        if (type.equals("lb_cookie")
                || (type.equals("app_cookie")
                        && (setsAppCookie(group, response) || targetToken(group, request) != null))) {
            long duration = group.attributes().millis("stickiness." + type + ".duration_seconds", 86_400);
            set(
                    type.equals("lb_cookie") ? StickyCookie.TARGET : StickyCookie.APPLICATION,
                    target.token(),
                    duration,
                    response);
        }
        if (forward.stickySeconds() > 0 && !group.token.equals(groupToken(forward, request))) {
            set(StickyCookie.GROUP, group.token, 1000L * forward.stickySeconds(), response);
        }
    }

    private static boolean setsAppCookie(TargetGroup group, MultiMap response) {
        String name = group.attributes().text("stickiness.app_cookie.cookie_name", "");
        List<String> cookies = response.getAll("set-cookie");
        return cookies.stream().anyMatch(cookie -> name.equals("*") || cookie.startsWith(name + "="));
    }

    private static @Nullable String read(StickyCookie cookie, MultiMap request) {
        return cookie.read(request.getAll("cookie"), System.currentTimeMillis());
    }

    private static void set(StickyCookie cookie, String token, long durationMillis, MultiMap response) {
        cookie.issue(token, System.currentTimeMillis() + durationMillis)
                .forEach(value -> response.add("Set-Cookie", value));
    }
}
