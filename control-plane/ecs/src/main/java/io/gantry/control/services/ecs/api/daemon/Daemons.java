package io.gantry.control.services.ecs.api.daemon;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.Pages;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.common.Tokens;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.command.DaemonCommand;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.CreateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.CreateDaemonResponse;
import software.amazon.awssdk.services.ecs.model.DaemonSummary;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonResponse;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonResponse;
import software.amazon.awssdk.services.ecs.model.ListDaemonsRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonsResponse;
import software.amazon.awssdk.services.ecs.model.UpdateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.UpdateDaemonResponse;

/** The operations on managed daemons. */
public final class Daemons {
    private static final int PAGE = 100;
    private static final int MAX_TOKEN_LENGTH = 36;

    private final ApiContext context;
    private final EcsRequest log;

    public Daemons(ApiContext context, EcsRequest log) {
        this.context = context;
        this.log = log;
    }

    public CreateDaemonResponse create(CreateDaemonRequest request) {
        if (!Refs.NAME.matcher(request.daemonName()).matches()) {
            throw ApiErrors.invalid(
                    "The daemon name can have up to 255 letters, numbers, underscores, and" + " hyphens.");
        }
        ClusterState state = log.fresh();
        Cluster cluster = new Refs(EcsArns.of(state)).cluster(state, request.clusterArn());
        ServiceKey key = ServiceKey.ofDaemon(cluster.name(), request.daemonName());
        var given = new ManagedDaemonRules.Given(
                request.daemonTaskDefinitionArn(),
                request.capacityProviderArns(),
                request.propagateTags(),
                request.enableECSManagedTags(),
                request.enableExecuteCommand(),
                request.critical(),
                request.deploymentConfiguration());
        DaemonCommand.DaemonSpec spec = ManagedDaemonRules.spec(state, cluster, given);
        log.acceptDeployment(
                new DaemonCommand.CreateDaemon(
                        key,
                        spec,
                        Tags.checked(request.tags(), GantryTag.Place.DAEMON),
                        context.ids().deployment(),
                        Tokens.of("CreateDaemon", cluster.name(), request.clientToken(), MAX_TOKEN_LENGTH),
                        JsonForm.fingerprint(request)),
                spec.definition());
        ManagedDaemon daemon = row(key);
        EcsArns names = EcsArns.of(log.state());
        return CreateDaemonResponse.builder()
                .daemonArn(names.daemon(key))
                .status(daemon.status().name())
                .createdAt(Views.time(daemon.createdAtMillis()))
                .deploymentArn(names.daemonDeployment(key, daemon.latest()))
                .build();
    }

    private ManagedDaemon row(ServiceKey key) {
        ManagedDaemon daemon = log.state().managed().daemons().get(key);
        if (daemon == null) {
            throw ApiErrors.noDaemon("The specified daemon wasn't found.");
        }
        return daemon;
    }

    public UpdateDaemonResponse update(UpdateDaemonRequest request) {
        ClusterState state = log.fresh();
        ManagedDaemon known = new DaemonRefs(state).present(state, request.daemonArn());
        ServiceKey key = known.key();
        if (!known.active()) {
            throw ApiErrors.daemonNotActive("The specified daemon isn't active.");
        }
        Cluster cluster = new Refs(EcsArns.of(state)).cluster(state, key.cluster());
        var given = new ManagedDaemonRules.Given(
                request.daemonTaskDefinitionArn(),
                request.capacityProviderArns(),
                request.propagateTags(),
                request.enableECSManagedTags(),
                request.enableExecuteCommand(),
                request.critical(),
                request.deploymentConfiguration());
        DaemonCommand.DaemonSpec spec = ManagedDaemonRules.spec(state, cluster, given);
        log.acceptDeployment(
                new DaemonCommand.UpdateDaemon(key, spec, context.ids().deployment()), spec.definition());
        ManagedDaemon daemon = row(key);
        EcsArns names = EcsArns.of(log.state());
        return UpdateDaemonResponse.builder()
                .daemonArn(names.daemon(key))
                .status(daemon.status().name())
                .createdAt(Views.time(daemon.createdAtMillis()))
                .updatedAt(Views.time(daemon.updatedAtMillis()))
                .deploymentArn(names.daemonDeployment(key, daemon.latest()))
                .build();
    }

