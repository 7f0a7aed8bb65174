package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.ecr.RegistryClient;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;
import software.amazon.awssdk.services.ecr.model.Tag;

final class EcrContract extends ServiceContract<EcrClient> {
    private static final String POLICY = """
    {"Statement": {"Effect": "Allow", "Principal": {"AWS": "333333333333"}, "Action": "ecr:BatchGetImage"}}""";
    private static final String LIFECYCLE = """
    {"rules": [{"rulePriority": 1, "action": {"type": "expire"},
      "selection": {"tagStatus": "any", "countType": "imageCountMoreThan", "countNumber": 9}}]}""";

    private final ResourceContract<EcrClient> repository = resource("ecr:repository", this::createRepository)
            .policy(
                    (c, it, policy) -> c.setRepositoryPolicy(
                            r -> r.repositoryName(it.name()).policyText(policy)),
                    ".*RepositoryPolicy")
            .notFound("RepositoryNotFoundException")
            .quota("ecr.repositories", "LimitExceededException")
            .delete((c, it) ->
                    c.deleteRepository(r -> r.repositoryName(it.name()).force(true)))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceArn(it.arn())).tags());
    private final ResourceContract<EcrClient> image = resource("ecr:image", this::push)
            .notFound("ImageNotFoundException")
            .quota("ecr.tags", "LimitExceededException")
            .delete((c, it) ->
                    c.batchDeleteImage(r -> r.repositoryName(repository.name()).imageIds(id(it.name()))));

    EcrContract() {
        super("ecr", EcrClient.class);
        read(c -> c.getAuthorizationToken(_ -> {})).sensitive("authorizationData.authorizationToken");
        read(c -> c.getRegistryScanningConfiguration(_ -> {}));
        write(c -> c.putRegistryScanningConfiguration(r -> r.scanType("ENHANCED")));
        write(c -> c.createRepository(r -> r.repositoryName("team/new").tags(tags(Tag::builder))))
                .creates(repository, arn("repository/team/new"));
        read(c -> c.describeRepositories(_ -> {})).lists(repository).on(arn("repository/*"));
        read(c -> c.describeRepositories(r -> r.repositoryNames(repository.name())));
        write(c ->
                c.putImageTagMutability(r -> r.repositoryName(repository.name()).imageTagMutability("IMMUTABLE")));
        write(c -> c.putImageScanningConfiguration(
                r -> r.repositoryName(repository.name()).imageScanningConfiguration(s -> s.scanOnPush(true))));
        policies();
        images();
    }

    private void policies() {
        write(this::putLifecycle);
        read(c -> {
            putLifecycle(client());
            c.getLifecyclePolicy(r -> r.repositoryName(repository.name()));
        });
        write(c -> {
            putLifecycle(client());
            c.deleteLifecyclePolicy(r -> r.repositoryName(repository.name()));
        });
        write(this::setPolicy);
        read(c -> {
            setPolicy(client());
            c.getRepositoryPolicy(r -> r.repositoryName(repository.name()));
        });
        write(c -> {
            setPolicy(client());
            c.deleteRepositoryPolicy(r -> r.repositoryName(repository.name()));
        });
    }

    private void images() {
        write(c -> putImage(c, "new"));
        read(c -> c.batchGetImage(r -> r.repositoryName(repository.name()).imageIds(id(image.name()))));
        read(c -> c.listImages(r -> r.repositoryName(repository.name()))).lists(image);
        read(c -> c.describeImages(r -> r.repositoryName(repository.name()))).lists(image);
        read(c -> c.describeImages(r -> r.imageIds(id(image.name())).repositoryName(repository.name())))
                .on(repository::arn);
        read(c -> c.batchCheckLayerAvailability(
                r -> r.repositoryName(repository.name()).layerDigests("sha256:" + "0".repeat(64))));
        configure("BatchDeleteImage", each -> each.target(repository));
    }

    private void putLifecycle(EcrClient c) {
        c.putLifecyclePolicy(r -> r.repositoryName(repository.name()).lifecyclePolicyText(LIFECYCLE));
    }

    private void setPolicy(EcrClient c) {
        c.setRepositoryPolicy(r -> r.repositoryName(repository.name()).policyText(POLICY));
    }

    /** Uploads an untagged image, and tags it through the API. */
    private void putImage(EcrClient c, String tag) {
        String digest = new RegistryClient(node(), client()).push(repository.name(), tag, null);
        String manifest = client().batchGetImage(r -> r.repositoryName(repository.name())
                        .imageIds(ImageIdentifier.builder().imageDigest(digest).build()))
                .images()
                .getFirst()
                .imageManifest();
        c.putImage(
                r -> r.repositoryName(repository.name()).imageManifest(manifest).imageTag(tag));
    }

    private static ImageIdentifier id(String tag) {
        return ImageIdentifier.builder().imageTag(tag).build();
    }

    private Instance createRepository(int n) {
        String name = "team/repository" + n;
        return new Instance(
                name,
                client().createRepository(r -> r.repositoryName(name))
                        .repository()
                        .repositoryArn());
    }

    /** An image has no ARN. */
    private Instance push(int n) {
        String tag = "release-" + n;
        putImage(client(), tag);
        return new Instance(tag, tag);
    }
}
