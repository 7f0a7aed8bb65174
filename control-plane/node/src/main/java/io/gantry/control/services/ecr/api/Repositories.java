package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.api.EcrRequests.invalid;
import static io.gantry.control.services.ecr.core.EcrState.REPOSITORIES;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.RepositoryRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecr.model.CreateRepositoryRequest;
import software.amazon.awssdk.services.ecr.model.CreateRepositoryResponse;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryResponse;
import software.amazon.awssdk.services.ecr.model.DescribeRepositoriesRequest;
import software.amazon.awssdk.services.ecr.model.DescribeRepositoriesResponse;
import software.amazon.awssdk.services.ecr.model.EncryptionConfiguration;
import software.amazon.awssdk.services.ecr.model.EncryptionType;
import software.amazon.awssdk.services.ecr.model.ImageScanningConfiguration;
import software.amazon.awssdk.services.ecr.model.ImageTagMutability;
import software.amazon.awssdk.services.ecr.model.ImageTagMutabilityExclusionFilter;
import software.amazon.awssdk.services.ecr.model.PutImageScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.PutImageScanningConfigurationResponse;
import software.amazon.awssdk.services.ecr.model.PutImageTagMutabilityRequest;
import software.amazon.awssdk.services.ecr.model.PutImageTagMutabilityResponse;
import software.amazon.awssdk.services.ecr.model.Repository;

/** Creates, describes, configures and deletes repositories. */
public record Repositories(EcrRequests requests) {
    public void serve(Operations operations) {
        operations
                .writes(CreateRepositoryRequest.class, this::create)
                .reads(DescribeRepositoriesRequest.class, this::describe)
                .writes(DeleteRepositoryRequest.class, this::delete)
                .writes(PutImageTagMutabilityRequest.class, this::putMutability)
                .writes(PutImageScanningConfigurationRequest.class, this::putScanning);
    }

    private CreateRepositoryResponse create(
            RequestContext context, CreateRepositoryRequest request) {
        EcrRequests.requireOwnRegistry(context, request);
        String name = request.repositoryName();
        if (!RepositoryId.ofPath(context.region(), name).name().equals(name)) {
            throw invalid(
                    "A repository's name cannot begin with ACCOUNT.REGION/, which selects a registry in its URI");
        }
        String mutability =
                Objects.requireNonNullElse(request.imageTagMutabilityAsString(), "MUTABLE");
        validateMutability(mutability, request.imageTagMutabilityExclusionFilters());
        Repository settings =
                Repository.builder()
                        .imageTagMutability(mutability)
                        .imageTagMutabilityExclusionFilters(
                                request.imageTagMutabilityExclusionFilters())
                        .imageScanningConfiguration(scanning(request.imageScanningConfiguration()))
                        .encryptionConfiguration(
                                Objects.requireNonNullElse(
                                        request.encryptionConfiguration(),
                                        EncryptionConfiguration.builder()
                                                .encryptionType(EncryptionType.AES256)
                                                .build()))
                        .build();
        var row =
                Resource.of(
                                name,
                                new RepositoryRow(
                                        settings, requests.url().getAuthority(), null, null))
                        .withTags(RepositoryTags.validated(request));
        return CreateRepositoryResponse.builder()
                .repository(
                        described(
                                context,
                                context.region(),
                                context.resources(REPOSITORIES).create(row)))
                .build();
    }

    private static ImageScanningConfiguration scanning(@Nullable ImageScanningConfiguration given) {
        return ImageScanningConfiguration.builder()
                .scanOnPush(given != null && Boolean.TRUE.equals(given.scanOnPush()))
                .build();
    }

