package io.gantry.control.services.ecs.api.service;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.Pages;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.FallbackRules;
import io.gantry.control.services.ecs.api.common.LaunchVolumeRules;
import io.gantry.control.services.ecs.api.common.NetworkRules;
import io.gantry.control.services.ecs.api.common.Placement;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Roles;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.common.Tokens;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.iam.core.IamState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteServiceResponse;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesResponse;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.ListServicesRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesResponse;
import software.amazon.awssdk.services.ecs.model.ResourceManagementType;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.ServiceField;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;

/** The operations on services. */
public final class Services {

    private static final int DEFAULT_PAGE_SIZE = 10;
    private static final int MAX_PAGE_SIZE = 100;
    private static final int MAX_DESCRIBED = 10;

    /** A service in the middle of a roll-out changes many times a second. */
    private static final int MAX_ATTEMPTS = 20;

    private final ApiContext context;
    private final EcsRequest log;

    public Services(ApiContext context, EcsRequest log) {
        this.context = context;
        this.log = log;
    }

    public CreateServiceResponse create(CreateServiceRequest request) {
        return create(request, UnaryOperator.identity());
    }

    /**
     * Creates a service.
     *
     * @param more adds what the request has no members for
     */
    public CreateServiceResponse create(
            CreateServiceRequest request, UnaryOperator<software.amazon.awssdk.services.ecs.model.Service> more) {
        ServiceRules.check(request);
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        Cluster cluster = new Refs(names).cluster(state, request.cluster());
        var key = new ServiceKey(cluster.name(), request.serviceName());
        boolean external = ExternalRules.isExternal(request.deploymentController());
        TaskDefinitionRow row = external ? null : new Refs(names).activeDefinition(state, request.taskDefinition());
        var spec = row == null
                ? ExternalRules.withoutTaskSetMembers(ServiceRules.spec(request, null, names.root()))
                : ServiceConnectRules.configured(
                        state, cluster, spec(state, request, cluster, row), request.serviceConnectConfiguration());
        spec = LaunchVolumeRules.ofService(state, spec, request.volumeConfigurations(), row);
        if (Roles.given(request.role()) != null) {
            Roles.check(request.role(), ApiErrors::invalid);
            String role = IamState.roleArn(names.realm().account(), request.role());
            spec = spec.toBuilder().roleArn(role).build();
        }
        CodeDeployRules.validate(spec);
        if (row != null) {
            LoadBalancerRules.validate(state, spec, row.definition());
            ServiceConnectRules.validate(spec, row.definition());
            RegistryRules.validate(state, spec.serviceRegistries(), row.definition());
        }
        log.acceptDeployment(
                new ServiceCommand.CreateService(
                        key,
                        RebalancingRules.begin(more.apply(spec), request.availabilityZoneRebalancing()),
                        Objects.requireNonNullElse(request.desiredCount(), 0),
                        Tags.checked(request.tags(), GantryTag.Place.SERVICE),
                        row == null ? null : row.key(),
                        external ? 0 : context.ids().deployment(),
                        Tokens.of("CreateService", cluster.name(), request.clientToken(), 36),
                        JsonForm.fingerprint(request)),
                row == null ? null : row.key());
        return CreateServiceResponse.builder().service(describe(key, true)).build();
    }

    private static software.amazon.awssdk.services.ecs.model.Service spec(
            ClusterState state, CreateServiceRequest request, Cluster cluster, TaskDefinitionRow row) {
        EcsArns names = EcsArns.of(state);
        Placement.checkTogether(row.definition(), request.placementConstraints());
        ServiceCapacity capacity = ServiceCapacity.of(request, cluster, row.definition());
        FallbackRules.check(request.tags(), GantryTag.Place.SERVICE, capacity.choice(), cluster);
        return capacity.on(ServiceRules.spec(request, names.taskDefinition(row.key()), names.root())).toBuilder()
                .networkConfiguration(
                        NetworkRules.check(state, request.networkConfiguration(), row.definition(), capacity.choice()))
                .build();
    }

    private software.amazon.awssdk.services.ecs.model.Service describe(ServiceKey key, boolean tagged) {
        ClusterState state = log.state();
        Service service = state.services().get(key);
        if (service == null) {
            throw ApiErrors.noService();
        }
        return new ServiceView(state).of(service, tagged);
    }

