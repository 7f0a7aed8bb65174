package io.gantry.control.services.iam.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.iam.core.IamInstanceProfile;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AddRoleToInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.AddRoleToInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.CreateInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.DeleteInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.DeleteInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.GetInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.InstanceProfile;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesForRoleRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesForRoleResponse;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfilesResponse;
import software.amazon.awssdk.services.iam.model.RemoveRoleFromInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.RemoveRoleFromInstanceProfileResponse;

/** Serves instance profiles. */
final class InstanceProfiles {
    private static final ResourceType<IamInstanceProfile> TYPE = IamState.INSTANCE_PROFILES;

    private InstanceProfiles() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreateInstanceProfileRequest.class, InstanceProfiles::create)
                .reads(
                        GetInstanceProfileRequest.class,
                        (iam, request) ->
                                GetInstanceProfileResponse.builder()
                                        .instanceProfile(
                                                describe(
                                                        iam,
                                                        iam.get(
                                                                TYPE,
                                                                request.instanceProfileName())))
                                        .build())
                .reads(
                        ListInstanceProfilesRequest.class,
                        (iam, request) -> {
                            var page =
                                    iam.page(
                                            iam.under(TYPE, request.pathPrefix()),
                                            Resource::id,
                                            row -> summary(iam, row));
                            return iam.paged(
                                    ListInstanceProfilesResponse.builder()
                                            .instanceProfiles(page.rows()),
                                    page);
                        })
                .reads(ListInstanceProfilesForRoleRequest.class, InstanceProfiles::listForRole)
                .writes(AddRoleToInstanceProfileRequest.class, InstanceProfiles::addRole)
                .writes(RemoveRoleFromInstanceProfileRequest.class, InstanceProfiles::removeRole)
                .writes(DeleteInstanceProfileRequest.class, InstanceProfiles::delete);
    }

    private static CreateInstanceProfileResponse create(
            IamCall iam, CreateInstanceProfileRequest request) {
        var profile =
                new IamInstanceProfile(
                        request.instanceProfileName(), iam.path(), iam.newId("AIPA"), null);
        return CreateInstanceProfileResponse.builder()
                .instanceProfile(describe(iam, iam.create(TYPE, profile)))
                .build();
    }

    private static SdkPojo listForRole(IamCall iam, ListInstanceProfilesForRoleRequest request) {
        String role = iam.get(IamState.ROLES, request.roleName()).id();
        var page =
                iam.page(
                        iam.under(TYPE, null).filter(row -> role.equals(row.model().role())),
                        Resource::id,
                        row -> summary(iam, row));
        return iam.paged(
                ListInstanceProfilesForRoleResponse.builder().instanceProfiles(page.rows()), page);
    }

    private static AddRoleToInstanceProfileResponse addRole(
            IamCall iam, AddRoleToInstanceProfileRequest request) {
        iam.update(
                TYPE,
                request.instanceProfileName(),
                profile -> {
                    Resource<IamRole> role = iam.get(IamState.ROLES, request.roleName());
                    IamErrors.requireModifiable(role.model());
                    IamErrors.requireQuota(
                            "InstanceSessionsPerInstanceProfile",
                            profile.role() == null ? 1 : 2,
                            1);
                    return profile.withRole(role.id());
                });
        return AddRoleToInstanceProfileResponse.builder().build();
    }

    private static RemoveRoleFromInstanceProfileResponse removeRole(
            IamCall iam, RemoveRoleFromInstanceProfileRequest request) {
        iam.update(
                TYPE,
                request.instanceProfileName(),
                profile -> {
                    if (!IamState.idOf(request.roleName()).equals(profile.role())) {
                        throw IamErrors.noSuchEntity(
                                "The role %s is not in the instance profile %s."
                                        .formatted(request.roleName(), profile.name()));
                    }
                    return profile.withRole(null);
                });
        return RemoveRoleFromInstanceProfileResponse.builder().build();
    }

    private static DeleteInstanceProfileResponse delete(
            IamCall iam, DeleteInstanceProfileRequest request) {
        iam.delete(
                TYPE,
                () -> {
                    Resource<IamInstanceProfile> row = iam.get(TYPE, request.instanceProfileName());
                    if (row.model().role() != null) {
                        throw IamErrors.deleteConflict(
                                "Cannot delete entity, must remove roles from instance profile first.");
                    }
                    return row;
                });
        return DeleteInstanceProfileResponse.builder().build();
    }

    private static InstanceProfile summary(IamCall iam, Resource<IamInstanceProfile> row) {
        IamInstanceProfile profile = row.model();
        Resource<IamRole> role =
                profile.role() == null ? null : IamState.ROLES.find(iam.state(), profile.role());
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
        return summary(iam, row).toBuilder().tags(IamTags.describe(row)).build();
    }
}
