package io.gantry.control.services.ecs.api.service;

import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.api.cluster.Clusters;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.DryRunLog;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.definition.TaskDefinitions;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceResponse;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteExpressGatewayServiceResponse;
import software.amazon.awssdk.services.ecs.model.DescribeExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeExpressGatewayServiceResponse;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceInclude;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceNetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.LaunchType;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.ResourceManagementType;
import software.amazon.awssdk.services.ecs.model.ResourceNotFoundException;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceResponse;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/**
 * The operations on Express services. Each is an ordinary service with its own task definition, marked as managed by
 * ECS.
 */
public final class ExpressServices {
    private static final int MAX_NAME_LENGTH = 255;

    private final ApiContext context;
    private final EcsRequest log;

    public ExpressServices(ApiContext context, EcsRequest log) {
        this.context = context;
        this.log = log;
    }

    public CreateExpressGatewayServiceResponse create(CreateExpressGatewayServiceRequest request) {
        ExpressRules.check(request);
        dryRun().make(request);
        return make(request);
    }

    /** A dry run, so that a rejected request leaves no task definition or load balancer behind. */
    private ExpressServices dryRun() {
        ApiContext copy = context.in(new DryRunLog(log.fresh()));
        return new ExpressServices(copy, EcsRequest.writing(copy, log.call()));
    }

    private void createDefaultCluster(@Nullable String given) {
        ClusterState state = log.fresh();
        String name = new Refs(EcsArns.of(state)).clusterName(given);
        var existing = state.clusters().get(name);
        if (name.equals(Refs.DEFAULT_CLUSTER) && (existing == null || !existing.active())) {
            new Clusters(log.part("cluster"))
                    .create(CreateClusterRequest.builder()
                            .capacityProviders("FARGATE", "FARGATE_SPOT")
                            .build());
        }
    }

    private CreateExpressGatewayServiceResponse make(CreateExpressGatewayServiceRequest request) {
        createDefaultCluster(request.cluster());
        ClusterState state = log.fresh();
        String cluster =
                new Refs(EcsArns.of(state)).cluster(state, request.cluster()).name();
        String name = request.serviceName() == null ? name() : request.serviceName();
        var key = new ServiceKey(cluster, name);
        String definition = request.taskDefinitionArn() == null
                ? register(key, ExpressConfiguration.of(request))
                : suitable(state, request.taskDefinitionArn());
        NetworkConfiguration network = network(definition, null, request.networkConfiguration());
        var create = CreateServiceRequest.builder()
                .cluster(cluster)
                .serviceName(name)
                .taskDefinition(definition)
                .launchType(LaunchType.FARGATE)
                .networkConfiguration(network)
                .tags(request.tags());
        ExpressBalancer balancer = putBalancer(key, definition, network, request.healthCheckPath());
        if (balancer != null) {
            create.loadBalancers(List.of(balancer.target()))
                    .networkConfiguration(balancer.network())
                    .healthCheckGracePeriodSeconds(ExpressBalancer.GRACE_SECONDS);
        }
        var scaling = ExpressScalingPlan.of(state.state(), key, 1, balancer != null, request.scalingTarget());
        new Services(context, log)
                .create(
                        create.desiredCount(scaling.desiredCount()).build(),
                        spec -> spec.toBuilder()
                                .resourceManagementType(ResourceManagementType.ECS)
                                .roleArn(request.infrastructureRoleArn())
                                .build());
        commit(scaling);
        return CreateExpressGatewayServiceResponse.builder()
                .service(view().of(service(key), true))
                .build();
    }

    private void commit(ExpressScalingPlan scaling) {
        if (scaling.command() != null) {
            log.part("scaling").accept(scaling.command());
        }
    }

