package io.gantry.common.model;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An image of a private registry of Amazon's.
 *
 * @param registryId number of the account that owns the registry
 */
public record EcrImage(String registryId, String region) {
    /** Where a worker asks a node whether an image is in a repository of the installation. */
    public static final String RESOLVE_PATH = "/v2/_resolve";

    private static final Pattern FORM = Pattern.compile("([0-9]{12})\\.dkr[.-]ecr(?:-fips)?\\.([a-z0-9-]+)\\."
            + "(?:amazonaws\\.com(?:\\.cn)?|on\\.aws|on\\.amazonwebservices\\.com\\.cn)/.+");

    /** What the name of an image says, or null if it is not in such a registry. */
    public static @Nullable EcrImage parse(String image) {
        Matcher form = FORM.matcher(image);
        return form.matches() ? new EcrImage(form.group(1), form.group(2)) : null;
    }

    /** Whether a node issued a registry password, which begins with its claims in Base64. */
    public static boolean isGantryPassword(String password) {
        return password.startsWith(
                Base64.getUrlEncoder().encodeToString("{\"caller\"".getBytes(StandardCharsets.UTF_8)));
    }
}
