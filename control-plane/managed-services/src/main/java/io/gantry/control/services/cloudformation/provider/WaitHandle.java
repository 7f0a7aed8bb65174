package io.gantry.control.services.cloudformation.provider;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.Signal;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a wait condition handle's URL.
 *
 * @param resource the key of its row
 * @param token the secret that authenticates a sender
 */
record WaitHandle(AccountRegion region, String resource, String token) {
    static final String PATH = AwsEndpoints.RESPONSE_PATH + "signals/";

    private static final Pattern URL = Pattern.compile(".*?" + PATH + "([^/]+)/([^/]+)/([^/]+/[^/]+/[^/]+)/([^/]+)");

    static WaitHandle of(ResourceContext.Stack stack, String token) {
        return new WaitHandle(stack.region(), StackRow.keyOf(stack.id()) + '/' + stack.logicalId(), token);
    }

    /** Null if a URL or path has another form. */
    static @Nullable WaitHandle parse(String url) {
        Matcher parts = URL.matcher(url);
        return parts.matches() && AccountRegion.isRegion(parts.group(1)) && AccountRegion.isAccount(parts.group(2))
                ? new WaitHandle(new AccountRegion(parts.group(1), parts.group(2)), parts.group(3), parts.group(4))
                : null;
    }

    String path() {
        return PATH + String.join("/", region.region(), region.account(), resource, token);
    }

    boolean exists(State root) {
        ResourceRow row = root.in(region).get(StackState.RESOURCES, resource);
        PhysicalResource current = row == null ? null : row.instances().current();
        return current != null
                && current.type().equals(StackState.WAIT_HANDLE_TYPE)
                && MessageDigest.isEqual(
                        current.token().getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
    }

    String idOf(Signal signal) {
        return token + '/' + signal.uniqueId();
    }

    List<Signal> signals(State root) {
        return Signal.TYPE
                .list(root.in(region), token + '/')
                .map(Resource::model)
                .toList();
    }
}
