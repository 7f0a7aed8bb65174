package io.gantry.control.services.ecs.api.daemon;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.DeploymentListing;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.ArrayList;
import software.amazon.awssdk.services.ecs.model.DaemonDeployment;
import software.amazon.awssdk.services.ecs.model.DaemonRevision;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonDeploymentsResponse;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRevisionsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRevisionsResponse;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.ListDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonDeploymentsResponse;

/** The operations on deployments and revisions of managed daemons. */
public final class DaemonDeployments {
    private final EcsRequest log;

    public DaemonDeployments(EcsRequest log) {
        this.log = log;
    }

    /** Those of a daemon that was deleted are listed as long as they are kept. */
    public ListDaemonDeploymentsResponse list(ListDaemonDeploymentsRequest request) {
        ClusterState state = log.fresh();
        ServiceKey key = new DaemonRefs(state).daemon(request.daemonArn());
        new Refs(EcsArns.of(state)).cluster(state, key.cluster());
        if (state.managed().daemons().get(key) == null
                && state.managed().deploymentsOf(key).findFirst().isEmpty()) {
            throw ApiErrors.invalid("The specified daemon wasn't found.");
        }
        var page = new DeploymentListing(request.statusAsStrings(), request.createdAt())
                .page(
                        "MDD",
                        key,
                        request.maxResults(),
                        request.nextToken(),
                        state.managed().deploymentsOf(key),
                        each -> new DeploymentListing.Position(
                                each.times().created(), each.key().id()),
                        each -> each.status().name());
        var view = new DaemonView(state);
        return ListDaemonDeploymentsResponse.builder()
                .daemonDeployments(page.rows().stream().map(view::brief).toList())
                .nextToken(page.nextToken())
                .build();
    }

    public DescribeDaemonDeploymentsResponse describe(DescribeDaemonDeploymentsRequest request) {
        DeploymentListing.checkCount("daemonDeploymentArns", request.daemonDeploymentArns());
        ClusterState state = log.fresh();
        var refs = new DaemonRefs(state);
        var view = new DaemonView(state);
        var found = new ArrayList<DaemonDeployment>();
        var failures = new ArrayList<Failure>();
        for (String given : request.daemonDeploymentArns()) {
            ManagedDeployment row = state.managed().deployments().get(refs.deployment(given));
            if (row == null) {
                failures.add(Views.missing(given));
            } else {
                found.add(view.of(row));
            }
        }
        return DescribeDaemonDeploymentsResponse.builder()
                .daemonDeployments(found)
                .failures(failures)
                .build();
    }

    public DescribeDaemonRevisionsResponse revisions(DescribeDaemonRevisionsRequest request) {
        DeploymentListing.checkCount("daemonRevisionArns", request.daemonRevisionArns());
        ClusterState state = log.fresh();
        var refs = new DaemonRefs(state);
        var view = new DaemonView(state);
        var found = new ArrayList<DaemonRevision>();
        var failures = new ArrayList<Failure>();
        for (String given : request.daemonRevisionArns()) {
            ManagedRevision.Key key = refs.revision(given);
            ManagedRevision row =
                    key == null ? null : state.managed().revisions().get(key);
            if (row == null) {
                failures.add(Views.missing(given));
            } else {
                found.add(view.of(row));
            }
        }
        return DescribeDaemonRevisionsResponse.builder()
                .daemonRevisions(found)
                .failures(failures)
                .build();
    }
}
