package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.KEY;
import static io.gantry.control.services.kms.api.Keys.PAGING;
import static io.gantry.control.services.kms.api.Keys.onKey;

import io.gantry.common.check.Check;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.AttachedPolicy;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.Statement;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.kms.core.StoredKey;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.kms.model.GetKeyPolicyRequest;
import software.amazon.awssdk.services.kms.model.GetKeyPolicyResponse;
import software.amazon.awssdk.services.kms.model.ListKeyPoliciesRequest;
import software.amazon.awssdk.services.kms.model.ListKeyPoliciesResponse;
import software.amazon.awssdk.services.kms.model.PutKeyPolicyRequest;

/** Serves and validates key policies. */
public record KeyPolicies(Authorizer authorizer) {
    static final String BYPASS = "BypassPolicyLockoutSafetyCheck";
    private static final String NAME = "default";
    private static final int MAX_POLICY_LENGTH = 32_768;
    private static final ErrorType MALFORMED = new ErrorType("MalformedPolicyDocumentException");

    public void declare(ServiceApi service) {
        var put = service.writeVoid(PutKeyPolicyRequest.class, this::put)
                .condition("kms:" + BYPASS, KeyPolicies::bypassesCheck);
        var get = service.read(GetKeyPolicyRequest.class, KeyPolicies::get);
        for (Operation<?> each : List.of(put, get)) {
            Keys.only(onKey(each), NAME, new ErrorType("NotFoundException"), "PolicyName");
        }
        onKey(service.read(ListKeyPoliciesRequest.class, KeyPolicies::list)).validates(PAGING::of);
    }

    /** A policy that leaves some actions, given as JSON, to the account's IAM policies. */
    static String delegating(AccountRegion region, String actions) {
        return """
    {"Version":"2012-10-17","Id":"key-default-1","Statement":[{"Sid":"Enable IAM User Permissions",\
    "Effect":"Allow","Principal":{"AWS":"arn:aws:iam::%s:root"},"Action":%s,"Resource":"*"}]}""".formatted(region.account(), actions);
    }

    /** The policy of a key that is created without one. */
    public static String defaultPolicy(AccountRegion region) {
        return delegating(region, "\"kms:*\"");
    }

    /** As in KMS, a statement without a resource has no effect. */
    static PolicyDocument parse(String text) {
        PolicyDocument all = Check.present(ResourcePolicies.read("the key policy", text), "policy");
        return new PolicyDocument(
                all.name(),
                all.statements().stream().filter(Statement::hasResources).toList());
    }

    static boolean bypassesCheck(SdkPojo request) {
        return !RequestMembers.isEmpty(RequestMembers.valueOf(request, BYPASS));
    }

    /** Rejects a policy that is malformed, or that its author could not replace. */
    void validate(RequestContext context, SdkPojo request, Resource<StoredKey> key) {
        String text = RequestMembers.text(request, "Policy");
        Keys.LIMIT.unless(text.length() <= MAX_POLICY_LENGTH, "A key policy can have at most 32768 characters.");
        Scope scope = context.scope();
        try {
            if (ResourcePolicies.validate(scope, text).statements().stream()
                    .anyMatch(statement -> !statement.allows() && !statement.hasResources())) {
                throw MALFORMED.apply(
                        "A Deny in a key policy has no effect without a Resource. Add \"Resource\": \"*\".");
            }
            Permission replace = Permission.of("kms:PutKeyPolicy", KEY.arn(scope, key))
                    .withResourceTags(key.tags())
                    .with(Keys.conditions(scope, key))
                    .with("kms:" + BYPASS, "false")
                    .withPolicy(new AttachedPolicy(parse(text), true, true));
            if (!bypassesCheck(request)) {
                authorizer.requireIn(scope, context.caller(), List.of(replace));
            }
        } catch (MalformedPolicyException malformed) {
            throw MALFORMED.apply(String.valueOf(malformed.getMessage()));
        } catch (WireException denied) {
            throw MALFORMED.apply("The new key policy would not let you change it again. " + denied.getMessage());
        }
    }

    private void put(RequestContext context, PutKeyPolicyRequest request) {
        Keys.update(context, request, row -> {
            validate(context, request, row);
            return row.model().withPolicy(request.policy());
        });
    }

    private static SdkPojo get(RequestContext context, SdkPojo request) {
        return GetKeyPolicyResponse.builder()
                .policyName(NAME)
                .policy(KEY.get(context, request).model().policy())
                .build();
    }

    private static SdkPojo list(RequestContext context, SdkPojo request) {
        KEY.get(context, request);
        return ListKeyPoliciesResponse.builder()
                .policyNames(NAME)
                .truncated(false)
                .build();
    }
}
