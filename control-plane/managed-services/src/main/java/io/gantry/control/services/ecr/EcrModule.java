package io.gantry.control.services.ecr;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.api.EcrRequests;
import io.gantry.control.services.ecr.api.ImageApi;
import io.gantry.control.services.ecr.api.RegistryApi;
import io.gantry.control.services.ecr.api.RepositoryApi;
import io.gantry.control.services.ecr.api.RepositoryPolicyApi;
import io.gantry.control.services.ecr.controller.LifecycleLoop;
import io.gantry.control.services.ecr.controller.PushedImageLoop;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.registry.RegistryEndpoint;
import io.gantry.control.services.ecr.store.RepositoryAccess;
import java.net.URI;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves ECR and the OCI distribution API.
 *
 * @param url where clients reach the API port
 * @param targets the task definitions that the rules and schedules of a region name
 */
public record EcrModule(
        NodeContext node, List<PrincipalSource> principals, URI url, Function<State, Stream<String>> targets)
        implements ServiceModule {
    private RepositoryAccess access() {
        return new RepositoryAccess(node, new Authorizer(node.replica(), node.clock(), principals));
    }

    @Override
    public List<ServiceApi> services() {
        Api protocol = Api.json("ecr", "AmazonEC2ContainerRegistry_V20150921")
                .violations(all -> EcrRequests.INVALID.apply(String.join("; ", all)));
        var service = ServiceApi.regional(node, protocol);
        var requests = new EcrRequests(access(), url);
        new RegistryApi(requests).declare(service);
        new RepositoryApi(requests).declare(service);
        new RepositoryPolicyApi(requests).declare(service);
        new ImageApi(requests).declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(LifecycleLoop.of(node, targets), PushedImageLoop.of(node));
    }

    @Override
    public List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of(new RegistryEndpoint(
                access(), new Callers(node.replica(), node.clock(), principals), url.getAuthority(), context));
    }

    @Override
    public Stream<Content> contents(State region) {
        return EcrState.contents(region);
    }
}
