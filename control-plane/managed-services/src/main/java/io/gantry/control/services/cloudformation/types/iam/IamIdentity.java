package io.gantry.control.services.cloudformation.types.iam;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AttachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.AttachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.DetachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.PutGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.PutRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.PutUserPolicyRequest;

/**
 * A kind of IAM identity, with the requests for its policies.
 *
 * @param kind {@code Role}, {@code User} or {@code Group}
 */
record IamIdentity(
        String kind,
        Supplier<SdkPojo> get,
        Supplier<SdkPojo> put,
        Supplier<SdkPojo> delete,
        Supplier<SdkPojo> attach,
        Supplier<SdkPojo> detach) {
    static final String GONE = "NoSuchEntity";

    static final IamIdentity ROLE = new IamIdentity(
            "Role",
            GetRolePolicyRequest::builder,
            PutRolePolicyRequest::builder,
            DeleteRolePolicyRequest::builder,
            AttachRolePolicyRequest::builder,
            DetachRolePolicyRequest::builder);
    static final IamIdentity USER = new IamIdentity(
            "User",
            GetUserPolicyRequest::builder,
            PutUserPolicyRequest::builder,
            DeleteUserPolicyRequest::builder,
            AttachUserPolicyRequest::builder,
            DetachUserPolicyRequest::builder);
    static final IamIdentity GROUP = new IamIdentity(
            "Group",
            GetGroupPolicyRequest::builder,
            PutGroupPolicyRequest::builder,
            DeleteGroupPolicyRequest::builder,
            AttachGroupPolicyRequest::builder,
            DetachGroupPolicyRequest::builder);
    static final List<IamIdentity> ALL = List.of(ROLE, USER, GROUP);

    /** The member that names one identity. */
    String nameProperty() {
        return kind + "Name";
    }

    /** The property of a policy that lists identities. */
    String listProperty() {
        return kind + "s";
    }

    /** Puts an inline policy, given with its PolicyName and PolicyDocument. */
    void putPolicy(ResourceContext context, String name, Properties policy) {
        context.call(policy.with(nameProperty(), name).into(put.get()));
    }

    /**
     * The document of the identity's inline policy of that name; null if there is none, or the stack may not read it.
     */
    @Nullable String existingPolicy(ResourceContext context, String name, Properties policy) {
        try {
            return URLDecoder.decode(
                    RequestMembers.text(
                            context.call(policy.with(nameProperty(), name).into(get.get()), SdkPojo.class),
                            "PolicyDocument"),
                    StandardCharsets.UTF_8);
        } catch (AwsServiceException error) {
            if (error.statusCode() == 403 || error.awsErrorDetails().errorCode().equals(GONE)) {
                return null;
            }
            throw error;
        }
    }

    void deletePolicy(ResourceContext context, String name, Properties policy) {
        context.callIgnoring(policy.with(nameProperty(), name).into(delete.get()), GONE);
    }

    void attachPolicy(ResourceContext context, String name, String arn) {
        context.call(attachment(name, arn).into(attach.get()));
    }

    void detachPolicy(ResourceContext context, String name, String arn) {
        context.callIgnoring(attachment(name, arn).into(detach.get()), GONE);
    }

    private Properties attachment(String name, String arn) {
        return Properties.EMPTY.with(nameProperty(), name).with("PolicyArn", arn);
    }

    /** Applies the Policies and ManagedPolicyArns of the identity that is the resource. */
    void configurePolicies(ResourceContext context) {
        List<Properties> before = context.previous().objects("Policies");
        List<Properties> after = context.properties().objects("Policies");
        List<String> kept =
                after.stream().map(policy -> policy.required("PolicyName")).toList();
        before.stream()
                .filter(policy -> !kept.contains(policy.text("PolicyName", "")))
                .forEach(policy -> deletePolicy(context, context.id(), policy));
        after.stream()
                .filter(policy -> !before.contains(policy))
                .forEach(policy -> putPolicy(context, context.id(), policy));
        context.updateList(
                "ManagedPolicyArns",
                arn -> attachPolicy(context, context.id(), arn),
                arn -> detachPolicy(context, context.id(), arn));
    }

    void removePolicies(ResourceContext context) {
        context.properties().objects("Policies").stream()
                .filter(policy -> policy.has("PolicyName"))
                .forEach(policy -> deletePolicy(context, context.id(), policy));
        context.properties().texts("ManagedPolicyArns").forEach(arn -> detachPolicy(context, context.id(), arn));
    }
}
