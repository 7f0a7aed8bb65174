package io.gantry.control.aws;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the ARNs of functions. */
public final class FunctionArns {
    static final String INVOKE = "lambda:InvokeFunction";
    private static final Pattern ARN = Pattern.compile("arn:[^:]*:[^:]*:[^:]*:[^:]*:function:([^:]+)(:[^:]*)?");

    private FunctionArns() {}

    /** The name in a function's ARN, without its version or alias; null for any other text. */
    public static @Nullable String name(String arn) {
        Matcher parts = ARN.matcher(arn);
        return parts.matches() ? parts.group(1) : null;
    }

    /** What calling a hook needs, which is a function's name or ARN, or a URL. A URL needs nothing. */
    public static List<Permission> ofHook(AccountRegion region, @Nullable String hook) {
        if (hook == null || hook.matches("(?i)https?://.+")) {
            return List.of();
        }
        return List.of(hook.startsWith("arn:") ? Permission.of(INVOKE, hook) : invocation(region, hook));
    }

    /** The permission on the function of that name in an account and region. */
    static Permission invocation(AccountRegion region, String nameOrArn) {
        Matcher parts = ARN.matcher(nameOrArn);
        String name = parts.matches() ? nameOrArn.substring(parts.start(1)) : nameOrArn;
        return Permission.of(
                INVOKE, new Arn("lambda", region.region(), region.account(), "function:" + name).toString());
    }
}
