package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.CONFLICT;
import static io.gantry.control.services.lambda.api.LambdaResources.FUNCTION;
import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;
import static io.gantry.control.services.lambda.api.LambdaResources.NOT_FOUND;
import static io.gantry.control.services.lambda.api.LambdaResources.QUALIFIED;

import io.gantry.common.check.Check;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.services.lambda.core.FunctionRow;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.AddPermissionRequest;
import software.amazon.awssdk.services.lambda.model.AddPermissionResponse;
import software.amazon.awssdk.services.lambda.model.GetPolicyRequest;
import software.amazon.awssdk.services.lambda.model.GetPolicyResponse;
import software.amazon.awssdk.services.lambda.model.RemovePermissionRequest;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves the policies of functions. */
public final class PermissionApi {
    private static final int MAX_POLICY_LENGTH = 20_480;

    private PermissionApi() {}

    public static void declare(ServiceApi service) {
        service.write(AddPermissionRequest.class, PermissionApi::add)
                .on(QUALIFIED)
                .condition("lambda:Principal", AddPermissionRequest::principal)
                .rejects("FunctionUrlAuthType", "InvokedViaFunctionUrl", "EventSourceToken");
        service.writeVoid(RemovePermissionRequest.class, (context, request) -> put(context, request, null))
                .on(QUALIFIED)
                .conditions(LambdaConditions::removedPrincipal);
        service.read(GetPolicyRequest.class, (context, request) -> {
                    FunctionRow function = FUNCTION.get(context, request).model();
                    String policy = function.policy(
                            LambdaResources.named(context, request).qualifier() + '/');
                    NOT_FOUND.unless(policy != null, "The resource you requested does not exist.");
                    return GetPolicyResponse.builder()
                            .policy(policy)
                            .revisionId(revisionOf(function))
                            .build();
                })
                .on(QUALIFIED);
    }

    private static String revisionOf(FunctionRow function) {
        return function.statements().isEmpty()
                ? function.latest().config().revisionId()
                : UUID.nameUUIDFromBytes(function.statements().toString().getBytes(StandardCharsets.UTF_8))
                        .toString();
    }

    private static SdkPojo add(RequestContext context, AddPermissionRequest request) {
        String principal = request.principal().replaceFirst("^\\d{12}$", "arn:aws:iam::$0:root");
        ObjectNode statement = JsonMapper.shared()
                .createObjectNode()
                .put("Sid", request.statementId())
                .put("Effect", "Allow")
                .put("Principal", "*")
                .put("Action", request.action())
                .put("Resource", LambdaResources.arn(context, LambdaResources.named(context, request)));
        if (!principal.equals("*")) {
            statement.putObject("Principal").put(principal.endsWith(".amazonaws.com") ? "Service" : "AWS", principal);
        }
        condition(statement, "StringEquals", "AWS:SourceAccount", request.sourceAccount());
        condition(statement, "StringEquals", "aws:PrincipalOrgID", request.principalOrgID());
        condition(statement, "ArnLike", "AWS:SourceArn", request.sourceArn());
        put(context, request, statement.toString());
        return AddPermissionResponse.builder().statement(statement.toString()).build();
    }

    private static void condition(ObjectNode statement, String operator, String key, @Nullable String value) {
        if (value != null) {
            statement
                    .withObjectProperty("Condition")
                    .withObjectProperty(operator)
                    .put(key, value);
        }
    }

    private static void put(RequestContext context, SdkPojo request, @Nullable String statement) {
        String id = RequestMembers.text(request, "StatementId");
        LambdaResources.update(context, request, function -> {
            String key = LambdaResources.named(context, request).qualifier() + '/' + id;
            LambdaResources.requireRevision(request, revisionOf(function));
            if (statement == null) {
                NOT_FOUND.unless(
                        function.statements().containsKey(key),
                        "Statement " + id + " is not found in resource policy.");
                return function.withStatement(key, null);
            }
            CONFLICT.unless(
                    !function.statements().containsKey(key), "The statement id (" + id + ") provided already exists.");
            FunctionRow next = function.withStatement(key, statement);
            String policy = Check.present(next.policy(""), key);
            new ErrorType("PolicyLengthExceededException")
                    .unless(
                            policy.length() <= MAX_POLICY_LENGTH,
                            "The final policy size is bigger than the limit (20480).");
            try {
                var _ = ResourcePolicies.validate(context.scope(), "{\"Statement\":" + statement + '}');
            } catch (MalformedPolicyException malformed) {
                throw INVALID.apply(String.valueOf(malformed.getMessage()));
            }
            return next;
        });
    }
}