    public UpdateServiceResponse update(UpdateServiceRequest request) {
        ClusterState state = log.fresh();
        for (int tries = 0; tries < MAX_ATTEMPTS; tries++) {
            ServiceCommand.UpdateService update = ServiceUpdates.command(state, request, context.ids());
            TaskDefinitionKey definition = update.taskDefinition();
            Reply reply = onlyScales(request) && !namesExecutionRole(state, update.service())
                    ? log.commitKeepingLaunchingPrincipal(update)
                    : request.taskDefinition() == null || definition == null
                            ? log.commit(update)
                            : log.deploy(update, definition);
            if (!(reply instanceof Refused refused && refused.cause() == Cause.STALE)) {
                ApiErrors.check(reply);
                return UpdateServiceResponse.builder()
                        .service(describe(update.service(), false))
                        .build();
            }
            state = log.state();
        }
        throw ApiErrors.unavailable("The service keeps changing. Please try again.");
    }

    /** Whether a request sets nothing but the desired count. An empty list or false is a change. */
    public static boolean onlyScales(UpdateServiceRequest request) {
        return !Boolean.TRUE.equals(request.forceNewDeployment())
                && request.equalsBySdkFields(UpdateServiceRequest.builder()
                        .cluster(request.cluster())
                        .service(request.service())
                        .desiredCount(request.desiredCount())
                        .forceNewDeployment(request.forceNewDeployment())
                        .build());
    }

    private static boolean namesExecutionRole(ClusterState state, ServiceKey key) {
        return active(state, key).deployments().stream()
                .map(each -> state.taskDefinitions().get(each.taskDefinition()))
                .anyMatch(row -> row != null && Roles.given(row.definition().executionRoleArn()) != null);
    }

    static Service active(ClusterState state, ServiceKey key) {
        Service service = state.services().get(key);
        if (service == null) {
            throw ApiErrors.noService();
        }
        if (!service.active()) {
            throw ApiErrors.of(new Refused(Cause.SERVICE_NOT_ACTIVE, "Service was not ACTIVE."));
        }
        return service;
    }

    public DeleteServiceResponse delete(DeleteServiceRequest request) {
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        String cluster = refs.cluster(state, request.cluster()).name();
        ServiceKey key = refs.service(cluster, request.service());
        log.accept(new ServiceCommand.DeleteService(key, Boolean.TRUE.equals(request.force())));
        return DeleteServiceResponse.builder().service(describe(key, false)).build();
    }

    public DescribeServicesResponse describe(DescribeServicesRequest request) {
        if (request.services().isEmpty()) {
            throw ApiErrors.invalid("Services cannot be empty.");
        }
        if (request.services().size() > MAX_DESCRIBED) {
            throw ApiErrors.invalid("Services cannot have more than 10 elements.");
        }
        ApiErrors.checkModel(request, ApiErrors::invalid);
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        String cluster = refs.cluster(state, request.cluster()).name();
        boolean tagged = request.include().contains(ServiceField.TAGS);
        var view = new ServiceView(state);
        var found = new ArrayList<software.amazon.awssdk.services.ecs.model.Service>();
        var failures = new ArrayList<Failure>();
        for (String given : request.services()) {
            ServiceKey key = refs.service(cluster, given);
            Service service = state.services().get(key);
            if (service == null) {
                failures.add(Views.missing(names.service(key)));
            } else {
                found.add(view.of(service, tagged));
            }
        }
        return DescribeServicesResponse.builder()
                .services(found)
                .failures(failures)
                .build();
    }

    public ListServicesResponse list(ListServicesRequest request) {
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        String cluster = new Refs(names).cluster(state, request.cluster()).name();
        var pages = Pages.of(
                ApiErrors::invalid,
                DEFAULT_PAGE_SIZE,
                MAX_PAGE_SIZE,
                request.maxResults(),
                request.nextToken(),
                List.of(
                        "S",
                        cluster,
                        String.valueOf(request.launchTypeAsString()),
                        String.valueOf(request.schedulingStrategyAsString()),
                        String.valueOf(request.resourceManagementTypeAsString())));
        String last = pages.last(name -> name);
        Stream<Service> rows = state.servicesOf(cluster)
                .filter(service -> last == null || service.key().name().compareTo(last) > 0)
                .filter(service -> service.active() && matches(service, request));
        var page = pages.cut(rows, service -> service.key().name());
        return ListServicesResponse.builder()
                .serviceArns(page.rows().stream()
                        .map(each -> names.service(each.key()))
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean matches(Service service, ListServicesRequest request) {
        SchedulingStrategy scheduling = request.schedulingStrategy();
        return (request.launchType() == null
                        || request.launchTypeAsString().equals(Launches.launchType(service.spec())))
                && (scheduling == null || scheduling == service.spec().schedulingStrategy())
                && (request.resourceManagementType() == null
                        || ExpressView.isExpress(service)
                                == (request.resourceManagementType() == ResourceManagementType.ECS));
    }
}