    private static void validateMutability(
            String mutability, List<ImageTagMutabilityExclusionFilter> filters) {
        if (ImageTagMutability.fromValue(mutability) == ImageTagMutability.UNKNOWN_TO_SDK_VERSION) {
            throw invalid("imageTagMutability must be one of " + ImageTagMutability.knownValues());
        }
        if (mutability.endsWith("_WITH_EXCLUSION") == filters.isEmpty()) {
            throw invalid(
                    "imageTagMutabilityExclusionFilters are required with a mutability that ends in _WITH_EXCLUSION, and not allowed otherwise");
        }
    }

    private Repository described(
            RequestContext context, AccountRegion registry, Resource<RepositoryRow> row) {
        var id = new RepositoryId(registry, row.id());
        return row.model().settings().toBuilder()
                .repositoryName(row.id())
                .repositoryArn(id.arn())
                .registryId(registry.account())
                .repositoryUri(requests.url().getAuthority() + id.path(EcrRequests.home(context)))
                .createdAt(Instant.ofEpochMilli(row.createdAtMillis()))
                .build();
    }

    private DescribeRepositoriesResponse describe(
            RequestContext context, DescribeRepositoriesRequest request) {
        var response = DescribeRepositoriesResponse.builder();
        if (!request.repositoryNames().isEmpty()) {
            return response.repositories(
                            request.repositoryNames().stream()
                                    .distinct()
                                    .map(name -> requests.open(context, request, name))
                                    .map(each -> described(context, each.id().region(), each.row()))
                                    .toList())
                    .build();
        }
        EcrRequests.requireOwnRegistry(context, request);
        Pages pages = EcrRequests.pages(request.maxResults(), request.nextToken(), List.of());
        String last = Objects.requireNonNullElse(pages.last(name -> name), "");
        var page =
                pages.cut(
                        context.state()
                                .get(REPOSITORIES.table())
                                .streamFrom(last + '\0')
                                .map(Map.Entry::getValue),
                        Resource::id);
        return response.repositories(
                        page.rows().stream()
                                .map(row -> described(context, context.region(), row))
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private DeleteRepositoryResponse delete(
            RequestContext context, DeleteRepositoryRequest request) {
        Reply reply = context.earlierReply();
        if (!(reply instanceof ResourceCommands.Stored)) {
            reply =
                    requests.openOwn(context, request)
                            .commit(
                                    new EcrState.DeleteRepository(
                                            request.repositoryName(),
                                            Boolean.TRUE.equals(request.force())));
        }
        @SuppressWarnings("unchecked") // The command was about a repository.
        var deleted = (Resource<RepositoryRow>) ((ResourceCommands.Stored) reply).resource();
        return DeleteRepositoryResponse.builder()
                .repository(described(context, context.region(), deleted))
                .build();
    }

    private PutImageTagMutabilityResponse putMutability(
            RequestContext context, PutImageTagMutabilityRequest request) {
        String mutability = request.imageTagMutabilityAsString();
        var filters = request.imageTagMutabilityExclusionFilters();
        validateMutability(mutability, filters);
        requests.update(
                context,
                request,
                row ->
                        row.withSettings(
                                row.settings().toBuilder()
                                        .imageTagMutability(mutability)
                                        .imageTagMutabilityExclusionFilters(filters)
                                        .build()));
        return PutImageTagMutabilityResponse.builder()
                .registryId(context.region().account())
                .repositoryName(request.repositoryName())
                .imageTagMutability(mutability)
                .imageTagMutabilityExclusionFilters(filters)
                .build();
    }

    private PutImageScanningConfigurationResponse putScanning(
            RequestContext context, PutImageScanningConfigurationRequest request) {
        ImageScanningConfiguration scanning = scanning(request.imageScanningConfiguration());
        requests.update(
                context,
                request,
                row ->
                        row.withSettings(
                                row.settings().toBuilder()
                                        .imageScanningConfiguration(scanning)
                                        .build()));
        return PutImageScanningConfigurationResponse.builder()
                .registryId(context.region().account())
                .repositoryName(request.repositoryName())
                .imageScanningConfiguration(scanning)
                .build();
    }
}
