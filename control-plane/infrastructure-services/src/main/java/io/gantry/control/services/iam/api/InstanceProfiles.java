package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.PROFILE;
import static io.gantry.control.services.iam.api.IamResources.ROLE;
import static io.gantry.control.services.iam.api.IamResources.named;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.iam.core.IamInstanceProfile;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AddRoleToInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.DeleteInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.InstanceProfile;
import software.amazon.awssdk.services.iam.model.ListInstanceProfileTagsRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesForRoleRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesRequest;
import software.amazon.awssdk.services.iam.model.RemoveRoleFromInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.TagInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.UntagInstanceProfileRequest;

/** Serves instance profiles. */
final class InstanceProfiles {
    private static final ResourceType<IamInstanceProfile> TYPE = IamState.INSTANCE_PROFILES;

    private InstanceProfiles() {}

    static void declare(IamOperations api) {
        api.write(CreateInstanceProfileRequest.class, InstanceProfiles::create)
                .creates(PROFILE, named("InstanceProfileName"));
        api.read(GetInstanceProfileRequest.class, InstanceProfiles::get).on(PROFILE);
        api.read(ListInstanceProfilesRequest.class, InstanceProfiles::list);
        api.read(ListInstanceProfilesForRoleRequest.class, InstanceProfiles::listForRole)
                .on(ROLE);
        api.writeVoid(AddRoleToInstanceProfileRequest.class, InstanceProfiles::addRole)
                .on(PROFILE)
                .alsoNeeds(InstanceProfiles::passRole);
        api.writeVoid(RemoveRoleFromInstanceProfileRequest.class, InstanceProfiles::removeRole)
                .on(PROFILE);
        api.writeVoid(DeleteInstanceProfileRequest.class, InstanceProfiles::delete)
                .on(PROFILE);
        api.tags(
                TagInstanceProfileRequest.class,
                UntagInstanceProfileRequest.class,
                ListInstanceProfileTagsRequest.class,
                PROFILE);
    }

    private static List<Permission> passRole(Scope scope, SdkPojo request) {
        return RequestMembers.texts(request, "RoleName").stream()
                .map(name -> ROLE.permission(scope.withAction("iam:PassRole"), name))
                .map(pass -> pass.with("iam:PassedToService", "ec2.amazonaws.com"))
                .toList();
    }

    private static SdkPojo get(IamCall iam, GetInstanceProfileRequest request) {
        return GetInstanceProfileResponse.builder()
                .instanceProfile(describe(iam, iam.get(PROFILE)))
                .build();
    }

    private static SdkPojo list(IamCall iam, ListInstanceProfilesRequest request) {
        return iam.list(iam.under(TYPE, request.pathPrefix()), InstanceProfiles::summary);
    }

    private static SdkPojo create(IamCall iam, CreateInstanceProfileRequest request) {
        var profile = new IamInstanceProfile(request.instanceProfileName(), iam.path(), iam.newId("AIPA"), null);
        return CreateInstanceProfileResponse.builder()
                .instanceProfile(describe(iam, iam.create(TYPE, profile)))
                .build();
    }

    private static SdkPojo listForRole(IamCall iam, ListInstanceProfilesForRoleRequest request) {
        String role = iam.get(ROLE).id();
        return iam.list(
                iam.under(TYPE, null).filter(row -> role.equals(row.model().role())),
                Resource::id,
                row -> summary(iam, row));
    }

    private static void addRole(IamCall iam, AddRoleToInstanceProfileRequest request) {
        iam.update(PROFILE, profile -> {
            Resource<IamRole> role = iam.get(ROLE);
            IamErrors.requireModifiable(role.model());
            IamErrors.requireQuota("InstanceSessionsPerInstanceProfile", profile.role() == null ? 1 : 2, 1);
            return profile.withRole(role.id());
        });
    }

    private static void removeRole(IamCall iam, RemoveRoleFromInstanceProfileRequest request) {
        iam.update(PROFILE, profile -> {
            if (!IamState.idOf(request.roleName()).equals(profile.role())) {
                throw IamErrors.noSuchEntity(
                        "The role %s is not in the instance profile %s.".formatted(request.roleName(), profile.name()));
            }
            return profile.withRole(null);
        });
    }

    private static void delete(IamCall iam, DeleteInstanceProfileRequest request) {
        iam.delete(TYPE, () -> {
            Resource<IamInstanceProfile> row = iam.get(PROFILE);
            if (row.model().role() != null) {
                throw IamErrors.deleteConflict("Cannot delete entity, must remove roles from instance profile first.");
            }
            return row;
        });
    }

    private static InstanceProfile summary(IamCall iam, Resource<IamInstanceProfile> row) {
        IamInstanceProfile profile = row.model();
        Resource<IamRole> role = profile.role() == null ? null : IamState.ROLES.find(iam.state(), profile.role());
        return InstanceProfile.builder()
                .instanceProfileName(profile.name())
                .path(profile.path())
                .instanceProfileId(profile.uniqueId())
                .arn(profile.arn(iam.account()))
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .roles(role == null ? List.of() : List.of(Roles.summary(iam, role)))
                .build();
    }

    private static InstanceProfile describe(IamCall iam, Resource<IamInstanceProfile> row) {
        return summary(iam, row).toBuilder().tags(IamResources.tagsOf(row)).build();
    }
}
