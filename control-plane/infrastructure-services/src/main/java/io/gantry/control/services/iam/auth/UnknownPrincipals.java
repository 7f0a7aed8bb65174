package io.gantry.control.services.iam.auth;

import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.PublicAccess;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Warns of policies that name a user or role which does not exist, and so will trust the next one with that ARN. */
public final class UnknownPrincipals {
    private static final Pattern ENTITY = Pattern.compile("arn:aws:iam::(\\d{12}):(user|role)/.+");

    private UnknownPrincipals() {}

    public static Stream<Headroom> of(State root) {
        var warnings = new ArrayList<Headroom>();
        root.everywhere()
                .forEach(region -> Schema.installed()
                        .policyStores()
                        .forEach(store -> store.forEach(region, (resource, policy) -> {
                            List<String> unknown = unknownIn(root, policy);
                            if (!unknown.isEmpty()) {
                                warnings.add(warning(resource, unknown).in(region));
                            }
                        })));
        return warnings.stream();
    }

    private static Headroom warning(String resource, List<String> unknown) {
        return Headroom.ofAccess(
                "policy_principals",
                "The policy of",
                resource,
                "remove or create " + String.join(", ", unknown) + ", which it names and which does not exist.");
    }

    private static List<String> unknownIn(State root, String policy) {
        if (!policy.contains(":user/") && !policy.contains(":role/")) {
            return List.of();
        }
        return JsonMapper.shared().readTree(policy.replaceFirst("^\uFEFF", "")).findValues("Principal").stream()
                .flatMap(principals -> PublicAccess.each(principals.path("AWS")))
                .map(name -> name.asString(""))
                .filter(arn -> isUnknown(root, arn))
                .distinct()
                .toList();
    }

    /** Files for AWS name service-linked roles, which no user or role here can become. */
    private static boolean isUnknown(State root, String arn) {
        Matcher entity = ENTITY.matcher(arn);
        if (!entity.matches()
                || arn.contains(IamRole.SERVICE_LINKED_PATH)
                || ForeignAccounts.isForeign(root, "", entity.group(1))) {
            return false;
        }
        String account = entity.group(1);
        State iam = IamState.of(root, account);
        return entity.group(2).equals("user")
                ? IamState.findByArn(iam, IamState.USERS, account, arn) == null
                : IamState.findByArn(iam, IamState.ROLES, account, arn) == null;
    }
}
