package io.gantry.control.services.iam.core;

import io.gantry.control.kernel.resource.Resource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The AWS managed policies. They are part of the program and take no state. */
public final class AwsManagedPolicies {
    public static final String ARN_PREFIX = "arn:aws:iam::aws:policy/";

    private static final ManagedPolicy ADMINISTRATOR =
            new ManagedPolicy("AdministratorAccess", "/", "ANPA", null, List.of(), 0, 0)
                    .plusVersion(
                            "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Action\":\"*\",\"Resource\":\"*\"}]}",
                            0,
                            true);

    private AwsManagedPolicies() {}

    public static @Nullable Resource<ManagedPolicy> find(String arn) {
        return arn.equals(ADMINISTRATOR.arn("aws"))
                ? Resource.of(IamState.idOf(arn), ADMINISTRATOR)
                : null;
    }
}
