package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.ecr.model.CreateRepositoryRequest;
import software.amazon.awssdk.services.ecr.model.CreateRepositoryResponse;
import software.amazon.awssdk.services.ecr.model.DeleteLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.DeleteRepositoryRequest;
import software.amazon.awssdk.services.ecr.model.ImageTagMutability;
import software.amazon.awssdk.services.ecr.model.PutImageScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.PutImageTagMutabilityRequest;
import software.amazon.awssdk.services.ecr.model.PutLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.Repository;
import software.amazon.awssdk.services.ecr.model.SetRepositoryPolicyRequest;
import software.amazon.awssdk.services.ecr.model.TagResourceRequest;
import software.amazon.awssdk.services.ecr.model.UntagResourceRequest;

/** The resource types of ECR. */
final class EcrTypes {
    static final String NO_REPOSITORY = "RepositoryNotFoundException";

    private EcrTypes() {}

    static List<ResourceHandler> all() {
        return List.of(ResourceHandler.of("AWS::ECR::Repository")
                .model(CreateRepositoryRequest::builder)
                .lowerCaseName("RepositoryName", 256)
                .tags("Tags")
                .properties("EmptyOnDelete", "LifecyclePolicy", "RepositoryPolicyText")
                .normalize(repository -> repository.change(
                        "ImageTagMutabilityExclusionFilters",
                        filter -> filter.renamed("ImageTagMutabilityExclusionFilterType", "FilterType")
                                .renamed("ImageTagMutabilityExclusionFilterValue", "Filter")))
                .create(EcrTypes::create)
                .configure(EcrTypes::configure)
                .delete(
                        context -> context.call(DeleteRepositoryRequest.builder()
                                .repositoryName(context.id())
                                .force(context.properties().flag("EmptyOnDelete", false))),
                        NO_REPOSITORY)
                .build());
    }

    private static String create(ResourceContext context) {
        Repository repository = context.call(
                        context.request(CreateRepositoryRequest.builder()), CreateRepositoryResponse.class)
                .repository();
        context.setAttribute("Arn", repository.repositoryArn());
        context.setAttribute("RepositoryUri", repository.repositoryUri());
        return repository.repositoryName();
    }

    private static void configure(ResourceContext context) {
        String name = context.id();
        Properties repository = context.properties();
        if (context.isUpdate() && context.changed("ImageTagMutability", "ImageTagMutabilityExclusionFilters")) {
            context.call(context.request(
                    PutImageTagMutabilityRequest.builder().imageTagMutability(ImageTagMutability.MUTABLE)));
        }
        if (context.isUpdate() && context.changed("ImageScanningConfiguration")) {
            context.call(context.request(PutImageScanningConfigurationRequest.builder()
                    .imageScanningConfiguration(each -> each.scanOnPush(false))));
        }
        if (context.changed("LifecyclePolicy")) {
            String text = repository.object("LifecyclePolicy").document("LifecyclePolicyText");
            context.callIgnoring(
                    text == null
                            ? DeleteLifecyclePolicyRequest.builder().repositoryName(name)
                            : PutLifecyclePolicyRequest.builder()
                                    .repositoryName(name)
                                    .lifecyclePolicyText(text),
                    "LifecyclePolicyNotFoundException");
        }
        if (context.changed("RepositoryPolicyText")) {
            String text = repository.document("RepositoryPolicyText");
            context.callIgnoring(
                    text == null
                            ? DeleteRepositoryPolicyRequest.builder().repositoryName(name)
                            : SetRepositoryPolicyRequest.builder()
                                    .repositoryName(name)
                                    .policyText(text),
                    "RepositoryPolicyNotFoundException");
        }
        String arn = context.attribute("Arn");
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(arn),
                keys -> UntagResourceRequest.builder().resourceArn(arn).tagKeys(keys));
    }
}
