package io.gantry.control.services.iam.core;

import org.jspecify.annotations.Nullable;

/**
 * A role.
 *
 * @param trustPolicy the document that says who may assume it
 */
public record IamRole(
        String name,
        String path,
        String uniqueId,
        HeldPolicies policies,
        String trustPolicy,
        @Nullable String description,
        int maxSessionSeconds)
        implements PolicyHolder<IamRole> {
    public static final int DEFAULT_SESSION_SECONDS = 3600;
    public static final String SERVICE_LINKED_PATH = "/aws-service-role/";

    @Override
    public String type() {
        return "role";
    }

    @Override
    public IamRole withPolicies(HeldPolicies changed) {
        return new IamRole(name, path, uniqueId, changed, trustPolicy, description, maxSessionSeconds);
    }

    public IamRole withTrustPolicy(String changed) {
        return new IamRole(name, path, uniqueId, policies, changed, description, maxSessionSeconds);
    }

    /** Changes the settings that are not null. */
    public IamRole withSettings(@Nullable String newDescription, @Nullable Integer newSeconds) {
        return new IamRole(
                name,
                path,
                uniqueId,
                policies,
                trustPolicy,
                newDescription == null ? description : newDescription,
                newSeconds == null ? maxSessionSeconds : newSeconds);
    }

    public boolean serviceLinked() {
        return path.startsWith(SERVICE_LINKED_PATH);
    }
}
