package io.gantry.control.services.ssm.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.ssm.core.StoredParameter;
import org.jspecify.annotations.Nullable;

/**
 * Names a parameter in a read.
 *
 * @param arn null for a plain name
 * @param selector a version number or a label; null for the latest version
 */
record ParameterReference(@Nullable Arn arn, String id, @Nullable String selector) {
    private static final String RESOURCE = "parameter/";

    /** Parses {@code name[:selector]}, where the name may be an ARN. */
    static ParameterReference parse(String text) {
        String name = text.strip();
        Arn arn = Arn.parse(name);
        if (arn != null) {
            if (!arn.service().equals("ssm") || !arn.resource().startsWith(RESOURCE)) {
                throw ParameterValidator.invalid(name + " is not the ARN of a parameter.");
            }
            name = arn.resource().substring(RESOURCE.length());
        }
        int colon = name.indexOf(':');
        return new ParameterReference(
                arn,
                StoredParameter.idOf(colon < 0 ? name : name.substring(0, colon)),
                colon < 0 ? null : name.substring(colon + 1));
    }

    /** Whether it resolves in the caller's account and region. */
    boolean isVisibleTo(RequestContext context) {
        return arn == null
                || (arn.region().equals(context.region().region())
                        && (arn.account().equals(context.region().account())
                                || ForeignAccounts.isForeign(context, arn.account())));
    }
}