    /** A daemon without tasks is gone at once, so the answer is made of what was before. */
    public DeleteDaemonResponse delete(DeleteDaemonRequest request) {
        ClusterState state = log.fresh();
        var refs = new DaemonRefs(state);
        ServiceKey key = refs.daemon(request.daemonArn());
        if (log.isRetry() && state.managed().daemons().get(key) == null) {
            // The first attempt has removed the row, and its times with it.
            return DeleteDaemonResponse.builder()
                    .daemonArn(EcsArns.of(state).daemon(key))
                    .status(ManagedDaemon.Status.DELETE_IN_PROGRESS.name())
                    .build();
        }
        ManagedDaemon known = refs.present(state, request.daemonArn());
        long number = context.ids().deployment();
        log.accept(new DaemonCommand.DeleteDaemon(key, number));
        ClusterState after = log.state();
        ManagedDaemon left = after.managed().daemons().get(key);
        EcsArns names = EcsArns.of(after);
        String deployment = left == null || left.active()
                ? ManagedDeployment.Key.of(key, number).id()
                : left.latest();
        return DeleteDaemonResponse.builder()
                .daemonArn(names.daemon(key))
                .status(ManagedDaemon.Status.DELETE_IN_PROGRESS.name())
                .createdAt(Views.time(known.createdAtMillis()))
                .updatedAt(Views.time(left == null ? after.nowMillis() : left.updatedAtMillis()))
                .deploymentArn(names.daemonDeployment(key, deployment))
                .build();
    }

    public DescribeDaemonResponse describe(DescribeDaemonRequest request) {
        ClusterState state = log.fresh();
        ManagedDaemon daemon = new DaemonRefs(state).present(state, request.daemonArn());
        return DescribeDaemonResponse.builder()
                .daemon(new DaemonView(state).of(daemon))
                .build();
    }

    public ListDaemonsResponse list(ListDaemonsRequest request) {
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        String given = request.clusterArn();
        String cluster = given == null || given.isEmpty()
                ? null
                : refs.cluster(state, given).name();
        Set<String> providers = new HashSet<>();
        request.capacityProviderArns().forEach(each -> providers.add(refs.capacityProvider(each)));
        var pages = Pages.of(
                ApiErrors::invalid,
                PAGE,
                PAGE,
                request.maxResults(),
                request.nextToken(),
                List.of(
                        "MD",
                        String.valueOf(cluster),
                        providers.stream().sorted().toList()));
        ServiceKey last = pages.last(ServiceKey::parse);
        Stream<ManagedDaemon> all = cluster == null
                ? state.managed().daemons().values()
                : state.managed().daemonsOf(cluster);
        Stream<ManagedDaemon> rows = all.filter(row -> last == null || row.key().compareTo(last) > 0)
                .filter(row -> providers.isEmpty() || has(state, row, providers));
        var page = pages.cut(rows, ManagedDaemon::key);
        return ListDaemonsResponse.builder()
                .daemonSummariesList(
                        page.rows().stream().map(row -> summary(names, row)).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean has(ClusterState state, ManagedDaemon daemon, Set<String> providers) {
        ManagedRevision revision = state.managed().revision(daemon.key(), daemon.target());
        return revision != null && revision.providers().stream().anyMatch(providers::contains);
    }

    private static DaemonSummary summary(EcsArns names, ManagedDaemon daemon) {
        return DaemonSummary.builder()
                .daemonArn(names.daemon(daemon.key()))
                .status(daemon.status().name())
                .createdAt(Views.time(daemon.createdAtMillis()))
                .updatedAt(Views.time(daemon.updatedAtMillis()))
                .build();
    }
}
