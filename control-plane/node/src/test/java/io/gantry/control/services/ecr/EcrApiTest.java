package io.gantry.control.services.ecr;

import static io.gantry.control.services.ecr.RegistryClient.digest;
import static io.gantry.control.services.ecr.RegistryClient.index;
import static io.gantry.control.services.ecr.RegistryClient.manifest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecr.model.ImageAlreadyExistsException;
import software.amazon.awssdk.services.ecr.model.ImageFailure;
import software.amazon.awssdk.services.ecr.model.ImageFailureCode;
import software.amazon.awssdk.services.ecr.model.ImageIdentifier;
import software.amazon.awssdk.services.ecr.model.ImageNotFoundException;
import software.amazon.awssdk.services.ecr.model.ImageScanStatus;
import software.amazon.awssdk.services.ecr.model.ImageTagAlreadyExistsException;
import software.amazon.awssdk.services.ecr.model.ImageTagMutability;
import software.amazon.awssdk.services.ecr.model.ImageTagMutabilityExclusionFilter;
import software.amazon.awssdk.services.ecr.model.InvalidParameterException;
import software.amazon.awssdk.services.ecr.model.LifecyclePolicyNotFoundException;
import software.amazon.awssdk.services.ecr.model.Repository;
import software.amazon.awssdk.services.ecr.model.RepositoryAlreadyExistsException;
import software.amazon.awssdk.services.ecr.model.RepositoryNotEmptyException;
import software.amazon.awssdk.services.ecr.model.RepositoryNotFoundException;
import software.amazon.awssdk.services.ecr.model.RepositoryPolicyNotFoundException;
import software.amazon.awssdk.services.ecr.model.ScanType;
import software.amazon.awssdk.services.ecr.model.Tag;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;

final class EcrApiTest {
    private static final String KEEP_ONE =
            "{'rulePriority': 9, 'action': {'type': 'expire'}, 'selection': {'tagStatus': 'any', 'countType': 'imageCountMoreThan', 'countNumber': 1}}";

    private final TestNode node = new TestNode();
    private final EcrClient ecr = node.client(EcrClient.builder());
    private final RegistryClient client = new RegistryClient(node, ecr);
    private Repository app;

    @BeforeEach
    void createRepository() {
        app = ecr.createRepository(r -> r.repositoryName("app")
                        .tags(Tag.builder().key("team").value("a").build()))
                .repository();
    }

    private static ImageIdentifier tag(String tag) {
        return ImageIdentifier.builder().imageTag(tag).build();
    }

    private List<String> tags() {
        return ecr.listImagesPaginator(r -> r.repositoryName("app").maxResults(1)).imageIds().stream()
                .map(ImageIdentifier::imageTag)
                .toList();
    }

    private void putRules(String rules) {
        ecr.putLifecyclePolicy(
                r -> r.repositoryName("app").lifecyclePolicyText(("{'rules': [" + rules + "]}").replace('\'', '"')));
    }

    @Test
    void anImageThatShouldBeScannedSaysThatItIsNot() throws Exception {
        client.push("app", "layer", "1");
        Supplier<ImageScanStatus> status = () -> ecr.describeImages(r -> r.repositoryName("app"))
                .imageDetails()
                .getFirst()
                .imageScanStatus();
        assertThat(status.get()).isNull();

        ecr.putImageScanningConfiguration(
                r -> r.repositoryName("app").imageScanningConfiguration(c -> c.scanOnPush(true)));

        assertThat(status.get().statusAsString()).isEqualTo("UNSUPPORTED_IMAGE");
        assertThat(status.get().description()).isEqualTo("Gantry does not scan images.");
        assertThatThrownBy(() -> ecr.describeImageScanFindings(
                        r -> r.repositoryName("app").imageId(tag("1"))))
                .hasMessageContaining("not supported");
    }

