package io.gantry.control.services.lambda.runtime;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.RoleSession;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.LambdaState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import tools.jackson.databind.json.JsonMapper;

/** Gives a function its role and its encrypted variables. */
public final class FunctionAccess {
    private static final ServiceRoles ROLES = new ServiceRoles(LambdaState.PRINCIPAL);

    private FunctionAccess() {}

    /** For the invocations that Lambda makes itself. */
    public static Identity service(AccountRegion region) {
        return ROLES.ofAccount(region);
    }

    /** A session with the function's name; throws unless its role exists and trusts Lambda. */
    public static Identity role(NodeContext node, AccountRegion region, FunctionConfiguration function) {
        State root = node.replica().state();
        var error = AwsErrors.of(
                "InvalidParameterValueException", "The role defined for the function cannot be assumed by Lambda.");
        var role = IamState.findRole(root, region.account(), function.role());
        if (role == null) {
            throw error;
        }
        try {
            var _ = ROLES.of(node, region, function.role(), function.functionArn(), null);
        } catch (AwsServiceException untrusted) {
            throw error;
        }
        return new Identity(
                LambdaState.PRINCIPAL,
                region.region(),
                "",
                new AssumedRole(
                        role.model().arn(region.account()),
                        new RoleSession(function.functionName(), role.model().uniqueId(), null, List.of(), Map.of())));
    }

    public static @Nullable String encrypt(RequestContext context, String function, Map<String, String> variables) {
        return variables.isEmpty()
                ? null
                : new FieldCipher(context)
                        .encrypt(JsonMapper.shared().writeValueAsString(variables), "function:" + function);
    }

    public static Map<String, String> variables(RequestContext context, FunctionRevision revision) {
        var values = new TreeMap<String, String>();
        if (revision.variables() != null) {
            JsonMapper.shared()
                    .readTree(new FieldCipher(context)
                            .decrypt(
                                    revision.variables(),
                                    "function:" + revision.config().functionName()))
                    .forEachEntry((name, value) -> values.put(name, value.asString()));
        }
        return values;
    }
}
