package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.api.EcrRequests.INVALID;
import static io.gantry.control.services.ecr.api.EcrRequests.PAGING;
import static io.gantry.control.services.ecr.api.EcrRequests.REPOSITORY;
import static io.gantry.control.services.ecr.api.EcrRequests.onRepository;
import static io.gantry.control.services.ecr.core.EcrState.REPOSITORIES;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagHandlers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.RepositoryRow;
import io.gantry.control.services.kms.api.KeyMembers;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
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
import software.amazon.awssdk.services.ecr.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecr.model.PutImageScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.PutImageScanningConfigurationResponse;
import software.amazon.awssdk.services.ecr.model.PutImageTagMutabilityRequest;
import software.amazon.awssdk.services.ecr.model.PutImageTagMutabilityResponse;
import software.amazon.awssdk.services.ecr.model.Repository;
import software.amazon.awssdk.services.ecr.model.TagResourceRequest;
import software.amazon.awssdk.services.ecr.model.UntagResourceRequest;

/** Creates, describes, configures and deletes repositories. */
public record RepositoryApi(EcrRequests requests) {
    static final String NOT_SCANNED = "Gantry does not scan images.";

    public void declare(ServiceApi service) {
        KeyMembers.onlyManaged(
                        service.write(CreateRepositoryRequest.class, this::create), "encryptionConfiguration.kmsKey")
                .creates(REPOSITORY)
                .rejectsIf(
                        "encryptionConfiguration.encryptionType",
                        "AES256 and KMS",
                        (_, request) -> RequestMembers.text(request, "encryptionConfiguration.encryptionType")
                                        .equals("KMS_DSSE")
                                ? "Gantry encrypts images once, not twice as KMS_DSSE asks. Use AES256."
                                : null)
                .withoutEffectBecause(NOT_SCANNED, "imageScanningConfiguration");
        onRepository(service.read(DescribeRepositoriesRequest.class, this::describe));
        onRepository(service.write(DeleteRepositoryRequest.class, this::delete));
        onRepository(service.write(PutImageTagMutabilityRequest.class, this::putMutability));
        onRepository(service.write(PutImageScanningConfigurationRequest.class, this::putScanning))
                .withoutEffectBecause(NOT_SCANNED, "imageScanningConfiguration");

        var tags = new TagHandlers(List.of(REPOSITORY));
        tags.on(service.writeVoid(TagResourceRequest.class, (c, r) -> tags.tag(c, local(c, r))));
        tags.on(service.writeVoid(UntagResourceRequest.class, (c, r) -> tags.untag(c, local(c, r))));
        tags.on(service.read(ListTagsForResourceRequest.class, (c, r) -> tags.list(c, local(c, r))));
        service.taggedWith(TagResourceRequest.class, UntagResourceRequest.class, REPOSITORY);
    }

    private static SdkPojo local(RequestContext context, SdkPojo request) {
        String arn = RequestMembers.text(request, "resourceArn");
        INVALID.unless(
                REPOSITORY.isArn(arn) && REPOSITORY.nameIn(context.scope(), arn) != null,
                "resourceArn must be the ARN of a repository in this account and region");
        return request;
    }

