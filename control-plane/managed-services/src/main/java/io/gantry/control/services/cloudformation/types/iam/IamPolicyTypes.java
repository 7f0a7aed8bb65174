package io.gantry.control.services.cloudformation.types.iam;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.iam.model.CreatePolicyRequest;
import software.amazon.awssdk.services.iam.model.CreatePolicyResponse;
import software.amazon.awssdk.services.iam.model.CreatePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.DeletePolicyRequest;
import software.amazon.awssdk.services.iam.model.DeletePolicyVersionRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyResponse;
import software.amazon.awssdk.services.iam.model.ListPolicyVersionsRequest;
import software.amazon.awssdk.services.iam.model.ListPolicyVersionsResponse;
import software.amazon.awssdk.services.iam.model.Policy;
import software.amazon.awssdk.services.iam.model.PolicyVersion;

/** The resource types of IAM for inline and managed policies. */
final class IamPolicyTypes {
    private static final int MAX_NAME_LENGTH = 128;
    private static final int MAX_VERSIONS = 5;
    private static final String REJECTED = "Rejected";

    private IamPolicyTypes() {}

    static List<ResourceHandler> all() {
        return Stream.concat(
                        Stream.of(policy(), managedPolicy()),
                        IamIdentity.ALL.stream().map(IamPolicyTypes::inlinePolicy))
                .toList();
    }

    /** One inline policy of several identities. */
    private static ResourceHandler policy() {
        return ResourceHandler.of("AWS::IAM::Policy")
                .properties("PolicyName", "PolicyDocument", "Roles", "Users", "Groups")
                .create(context -> {
                    rejectTakenNames(context);
                    String id = context.generatedName(MAX_NAME_LENGTH);
                    context.setAttribute("Id", id);
                    return id;
                })
                .configure(IamPolicyTypes::configurePolicy)
                .delete(context -> IamIdentity.ALL.forEach(kind -> context.properties()
                        .texts(kind.listProperty())
                        .forEach(name -> kind.deletePolicy(context, name, context.properties()))))
                .build();
    }

    /** An update may be repeated, so there an equal document counts as its own. */
    private static void rejectTakenNames(ResourceContext context) {
        Properties policy = context.properties();
        for (IamIdentity kind : IamIdentity.ALL) {
            for (String name : policy.texts(kind.listProperty())) {
                boolean added = context.changed("PolicyName")
                        || !context.previous().texts(kind.listProperty()).contains(name);
                String existing = added ? kind.existingPolicy(context, name, policy) : null;
                Upserts.requireNew(
                        "The inline policy %s of %s".formatted(policy.text("PolicyName"), name),
                        existing != null
                                && !(context.isUpdate() && existing.equals(policy.document("PolicyDocument"))));
            }
        }
    }

    private static void configurePolicy(ResourceContext context) {
        Properties policy = context.properties();
        if (IamIdentity.ALL.stream()
                .allMatch(kind -> policy.texts(kind.listProperty()).isEmpty())) {
            throw new ResourceException("At least one of Groups, Roles and Users must be non-empty.");
        }
        // The rollback of a rejected update must not delete the policy that was in its way.
        boolean rejectedBefore = context.attributes().has(REJECTED);
        if (context.isUpdate()) {
            context.setAttribute(REJECTED, true);
            rejectTakenNames(context);
            context.attributes().remove(REJECTED);
        }
        for (IamIdentity kind : IamIdentity.ALL) {
            List<String> names = policy.texts(kind.listProperty());
            names.forEach(name -> kind.putPolicy(context, name, policy));
            context.previous().texts(kind.listProperty()).stream()
                    .filter(name -> !rejectedBefore
                            || Objects.equals(
                                    kind.existingPolicy(context, name, context.previous()),
                                    context.previous().document("PolicyDocument")))
                    .filter(name -> context.changed("PolicyName") || !names.contains(name))
                    .forEach(name -> kind.deletePolicy(context, name, context.previous()));
        }
    }

