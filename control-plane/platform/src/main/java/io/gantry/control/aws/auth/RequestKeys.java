package io.gantry.control.aws.auth;

import io.gantry.common.wire.Caller;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives the global condition keys that describe a request. */
public final class RequestKeys {
    private static final List<String> FALSE = List.of("false");
    private static final List<String> TRUE = List.of("true");

    private RequestKeys() {}

    /** The keys, in lower case, in a new map. */
    public static Map<String, List<String>> of(Caller caller, long nowMillis) {
        Map<String, List<String>> keys = of(caller.identity().region(), nowMillis);
        keys.put("aws:securetransport", caller.secure() || isLoopback(caller.remote()) ? TRUE : FALSE);
        keys.put("aws:viaawsservice", FALSE);
        keys.put("aws:principalisawsservice", FALSE);
        // As in AWS, only temporary credentials have this key. Gantry has no MFA.
        if (caller.identity().role() != null) {
            keys.put("aws:multifactorauthpresent", FALSE);
        }
        if (!caller.remote().isEmpty()) {
            keys.put("aws:sourceip", List.of(caller.remote()));
        }
        String userAgent = caller.header("user-agent");
        if (userAgent != null) {
            keys.put("aws:useragent", List.of(userAgent));
        }
        String referer = caller.header("referer");
        if (referer != null) {
            keys.put("aws:referer", List.of(referer));
        }
        return keys;
    }

    /** Adds the keys of a request that a service makes for a resource of an account and region. */
    public static Permission ofService(Permission request, AccountRegion region, long nowMillis) {
        Map<String, List<String>> keys = of(region.region(), nowMillis);
        keys.put("aws:resourceaccount", List.of(region.account()));
        return request.with(keys);
    }

    private static Map<String, List<String>> of(String region, long nowMillis) {
        long seconds = nowMillis / 1000;
        Map<String, List<String>> keys = HashMap.newHashMap(20);
        keys.put("aws:currenttime", List.of(Instant.ofEpochSecond(seconds).toString()));
        keys.put("aws:epochtime", List.of(Long.toString(seconds)));
        keys.put("aws:requestedregion", List.of(region));
        return keys;
    }

    private static boolean isLoopback(String address) {
        return address.startsWith("127.") || address.equals("::1") || address.equals("0:0:0:0:0:0:0:1");
    }
}
