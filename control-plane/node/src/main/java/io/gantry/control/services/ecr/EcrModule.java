package io.gantry.control.services.ecr;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.api.EcrPermissions;
import io.gantry.control.services.ecr.api.EcrRequests;
import io.gantry.control.services.ecr.api.Images;
import io.gantry.control.services.ecr.api.Registries;
import io.gantry.control.services.ecr.api.Repositories;
import io.gantry.control.services.ecr.api.RepositoryPolicies;
import io.gantry.control.services.ecr.api.RepositoryTags;
import io.gantry.control.services.ecr.controller.LifecycleLoop;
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
        NodeContext node,
        List<PrincipalSource> principals,
        URI url,
        Function<State, Stream<String>> targets)
        implements ServiceModule {
    private RepositoryAccess access() {
        return new RepositoryAccess(node, new Authorizer(node.replica(), node.clock(), principals));
    }

    @Override
    public List<Api> apis() {
        var operations =
                new Operations(
                        node,
                        Api.json("ecr", "AmazonEC2ContainerRegistry_V20150921")
                                .violations(
                                        all ->
                                                AwsErrors.of(
                                                        "InvalidParameterException",
                                                        String.join("; ", all))));
        var requests = new EcrRequests(access(), url);
        new Registries(requests).serve(operations);
        new Repositories(requests).serve(operations);
        new RepositoryPolicies(requests).serve(operations);
        new Images(requests).serve(operations);
        RepositoryTags.serve(operations);
        return List.of(operations.api());
    }

    @Override
    public Permissions permissions() {
        return EcrPermissions.declare();
    }

    @Override
    public List<Controller> controllers() {
        return List.of(LifecycleLoop.of(node, targets));
    }

    @Override
    public List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of(
                new RegistryEndpoint(
                        access(),
                        new Callers(node.replica(), node.clock(), principals),
                        url.getAuthority(),
                        context));
    }

    @Override
    public Stream<Content> contents(State region) {
        return EcrState.contents(region);
    }
}