    private static ResourceHandler inlinePolicy(IamIdentity kind) {
        String owner = kind.nameProperty();
        return ResourceHandler.of("AWS::IAM::%sPolicy".formatted(kind.kind()))
                .model(kind.put())
                .create(context -> Upserts.requireNew(
                        context.properties().required("PolicyName")
                                + '|'
                                + context.properties().required(owner),
                        context.callIgnoring(context.request(kind.get().get()), IamIdentity.GONE)))
                .configure(context -> context.call(context.request(kind.put().get())))
                .delete(context -> context.call(context.request(kind.delete().get())), IamIdentity.GONE)
                .build();
    }

    private static ResourceHandler managedPolicy() {
        return ResourceHandler.of("AWS::IAM::ManagedPolicy")
                .properties("PolicyDocument", "Description", "Path", "Roles", "Users", "Groups")
                .name("ManagedPolicyName", MAX_NAME_LENGTH)
                .create(context -> {
                    var request = context.request(CreatePolicyRequest.builder())
                            .policyName(context.properties().required("ManagedPolicyName"));
                    return context.call(request, CreatePolicyResponse.class)
                            .policy()
                            .arn();
                })
                .configure(IamPolicyTypes::configureManagedPolicy)
                .delete(IamPolicyTypes::deleteManagedPolicy, IamIdentity.GONE)
                .build();
    }

    private static void configureManagedPolicy(ResourceContext context) {
        String arn = context.id();
        if (context.isUpdate() && context.changed("PolicyDocument")) {
            List<PolicyVersion> old = oldVersions(context);
            if (old.size() + 1 >= MAX_VERSIONS) {
                deleteVersion(context, old.getFirst());
            }
            context.call(context.request(CreatePolicyVersionRequest.builder())
                    .policyArn(arn)
                    .setAsDefault(true));
        }
        for (IamIdentity kind : IamIdentity.ALL) {
            context.updateList(
                    kind.listProperty(),
                    name -> kind.attachPolicy(context, name, arn),
                    name -> kind.detachPolicy(context, name, arn));
        }
        Policy policy = context.call(GetPolicyRequest.builder().policyArn(arn), GetPolicyResponse.class)
                .policy();
        context.setAttribute("PolicyArn", arn);
        context.setAttribute("PolicyId", policy.policyId());
        context.setAttribute("DefaultVersionId", policy.defaultVersionId());
        context.setAttribute("AttachmentCount", policy.attachmentCount());
        context.setAttribute("PermissionsBoundaryUsageCount", policy.permissionsBoundaryUsageCount());
        context.setAttribute("IsAttachable", policy.isAttachable());
        context.setAttribute("CreateDate", policy.createDate().toString());
        context.setAttribute("UpdateDate", policy.updateDate().toString());
    }

    private static void deleteManagedPolicy(ResourceContext context) {
        for (IamIdentity kind : IamIdentity.ALL) {
            context.properties()
                    .texts(kind.listProperty())
                    .forEach(name -> kind.detachPolicy(context, name, context.id()));
        }
        oldVersions(context).forEach(version -> deleteVersion(context, version));
        context.call(DeletePolicyRequest.builder().policyArn(context.id()));
    }

    /** All versions but the default one, oldest first. */
    private static List<PolicyVersion> oldVersions(ResourceContext context) {
        return context
                .call(ListPolicyVersionsRequest.builder().policyArn(context.id()), ListPolicyVersionsResponse.class)
                .versions()
                .stream()
                .filter(version -> !version.isDefaultVersion())
                .sorted(Comparator.comparingLong(
                        version -> Long.parseLong(version.versionId().substring(1))))
                .toList();
    }

    private static void deleteVersion(ResourceContext context, PolicyVersion version) {
        context.call(
                DeletePolicyVersionRequest.builder().policyArn(context.id()).versionId(version.versionId()));
    }
}