    @Test
    void repositoriesKeepTheirSettingsThroughASnapshot() throws Exception {
        client.push("app", "layer", "1");
        putRules(KEEP_ONE);
        ecr.createRepository(r -> r.repositoryName("app/b"));
        ecr.putImageScanningConfiguration(
                r -> r.repositoryName("app").imageScanningConfiguration(c -> c.scanOnPush(true)));
        ecr.putRegistryScanningConfiguration(r -> r.scanType(ScanType.ENHANCED));
        ecr.tagResource(r -> r.resourceArn(app.repositoryArn())
                .tags(Tag.builder().key("new").value("b").build()));
        ecr.untagResource(r -> r.resourceArn(app.repositoryArn()).tagKeys("team"));

        EcrClient restored = node.restored().client(EcrClient.builder());
        assertThat(restored.describeRepositoriesPaginator(r -> r.maxResults(1)).repositories())
                .extracting(each -> each.repositoryName()
                        + each.imageScanningConfiguration().scanOnPush())
                .containsExactly("apptrue", "app/bfalse");
        assertThat(restored.listTagsForResource(r -> r.resourceArn(app.repositoryArn()))
                        .tags())
                .extracting(each -> each.key())
                .containsExactly("new");
        assertThat(restored.getRegistryScanningConfiguration(_ -> {})
                        .scanningConfiguration()
                        .scanType())
                .isEqualTo(ScanType.ENHANCED);
        assertThat(restored.describeImages(r -> r.repositoryName("app").imageIds(tag("1")))
                        .imageDetails()
                        .getFirst()
                        .imageSizeInBytes())
                .isEqualTo(5);
        assertThat(restored.deleteLifecyclePolicy(r -> r.repositoryName("app")).lifecyclePolicyText())
                .contains("\"countNumber\":1");
        assertThatThrownBy(() -> restored.getLifecyclePolicy(r -> r.repositoryName("app")))
                .isInstanceOf(LifecyclePolicyNotFoundException.class);
    }

