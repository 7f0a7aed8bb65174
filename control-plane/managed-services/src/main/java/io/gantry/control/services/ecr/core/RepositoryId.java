package io.gantry.control.services.ecr.core;

import io.gantry.common.model.Arn;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names a repository of any account and region. */
public record RepositoryId(AccountRegion region, String name) {
    private static final Pattern QUALIFIED = Pattern.compile("([0-9]{12})\\.([a-z0-9-]+)/(.+)");

    /** Parses the path of a URI: {@code ACCOUNT.REGION/NAME}, or {@code NAME} for the home registry. */
    public static RepositoryId ofPath(AccountRegion home, String path) {
        Matcher parts = QUALIFIED.matcher(path);
        return parts.matches() && AccountRegion.isRegion(parts.group(2))
                ? new RepositoryId(new AccountRegion(parts.group(2), parts.group(1)), parts.group(3))
                : new RepositoryId(home, path);
    }

    /** What follows the host in the addresses of a registry. */
    public static String prefix(AccountRegion home, AccountRegion region) {
        return region.equals(home) ? "" : '/' + region.account() + '.' + region.region();
    }

    /** The path of its URI, with the leading slash. */
    public String path(AccountRegion home) {
        return prefix(home, region) + '/' + name;
    }

    public String arn() {
        return new Arn("ecr", region.region(), region.account(), "repository/" + name).toString();
    }

    public @Nullable Resource<RepositoryRow> find(State root) {
        return EcrState.REPOSITORIES.find(root.in(region), name);
    }
}