    private SdkPojo create(RequestContext context, CreateRepositoryRequest request) {
        EcrRequests.requireOwnRegistry(context, request);
        String name = request.repositoryName();
        if (!RepositoryId.ofPath(context.region(), name).name().equals(name)) {
            throw INVALID.apply(
                    "A repository's name cannot begin with ACCOUNT.REGION/, which selects a registry in its URI");
        }
        String mutability = Objects.requireNonNullElse(request.imageTagMutabilityAsString(), "MUTABLE");
        validateMutability(mutability, request.imageTagMutabilityExclusionFilters());
        Repository settings = Repository.builder()
                .imageTagMutability(mutability)
                .imageTagMutabilityExclusionFilters(request.imageTagMutabilityExclusionFilters())
                .imageScanningConfiguration(scanning(request.imageScanningConfiguration()))
                .encryptionConfiguration(Objects.requireNonNullElse(
                        request.encryptionConfiguration(),
                        EncryptionConfiguration.builder()
                                .encryptionType(EncryptionType.AES256)
                                .build()))
                .build();
        var row = Resource.of(name, new RepositoryRow(settings, requests.url().getAuthority(), null, null))
                .withTags(RequestMembers.tags(request));
        return CreateRepositoryResponse.builder()
                .repository(described(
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

    private static void validateMutability(String mutability, List<ImageTagMutabilityExclusionFilter> filters) {
        if (ImageTagMutability.fromValue(mutability) == ImageTagMutability.UNKNOWN_TO_SDK_VERSION) {
            throw INVALID.apply("imageTagMutability must be one of " + ImageTagMutability.knownValues());
        }
        if (mutability.endsWith("_WITH_EXCLUSION") == filters.isEmpty()) {
            throw INVALID.apply(
                    "imageTagMutabilityExclusionFilters are required with a mutability that ends in _WITH_EXCLUSION, and not allowed otherwise");
        }
    }

    private Repository described(RequestContext context, AccountRegion registry, Resource<RepositoryRow> row) {
        var id = new RepositoryId(registry, row.id());
        return row.model().settings().toBuilder()
                .repositoryName(row.id())
                .repositoryArn(id.arn())
                .registryId(registry.account())
                .repositoryUri(requests.url().getAuthority() + id.path(EcrRequests.home(context)))
                .createdAt(Instant.ofEpochMilli(row.createdAtMillis()))
                .build();
    }

    private SdkPojo describe(RequestContext context, DescribeRepositoriesRequest request) {
        var response = DescribeRepositoriesResponse.builder();
        if (!request.repositoryNames().isEmpty()) {
            return response.repositories(request.repositoryNames().stream()
                            .distinct()
                            .map(name -> requests.open(context, request, name))
                            .map(each -> described(context, each.id().region(), each.row()))
                            .toList())
                    .build();
        }
        EcrRequests.requireOwnRegistry(context, request);
        var page = PAGING.page(request, REPOSITORY.list(context.scope()));
        return response.repositories(page.map(row -> described(context, context.region(), row)))
                .nextToken(page.nextToken())
                .build();
    }

    private SdkPojo delete(RequestContext context, DeleteRepositoryRequest request) {
        Reply reply = context.earlierReply();
        if (!(reply instanceof ResourceCommands.Stored)) {
            reply = requests.openOwn(context, request)
                    .commit(new EcrState.DeleteRepository(
                            request.repositoryName(), Boolean.TRUE.equals(request.force())));
        }
        @SuppressWarnings("unchecked") // The command was about a repository.
        var deleted = (Resource<RepositoryRow>) ((ResourceCommands.Stored) reply).resource();
        return DeleteRepositoryResponse.builder()
                .repository(described(context, context.region(), deleted))
                .build();
    }

    private SdkPojo putMutability(RequestContext context, PutImageTagMutabilityRequest request) {
        String mutability = request.imageTagMutabilityAsString();
        var filters = request.imageTagMutabilityExclusionFilters();
        validateMutability(mutability, filters);
        requests.update(
                context,
                request,
                row -> row.withSettings(row.settings().toBuilder()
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

    private SdkPojo putScanning(RequestContext context, PutImageScanningConfigurationRequest request) {
        ImageScanningConfiguration scanning = scanning(request.imageScanningConfiguration());
        requests.update(
                context,
                request,
                row -> row.withSettings(row.settings().toBuilder()
                        .imageScanningConfiguration(scanning)
                        .build()));
        return PutImageScanningConfigurationResponse.builder()
                .registryId(context.region().account())
                .repositoryName(request.repositoryName())
                .imageScanningConfiguration(scanning)
                .build();
    }
}
