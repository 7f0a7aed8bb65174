package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.PAGING;
import static io.gantry.control.services.codedeploy.api.DeployResources.APPLICATION;
import static io.gantry.control.services.codedeploy.core.DeployState.APPLICATIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.codedeploy.core.DeployCommands;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.ApplicationInfo;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationsResponse;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.CreateApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateApplicationResponse;
import software.amazon.awssdk.services.codedeploy.model.DeleteApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationsResponse;
import software.amazon.awssdk.services.codedeploy.model.UpdateApplicationRequest;

/** Serves applications. */
final class Applications {
    private Applications() {}

    static void declare(ServiceApi service) {
        service.write(CreateApplicationRequest.class, Applications::create)
                .creates(APPLICATION)
                .restricts("computePlatform", "`ECS`");
        service.writeVoid(UpdateApplicationRequest.class, Applications::rename).on(APPLICATION);
        service.writeVoid(DeleteApplicationRequest.class, Applications::delete).on(APPLICATION);
        service.read(ListApplicationsRequest.class, Applications::list);
        service.read(BatchGetApplicationsRequest.class, Applications::batchGet).on(APPLICATION);
    }

    private static ListApplicationsResponse list(RequestContext context, ListApplicationsRequest request) {
        var names = APPLICATION.list(context.scope()).map(row -> row.model().applicationName());
        var page = PAGING.page(request, names, name -> name);
        return ListApplicationsResponse.builder()
                .applications(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static BatchGetApplicationsResponse batchGet(RequestContext context, BatchGetApplicationsRequest request) {
        var rows = DeployRequests.found(
                request.applicationNames(), name -> APPLICATIONS.findByName(context.state(), name));
        return BatchGetApplicationsResponse.builder()
                .applicationsInfo(rows.map(Resource::model).toList())
                .build();
    }

    static Resource<ApplicationInfo> get(RequestContext context, @Nullable String name) {
        DeployRequests.require(name != null, "ApplicationNameRequired", "An application name is required.");
        Resource<ApplicationInfo> found = APPLICATIONS.findByName(context.state(), String.valueOf(name));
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

    private static CreateApplicationResponse create(RequestContext context, CreateApplicationRequest request) {
        requireEcs(request.computePlatform());
        String id = context.node().ids().uuid().toString();
        ApplicationInfo info = ApplicationInfo.builder()
                .applicationId(id)
                .applicationName(DeployRequests.name("Application", request.applicationName()))
                .computePlatform(ComputePlatform.ECS)
                .linkedToGitHub(false)
                .createTime(DeployRequests.now(context))
                .build();
        return CreateApplicationResponse.builder()
                .applicationId(context.resources(APPLICATIONS)
                        .create(Resource.of(id, info).withTags(RequestMembers.tags(request)))
                        .id())
                .build();
    }

    private static void rename(RequestContext context, UpdateApplicationRequest request) {
        context.resources(APPLICATIONS).put(() -> {
            Resource<ApplicationInfo> row = get(context, request.applicationName());
            String name = Objects.requireNonNullElse(request.newApplicationName(), request.applicationName());
            return row.withModel(row.model().toBuilder()
                    .applicationName(DeployRequests.name("Application", name))
                    .build());
        });
    }

    private static void delete(RequestContext context, DeleteApplicationRequest request) {
        Resource<ApplicationInfo> row = APPLICATIONS.findByName(context.state(), request.applicationName());
        if (row != null) {
            context.commit(new DeployCommands.DeleteApplication(row.id()));
        }
    }
}
