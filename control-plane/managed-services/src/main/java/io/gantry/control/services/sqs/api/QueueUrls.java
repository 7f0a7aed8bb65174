package io.gantry.control.services.sqs.api;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.wire.Caller;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.regex.Pattern;

/** Chooses the host of a queue's URL for a caller, because some SDKs send their requests to that host. */
final class QueueUrls {
    private static final Pattern AUTHORITY = Pattern.compile("([\\w.-]+|\\[[0-9A-Fa-f:.]+])(:\\d{1,5})?");

    private QueueUrls() {}

    /** A caller outside tasks gets the address that it called. Calls in process have no host. */
    static String of(Caller caller, AccountRegion region, String name) {
        String host = caller.header("host");
        if (host == null || !AUTHORITY.matcher(host).matches() || needsTaskUrl(caller)) {
            return SqsState.url(region, name);
        }
        return (caller.usesHttps() ? "https://" : "http://") + host + '/' + region.account() + '/' + name;
    }

    /** Terraform never calls the host. It stores the URL, passes it to tasks, and plans changes if it differs. */
    private static boolean needsTaskUrl(Caller caller) {
        return caller.header(AwsEndpoints.RELAY_HEADER) != null
                || String.valueOf(caller.header("user-agent")).contains("terraform-provider-aws");
    }
}
