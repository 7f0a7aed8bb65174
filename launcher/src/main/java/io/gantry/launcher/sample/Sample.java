package io.gantry.launcher.sample;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.local.ClusterTables;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Installation.ContainerEngineKind;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.ShortText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesResponse;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;

/** A web service of two tasks behind a load balancer, deployed through the public API. */
public final class Sample {
    public static final String SERVICE = "hello";
    private static final int TASKS = 2;
    private static final String CONTAINER = "web";
    private static final int GRACE_SECONDS = 60;
    private static final int CONTAINER_PORT = 8080;
    private static final int ID_SHOWN = 12;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Session session;
    private final ApiClient api;
    private final Progress progress;

    public Sample(Session session, Progress progress) {
        this.session = session;
        this.progress = progress;
        api = session.api();
    }

    /** The URL of the sample, and what it replied. */
    public record Deployed(String url, String reply) {}

    public Deployed deploy() {
        ContainerDefinition container = container();
        String definition = taskDefinition(container);
        SampleBalancer balancer = SampleBalancer.ensure(api);
        apply(definition, balancer.groupArn());
        progress.done("service %s asks for %d tasks of %s".formatted(SERVICE, TASKS, ShortText.shortName(definition)));
        String reply = Patience.await(LIMIT, () -> reply(balancer.url()));
        if (reply == null) {
            throw notSteady(balancer);
        }
        progress.done("steady: %d tasks run, and the load balancer answers".formatted(TASKS));
        return new Deployed(balancer.url(), reply);
    }

    private ContainerDefinition container() {
        var port =
                PortMapping.builder().containerPort(CONTAINER_PORT).hostPort(0).build();
        var container = ContainerDefinition.builder()
                .name(CONTAINER)
                .essential(true)
                .cpu(64)
                .memory(64)
                .portMappings(port);
        if (session.installation().engine() == ContainerEngineKind.DOCKER) {
            buildImage();
            return container.image(SampleImage.NAME).build();
        }
        return container.image("host").command(processCommand()).build();
    }

    private void buildImage() {
        try (ContainerEngine engine = ContainerEngine.open()) {
            if (engine == null) {
                throw new Failure("This installation runs containers, but neither Docker nor Podman answers.");
            }
            if (!SampleImage.build(engine)) {
                throw new Failure(SampleImage.NO_BUSYBOX);
            }
            progress.done("image %s is there (engine %s)".formatted(SampleImage.NAME, engine.version()));
        }
    }

    private List<String> processCommand() {
        Path classes = session.installation().layout().sample();
        String name = SampleServer.class.getName();
        String file = name.replace('.', '/') + ".class";
        try (InputStream in = Sample.class.getResourceAsStream("/" + file)) {
            if (in == null) {
                throw new AssertionError(file + " is not in the program");
            }
            Path target = classes.resolve(file);
            Files.createDirectories(target.getParent());
            Files.copy(in, target, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException refused) {
            throw new Failure("Cannot write to %s: %s".formatted(classes, refused), refused);
        }
        return List.of(
                Distribution.java().toString(),
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes.toString(),
                name);
    }

    private String taskDefinition(ContainerDefinition wanted) {
        TaskDefinition present = presentDefinition();
        if (present != null && present.containerDefinitions().size() == 1) {
            ContainerDefinition known = present.containerDefinitions().getFirst();
            if (wanted.image().equals(known.image()) && wanted.command().equals(known.command())) {
                return present.taskDefinitionArn();
            }
        }
        var request = RegisterTaskDefinitionRequest.builder()
                .family(SERVICE)
                .networkMode(NetworkMode.BRIDGE)
                .containerDefinitions(wanted)
                .build();
        return api.call(request, RegisterTaskDefinitionResponse.class)
                .taskDefinition()
                .taskDefinitionArn();
    }

    private @Nullable TaskDefinition presentDefinition() {
        var request =
                DescribeTaskDefinitionRequest.builder().taskDefinition(SERVICE).build();
        try {
            return api.call(request, DescribeTaskDefinitionResponse.class).taskDefinition();
        } catch (ApiClient.RefusedException absent) {
            if (absent.code().equals("ClientException")) {
                return null;
            }
            throw absent;
        }
    }

    private void apply(String definition, String groupArn) {
        var balancers = List.of(LoadBalancer.builder()
                .targetGroupArn(groupArn)
                .containerName(CONTAINER)
                .containerPort(CONTAINER_PORT)
                .build());
        Service present = service();
        if (present == null) {
            var request = CreateServiceRequest.builder()
                    .cluster(Installation.CLUSTER)
                    .serviceName(SERVICE)
                    .loadBalancers(balancers)
                    .healthCheckGracePeriodSeconds(GRACE_SECONDS)
                    .taskDefinition(definition)
                    .desiredCount(TASKS)
                    .build();
            api.call(request, CreateServiceResponse.class);
        } else if (!definition.equals(present.taskDefinition())
                || !balancers.equals(present.loadBalancers())
                || present.desiredCount() != TASKS) {
            var request = UpdateServiceRequest.builder()
                    .cluster(Installation.CLUSTER)
                    .service(SERVICE)
                    .loadBalancers(balancers)
                    .healthCheckGracePeriodSeconds(GRACE_SECONDS)
                    .taskDefinition(definition)
                    .desiredCount(TASKS)
                    .build();
            api.call(request, UpdateServiceResponse.class);
        }
    }

    private @Nullable Service service() {
        var request = DescribeServicesRequest.builder()
                .cluster(Installation.CLUSTER)
                .services(SERVICE)
                .build();
        return api.call(request, DescribeServicesResponse.class).services().stream()
                .filter(service -> "ACTIVE".equals(service.status()))
                .findFirst()
                .orElse(null);
    }

    /** Null until the service is steady and one of its tasks answers through the balancer. */
    private @Nullable String reply(String url) {
        String reply = session.pages().text(URI.create(url + "/"));
        if (reply == null) {
            return null;
        }
        Service service = service();
        if (service == null
                || service.runningCount() != TASKS
                || service.pendingCount() != 0
                || service.deployments().size() != 1) {
            return null;
        }
        return new ClusterReader(api)
                        .tasks(Installation.CLUSTER, SERVICE).stream().anyMatch(task -> names(reply, task))
                ? reply.strip()
                : null;
    }

    /** Where containers cannot reach the task metadata, they know but their own id. */
    private static boolean names(String reply, Task task) {
        return Stream.concat(
                        Stream.of(ShortText.shortName(task.taskArn())),
                        task.containers().stream()
                                .map(Container::runtimeId)
                                .filter(id -> id != null && id.length() >= ID_SHOWN)
                                .map(id -> id.substring(0, ID_SHOWN)))
                .anyMatch(reply::contains);
    }

    private Failure notSteady(SampleBalancer balancer) {
        Service service = service();
        String events = service == null
                ? ""
                : service.events().stream()
                        .limit(5)
                        .map(ServiceEvent::message)
                        .collect(Collectors.joining(System.lineSeparator()));
        return new Failure(
                "The service is not steady after %d s. Its load balancer is %s%nWhat the service says, latest first:%n%s%n%s"
                        .formatted(
                                LIMIT.toSeconds(),
                                balancer.state(),
                                events,
                                ClusterTables.clusters(session.remote().reader())));
    }
}
