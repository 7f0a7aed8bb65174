package io.gantry.control.services.ecr.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.RepositoryId;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecr.model.BatchCheckLayerAvailabilityRequest;
import software.amazon.awssdk.services.ecr.model.BatchDeleteImageRequest;
import software.amazon.awssdk.services.ecr.model.BatchGetImageRequest;
import software.amazon.awssdk.services.ecr.model.CreateRepositoryRequest;
import software.amazon.awssdk.services.ecr.model.DeleteLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryRequest;
import software.amazon.awssdk.services.ecr.model.DescribeImagesRequest;
import software.amazon.awssdk.services.ecr.model.DescribeRepositoriesRequest;
import software.amazon.awssdk.services.ecr.model.GetAuthorizationTokenRequest;
import software.amazon.awssdk.services.ecr.model.GetLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.GetRegistryScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.GetRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.ListImagesRequest;
import software.amazon.awssdk.services.ecr.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecr.model.PutImageRequest;
import software.amazon.awssdk.services.ecr.model.PutImageScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.PutImageTagMutabilityRequest;
import software.amazon.awssdk.services.ecr.model.PutLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.PutRegistryScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.SetRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.TagResourceRequest;
import software.amazon.awssdk.services.ecr.model.UntagResourceRequest;

/** Declares the actions and resources of ECR. Handlers also evaluate the repository's policy. */
public final class EcrPermissions {
    private EcrPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                GetAuthorizationTokenRequest.class,
                                GetRegistryScanningConfigurationRequest.class,
                                PutRegistryScanningConfigurationRequest.class)
                        .all(
                                CreateRepositoryRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request,
                                                onOwn(
                                                        scope,
                                                        RequestMembers.text(
                                                                request, "repositoryName")),
                                                "ecr:TagResource"))
                        .all(
                                DescribeRepositoriesRequest.class,
                                (scope, request) ->
                                        request.repositoryNames().isEmpty()
                                                ? List.of(onOwn(scope, "*"))
                                                : request.repositoryNames().stream()
                                                        .map(name -> on(scope, request, name))
                                                        .toList());
        List.<Class<? extends SdkPojo>>of(
                        DeleteRepositoryRequest.class,
                        PutImageTagMutabilityRequest.class,
                        PutImageScanningConfigurationRequest.class,
                        PutLifecyclePolicyRequest.class,
                        GetLifecyclePolicyRequest.class,
                        DeleteLifecyclePolicyRequest.class,
                        SetRepositoryPolicyRequest.class,
                        GetRepositoryPolicyRequest.class,
                        DeleteRepositoryPolicyRequest.class,
                        PutImageRequest.class,
                        BatchGetImageRequest.class,
                        BatchDeleteImageRequest.class,
                        ListImagesRequest.class,
                        DescribeImagesRequest.class,
                        BatchCheckLayerAvailabilityRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                on(
                                                        scope,
                                                        request,
                                                        RequestMembers.text(
                                                                request, "repositoryName"))));
        List.<Class<? extends SdkPojo>>of(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                RequestMembers.withTagsOf(
                                                        request,
                                                        onOwn(
                                                                scope,
                                                                RepositoryTags.nameIn(
                                                                        RequestMembers.text(
                                                                                request,
                                                                                "resourceArn"))))));
        return all;
    }

    /**
     * For another account's registry the handler decides again, for the repository that it finds.
     */
    private static Permission on(Scope scope, SdkPojo request, String name) {
        String account = RequestMembers.text(request, "registryId");
        return AccountRegion.isAccount(account) && !account.equals(scope.region().account())
                ? scope.on(
                        new RepositoryId(new AccountRegion(scope.region().region(), account), name)
                                .arn())
                : onOwn(scope, name);
    }

    private static Permission onOwn(Scope scope, String name) {
        var row = EcrState.REPOSITORIES.find(scope.state(), name);
        return scope.on(new RepositoryId(scope.region(), name).arn())
                .withResourceTags(row == null ? Map.of() : row.tags());
    }
}
