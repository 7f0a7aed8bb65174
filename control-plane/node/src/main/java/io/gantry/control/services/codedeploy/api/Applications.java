package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.core.DeployState.APPLICATIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.codedeploy.core.DeployCommands;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.ApplicationInfo;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationsResponse;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.CreateApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateApplicationResponse;
import software.amazon.awssdk.services.codedeploy.model.DeleteApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteApplicationResponse;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationsResponse;
import software.amazon.awssdk.services.codedeploy.model.UpdateApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.UpdateApplicationResponse;

/** Serves applications. */
final class Applications {
    private Applications() {}

    static void serve(Operations operations) {
        operations
                .writes(CreateApplicationRequest.class, Applications::create)
                .writes(UpdateApplicationRequest.class, Applications::rename)
                .writes(DeleteApplicationRequest.class, Applications::delete)
                .reads(
                        ListApplicationsRequest.class,
                        (context, request) -> {
                            var page =
                                    DeployRequests.names(
                                            request.nextToken(),
                                            "applications",
                                            APPLICATIONS
                                                    .list(context.state(), "")
                                                    .map(row -> row.model().applicationName()));
                            return ListApplicationsResponse.builder()
                                    .applications(page.rows())
                                    .nextToken(page.nextToken())
                                    .build();
                        })
                .reads(
                        BatchGetApplicationsRequest.class,
                        (context, request) ->
                                BatchGetApplicationsResponse.builder()
                                        .applicationsInfo(
                                                DeployRequests.batch(request.applicationNames())
                                                        .<Resource<ApplicationInfo>>flatMap(
                                                                name ->
                                                                        Stream.ofNullable(
                                                                                APPLICATIONS
                                                                                        .findByName(
                                                                                                context
                                                                                                        .state(),
                                                                                                name)))
                                                        .map(Resource::model)
                                                        .toList())
                                        .build());
    }

    static Resource<ApplicationInfo> get(RequestContext context, @Nullable String name) {
        DeployRequests.require(
                name != null, "ApplicationNameRequired", "An application name is required.");
        Resource<ApplicationInfo> found =
                APPLICATIONS.findByName(context.state(), String.valueOf(name));
        if (found == null) {
            throw AwsErrors.of(APPLICATIONS.notFound(String.valueOf(name)));
        }
        return found;
    }

    static void requireEcs(@Nullable ComputePlatform platform) {
        DeployRequests.require(
                platform == ComputePlatform.ECS,
                "InvalidComputePlatform",
                "computePlatform must be ECS; Server and Lambda are not supported.");
    }

    private static CreateApplicationResponse create(
            RequestContext context, CreateApplicationRequest request) {
        requireEcs(request.computePlatform());
        String id = context.node().ids().uuid().toString();
        ApplicationInfo info =
                ApplicationInfo.builder()
                        .applicationId(id)
                        .applicationName(
                                DeployRequests.name("Application", request.applicationName()))
                        .computePlatform(ComputePlatform.ECS)
                        .linkedToGitHub(false)
                        .createTime(DeployRequests.now(context))
                        .build();
        return CreateApplicationResponse.builder()
                .applicationId(
                        context.resources(APPLICATIONS)
                                .create(
                                        Resource.of(id, info)
                                                .withTags(DeployTags.toMap(request.tags())))
                                .id())
                .build();
    }

    private static UpdateApplicationResponse rename(
            RequestContext context, UpdateApplicationRequest request) {
        context.resources(APPLICATIONS)
                .put(
                        () -> {
                            Resource<ApplicationInfo> row = get(context, request.applicationName());
                            String name =
                                    Objects.requireNonNullElse(
                                            request.newApplicationName(),
                                            request.applicationName());
                            return row.withModel(
                                    row.model().toBuilder()
                                            .applicationName(
                                                    DeployRequests.name("Application", name))
                                            .build());
                        });
        return UpdateApplicationResponse.builder().build();
    }

    private static DeleteApplicationResponse delete(
            RequestContext context, DeleteApplicationRequest request) {
        Resource<ApplicationInfo> row =
                APPLICATIONS.findByName(context.state(), request.applicationName());
        if (row != null) {
            context.commit(new DeployCommands.DeleteApplication(row.id()));
        }
        return DeleteApplicationResponse.builder().build();
    }
}