    /** The same for each attempt of a call that a client repeats. */
    private String name() {
        Token call = log.call();
        String seed = call == null ? Long.toString(context.ids().deployment()) : call.toString();
        UUID id = UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8));
        return "express-" + id.toString().substring(0, 8);
    }

    private @Nullable NetworkConfiguration network(
            String definition,
            @Nullable NetworkConfiguration before,
            @Nullable ExpressGatewayServiceNetworkConfiguration given) {
        ClusterState state = log.fresh();
        TaskDefinitionRow row = new Refs(EcsArns.of(state)).activeDefinition(state, definition);
        return ExpressNetwork.resolve(state, row.definition(), before, given);
    }

    /** Creates or updates the service's load balancer, in a commit of its own; null if it gets none. */
    private @Nullable ExpressBalancer putBalancer(
            ServiceKey key,
            String definition,
            @Nullable NetworkConfiguration network,
            @Nullable String healthCheckPath) {
        ClusterState state = log.fresh();
        TaskDefinitionRow row = new Refs(EcsArns.of(state)).activeDefinition(state, definition);
        ExpressBalancer balancer = ExpressBalancer.plan(state, key, row.definition(), network, healthCheckPath);
        if (balancer != null) {
            log.part("ingress").accept(balancer.command());
        }
        return balancer;
    }

    private static String family(ServiceKey key) {
        String family = key.cluster() + '-' + key.name();
        return family.substring(0, Math.min(family.length(), MAX_NAME_LENGTH));
    }

    /** A revision of the service's own family, in a commit of its own. */
    private String register(ServiceKey key, ExpressConfiguration configuration) {
        String region = EcsArns.of(log.state()).realm().region();
        return new TaskDefinitions(log.part("definition"))
                .register(configuration.definition(family(key), region))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private static String suitable(ClusterState state, String given) {
        EcsArns names = EcsArns.of(state);
        TaskDefinitionRow row = new Refs(names).activeDefinition(state, given);

        if (!ExpressConfiguration.suits(row.definition())) {
            throw ApiErrors.invalid(
                    "The task definition of an Express service needs a container '%s' with one TCP port, and what Fargate requires."
                            .formatted(ExpressConfiguration.CONTAINER));
        }
        return names.taskDefinition(row.key());
    }

    public DescribeExpressGatewayServiceResponse describe(DescribeExpressGatewayServiceRequest request) {
        ClusterState state = log.fresh();
        Service service = state.services().get(key(state, request.serviceArn()));
        if (service == null || !ExpressView.isExpress(service)) {
            throw (EcsException) ResourceNotFoundException.builder()
                    .message("Service not found.")
                    .build();
        }
        boolean tagged = request.include().contains(ExpressGatewayServiceInclude.TAGS);
        return DescribeExpressGatewayServiceResponse.builder()
                .service(view().of(service, tagged))
                .build();
    }

    public UpdateExpressGatewayServiceResponse update(UpdateExpressGatewayServiceRequest request) {
        ExpressRules.check(request);
        dryRun().change(request);
        return change(request);
    }

    private UpdateExpressGatewayServiceResponse change(UpdateExpressGatewayServiceRequest request) {
        ClusterState state = log.fresh();
        ServiceKey key = key(state, request.serviceArn());
        Service service = express(state, key);
        String definition = null;
        if (request.taskDefinitionArn() != null) {
            definition = suitable(state, request.taskDefinitionArn());
        } else if (ExpressRules.describes(request) || movesToAwsvpc(service, request)) {
            definition = register(key, present(state, service).with(request));
        }
        NetworkConfiguration network = definition == null && Members.isEmpty(request.networkConfiguration())
                ? null
                : network(
                        Objects.requireNonNullElse(definition, service.spec().taskDefinition()),
                        service.spec().networkConfiguration(),
                        request.networkConfiguration());
        var update = UpdateServiceRequest.builder()
                .cluster(key.cluster())
                .service(key.name())
                .taskDefinition(definition)
                .networkConfiguration(network);
        if (definition != null || network != null || !Members.isEmpty(request.healthCheckPath())) {
            ExpressBalancer balancer = putBalancer(
                    key,
                    Objects.requireNonNullElse(definition, service.spec().taskDefinition()),
                    network == null ? service.spec().networkConfiguration() : network,
                    request.healthCheckPath());
            if (balancer != null) {
                update.loadBalancers(List.of(balancer.target())).networkConfiguration(balancer.network());
                if (service.spec().loadBalancers().isEmpty()) {
                    update.healthCheckGracePeriodSeconds(ExpressBalancer.GRACE_SECONDS);
                }
            }
        }
        boolean balanced =
                !service.spec().loadBalancers().isEmpty() || update.build().hasLoadBalancers();
        var scaling =
                ExpressScalingPlan.of(state.state(), key, service.desiredCount(), balanced, request.scalingTarget());
        if (scaling.desiredCount() != service.desiredCount()) {
            update.desiredCount(scaling.desiredCount());
        }
        new Services(context, log).update(update.build());
        commit(scaling);
        return UpdateExpressGatewayServiceResponse.builder()
                .service(view().updated(service(key)))
                .build();
    }

    /** Only the service's own task definition is changed, not one that the user has registered. */
    private static boolean movesToAwsvpc(Service service, UpdateExpressGatewayServiceRequest request) {
        return !Members.isEmpty(request.networkConfiguration())
                && service.spec().networkConfiguration() == null
                && service.primary().taskDefinition().family().equals(family(service.key()));
    }

    private static ExpressConfiguration present(ClusterState state, Service service) {
        TaskDefinitionRow row = new Refs(EcsArns.of(state))
                .activeDefinition(state, service.spec().taskDefinition());
        return ExpressConfiguration.of(row.definition());
    }

    public DeleteExpressGatewayServiceResponse delete(DeleteExpressGatewayServiceRequest request) {
        ClusterState state = log.fresh();
        ServiceKey key = key(state, request.serviceArn());
        if (!log.isRetry()) {
            express(state, key);
        }
        log.accept(new ServiceCommand.DeleteService(key, true));
        return DeleteExpressGatewayServiceResponse.builder()
                .service(view().of(service(key), false))
                .build();
    }

    private static ServiceKey key(ClusterState state, String given) {
        var refs = new Refs(EcsArns.of(state));
        List<String> parts = refs.parts(given, "service");
        if (parts.size() != 2) {
            throw ApiErrors.invalid("Invalid identifier: " + given);
        }
        return new ServiceKey(refs.cluster(state, parts.getFirst()).name(), parts.getLast());
    }

    private static Service express(ClusterState state, ServiceKey key) {
        Service service = Services.active(state, key);
        if (!ExpressView.isExpress(service)) {
            throw ApiErrors.invalid("The service %s is not an Express service.".formatted(key));
        }
        return service;
    }

    private Service service(ServiceKey key) {
        Service service = log.state().services().get(key);
        if (service == null) {
            throw ApiErrors.noService();
        }
        return service;
    }

    private ExpressView view() {
        return new ExpressView(log.state());
    }
}