    @Test
    void errorsAreThoseOfEcr() {
        client.push("app", "layer", "1");
        assertThatThrownBy(() -> ecr.createRepository(r -> r.repositoryName("app")))
                .isInstanceOf(RepositoryAlreadyExistsException.class);
        for (String name : List.of("Upper", "222222222222.eu-west-1/app")) {
            assertThatThrownBy(() -> ecr.createRepository(r -> r.repositoryName(name)))
                    .isInstanceOf(InvalidParameterException.class);
        }
        assertThatThrownBy(() -> ecr.describeRepositories(r -> r.repositoryNames("none")))
                .isInstanceOf(RepositoryNotFoundException.class);
        assertThatThrownBy(() -> ecr.deleteRepository(r -> r.repositoryName("app")))
                .isInstanceOf(RepositoryNotEmptyException.class);
        assertThatThrownBy(() -> ecr.describeImages(r -> r.repositoryName("app").imageIds(tag("2"))))
                .isInstanceOf(ImageNotFoundException.class);
        assertThatThrownBy(() -> ecr.getRepositoryPolicy(r -> r.repositoryName("app")))
                .isInstanceOf(RepositoryPolicyNotFoundException.class);
        assertThatThrownBy(() ->
                        ecr.setRepositoryPolicy(r -> r.repositoryName("app").policyText("{")))
                .isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> putRules(KEEP_ONE + ',' + KEEP_ONE))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("rulePriority");
        assertThatThrownBy(() -> putRules(KEEP_ONE.replace("'any'", "'tagged'")))
                .hasMessageContaining("tagPrefixList");
        assertThatThrownBy(() -> putRules(KEEP_ONE.replace("expire", "transition")))
                .hasMessageContaining("type must be expire");
    }

    @Test
    void aPipelineRetagsAnImageUnlessTheTagIsImmutable() {
        ecr.putImageTagMutability(r -> r.repositoryName("app")
                .imageTagMutability(ImageTagMutability.IMMUTABLE_WITH_EXCLUSION)
                .imageTagMutabilityExclusionFilters(ImageTagMutabilityExclusionFilter.builder()
                        .filterType("WILDCARD")
                        .filter("lat*")
                        .build()));
        String first = client.push("app", "a", "latest");
        client.push("app", "b", "2");
        String text = ecr.batchGetImage(r -> r.repositoryName("app").imageIds(tag("latest")))
                .images()
                .getFirst()
                .imageManifest();
        assertThat(ecr.putImage(r -> r.repositoryName("app").imageManifest(text).imageTag("prod"))
                        .image()
                        .imageId()
                        .imageDigest())
                .isEqualTo(first);
        assertThatThrownBy(() -> ecr.putImage(
                        r -> r.repositoryName("app").imageManifest(text).imageTag("prod")))
                .isInstanceOf(ImageAlreadyExistsException.class);
        assertThatThrownBy(() -> ecr.putImage(
                        r -> r.repositoryName("app").imageManifest(text).imageTag("2")))
                .isInstanceOf(ImageTagAlreadyExistsException.class);
        ecr.putImage(r -> r.repositoryName("app").imageManifest(manifest("b")).imageTag("latest"));
        assertThat(tags()).containsExactlyInAnyOrder("prod", "2", "latest");

        var deleted = ecr.batchDeleteImage(r -> r.repositoryName("app").imageIds(tag("prod"), tag("2"), tag("none")));
        assertThat(deleted.failures())
                .extracting(ImageFailure::failureCode)
                .containsExactly(ImageFailureCode.IMAGE_NOT_FOUND);
        assertThat(tags()).containsExactly("latest");
        assertThat(ecr.batchCheckLayerAvailability(r -> r.repositoryName("app").layerDigests(digest("b"), digest("c")))
                        .layers())
                .extracting(each -> each.layerAvailabilityAsString())
                .containsExactly("AVAILABLE", "UNAVAILABLE");
    }

    @Test
    void theFirstRuleThatSelectsAnImageDecidesIt() {
        for (String tag : List.of("prod-1", "prod-2", "beta-1", "prod-3", "beta-2")) {
            client.push("app", tag, tag);
        }
        putRules(
                "{'rulePriority': 1, 'action': {'type': 'expire'}, 'selection': {'tagStatus': 'tagged', 'tagPatternList': ['prod*'], 'countType': 'imageCountMoreThan', 'countNumber': 2}},"
                        + KEEP_ONE);
        node.time.advance(Duration.ofMinutes(2));
        assertThat(tags()).containsExactlyInAnyOrder("prod-2", "prod-3", "beta-2");

        putRules(
                "{'rulePriority': 1, 'action': {'type': 'expire'}, 'selection': {'tagStatus': 'tagged', 'tagPrefixList': ['prod'], 'countType': 'sinceImagePushed', 'countUnit': 'days', 'countNumber': 1}}");
        node.time.advance(Duration.ofHours(23));
        assertThat(tags()).hasSize(3);
        node.time.advance(Duration.ofHours(1));
        assertThat(tags()).containsExactly("beta-2");
    }

    @Test
    void imagesInUseDoNotExpire() {
        client.push("app", "child", null);
        client.putManifest("app", "deployed", index(manifest("child")));
        List.of("superseded", "registered", "newest").forEach(tag -> client.push("app", tag, tag));
        EcsClient ecs = node.client(EcsClient.builder(), "eu-west-1", TestNode.ACCOUNT);
        for (String image : List.of(
                "111122223333.dkr.ecr.eu-west-1.amazonaws.com/app:deployed",
                app.repositoryUri() + ":superseded",
                app.repositoryUri() + ":registered")) {
            ecs.registerTaskDefinition(r -> r.family("web")
                    .containerDefinitions(ContainerDefinition.builder()
                            .name("web")
                            .image(image)
                            .memory(64)
                            .build()));
        }
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.createService(r -> r.serviceName("web").taskDefinition("web:1").desiredCount(0));
        putRules(KEEP_ONE);
        node.time.advance(Duration.ofMinutes(3));
        assertThat(tags()).containsExactlyInAnyOrder(null, "deployed", "registered", "newest");

        ecs.deleteService(r -> r.service("web"));
        node.time.advance(Duration.ofMinutes(5));
        assertThat(tags()).containsExactlyInAnyOrder("registered", "newest");
    }

    @Test
    void imagesOfRevisionsThatTargetsNameDoNotExpire() {
        EcsClient ecs = node.client(EcsClient.builder());
        for (String tag : List.of("rule", "schedule", "universal", "unused", "latest")) {
            client.push("app", tag, tag);
            var container = ContainerDefinition.builder()
                    .name("job")
                    .image(app.repositoryUri() + ":" + tag)
                    .memory(64)
                    .build();
            ecs.registerTaskDefinition(r -> r.family("job").containerDefinitions(container));
        }
        String cluster =
                ecs.createCluster(r -> r.clusterName("default")).cluster().clusterArn();
        String family = "arn:aws:ecs:us-east-1:123456789012:task-definition/job:";
        String role = "arn:aws:iam::123456789012:role/events";
        EventBridgeClient events = node.client(EventBridgeClient.builder());
        events.putRule(r -> r.name("nightly").scheduleExpression("rate(1 day)"));
        var target = Target.builder()
                .id("job")
                .arn(cluster)
                .roleArn(role)
                .ecsParameters(e -> e.taskDefinitionArn(family + 1))
                .build();
        events.putTargets(r -> r.rule("nightly").targets(target));
        SchedulerClient scheduler = node.client(SchedulerClient.builder());
        var daily = CreateScheduleRequest.builder()
                .scheduleExpression("rate(1 day)")
                .state("DISABLED")
                .flexibleTimeWindow(w -> w.mode("OFF"));
        scheduler.createSchedule(daily.name("task")
                .target(t -> t.arn(cluster).roleArn(role).ecsParameters(e -> e.taskDefinitionArn(family + 2)))
                .build());
        scheduler.createSchedule(daily.name("universal")
                .target(t -> t.arn("arn:aws:scheduler:::aws-sdk:ecs:runTask")
                        .roleArn(role)
                        .input("{\"TaskDefinition\": \"job:3\"}"))
                .build());
        putRules(KEEP_ONE);
        node.time.advance(Duration.ofMinutes(3));
        assertThat(tags()).containsExactlyInAnyOrder("rule", "schedule", "universal", "latest");

        events.removeTargets(r -> r.rule("nightly").ids("job"));
        node.time.advance(Duration.ofMinutes(3));
        assertThat(tags()).containsExactlyInAnyOrder("schedule", "universal", "latest");
    }

    @Test
    void aPushEndsTheBackOffOfAServiceThatLacksTheImage() {
        EcsClient ecs = node.client(EcsClient.builder());
        ecs.createCluster();
        node.settlesBeforeWaiting = true;
        var worker = new WorkerId(1, 1);
        node.submit(new InstanceCommand.RegisterWorker(
                worker, false, "default", Map.of(), List.of(), new Resources(1024, 1024), List.of(), null, List.of()));
        ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image(app.repositoryUri())
                        .memory(64)
                        .build()));
        ecs.createService(r -> r.serviceName("web").taskDefinition("web").desiredCount(1));
        Supplier<List<String>> tasksAfterASecond = () -> {
            node.submit(new InstanceCommand.ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null)));
            node.time.advance(Duration.ofSeconds(1));
            return ecs.listTasks().taskArns();
        };
        for (int failures = 0, seconds = 0; failures < 8; seconds++) {
            assertThat(seconds).isLessThan(7_200);
            for (String task : tasksAfterASecond.get()) {
                ecs.submitTaskStateChange(
                        r -> r.task(task).status("STOPPED").reason("CannotPullContainerError: manifest unknown"));
                failures++;
            }
        }
        client.push("app", "other", "other");
        assertThat(Stream.generate(tasksAfterASecond).limit(10)).allMatch(List::isEmpty);
        client.push("app", "web", "latest");
        assertThat(Stream.generate(tasksAfterASecond).limit(4).toList().getLast())
                .hasSize(1);
    }
}
