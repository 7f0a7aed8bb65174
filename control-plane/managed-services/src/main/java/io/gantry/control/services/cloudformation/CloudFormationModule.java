package io.gantry.control.services.cloudformation;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.api.ChangeSetApi;
import io.gantry.control.services.cloudformation.api.DriftApi;
import io.gantry.control.services.cloudformation.api.ResourceReads;
import io.gantry.control.services.cloudformation.api.StackReads;
import io.gantry.control.services.cloudformation.api.StackWrites;
import io.gantry.control.services.cloudformation.api.TemplateApi;
import io.gantry.control.services.cloudformation.controller.StackController;
import io.gantry.control.services.cloudformation.controller.StackNotifications;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.provider.ResponseEndpoint;
import io.gantry.control.services.cloudformation.provider.SignalEndpoint;
import io.gantry.control.services.cloudformation.provider.WebhookProviders;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.types.SkipRules;
import io.gantry.control.services.cloudformation.types.TypeWaivers;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.s3.api.ObjectReader;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves CloudFormation. */
public final class CloudFormationModule implements ServiceModule {
    private final NodeContext node;
    private final Authorizer authorizer;
    private final StackDocuments documents;
    private final WebhookProviders providers;
    private final SkipRules skips;

    /**
     * Creates the service.
     *
     * @param url where the webhooks of custom resources reach the API port
     */
    public CloudFormationModule(
            NodeContext node, Authorizer authorizer, HookTargets functions, String url, SkipRules skips) {
        this.skips = skips;
        this.node = node;
        this.authorizer = authorizer;
        this.documents = new StackDocuments(node);
        this.providers = new WebhookProviders(node, documents, functions, authorizer, url);
    }

    @Override
    public List<ServiceApi> services(ApiCatalog catalog) {
        var service = ServiceApi.regional(
                        node,
                        Api.query(
                                "cloudformation", "2010-05-15", "http://cloudformation.amazonaws.com/doc/2010-05-15/"))
                .rejectsWith(path ->
                        AwsErrors.of(StackState.VALIDATION_ERROR, "Gantry does not support %s.".formatted(path)))
                .withoutWaivers();
        var templates =
                new TemplateApi(documents, new ObjectReader(node, authorizer), providers::hasWebhook, skips, catalog);
        templates.declare(service);
        new StackWrites(documents, templates).declare(service);
        new StackReads(documents).declare(service);
        new ChangeSetApi(documents, templates).declare(service);
        ResourceReads.declare(service);
        new DriftApi(documents).declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(
                StackController.controller(node, documents, skips, providers), StackNotifications.controller(node));
    }

    @Override
    public List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of(new SignalEndpoint(node), new ResponseEndpoint(node, documents));
    }

    @Override
    public Stream<Content> contents(State region) {
        return StackState.contents(region);
    }

    @Override
    public boolean canWaive(String name) {
        return TypeWaivers.canWaive(name);
    }

    @Override
    public Stream<String> relyingOn(String waiver, State region) {
        return region.get(StackState.RESOURCES)
                .values()
                .filter(row -> reliesOn(waiver, row.instances().current()))
                .flatMap(row -> Stream.ofNullable(region.get(StackState.STACKS, row.stack()))
                        .map(stack -> row.logicalId() + " of " + stack.id()));
    }

    private boolean reliesOn(String waiver, @Nullable PhysicalResource resource) {
        if (resource == null) {
            return false;
        }
        if (!waiver.startsWith(resource.type() + '.')) {
            return new TypeWaivers(List.of(waiver)).ofType(resource.type()) != null
                    && documents.attributes(resource).has(SkippedResource.REASON);
        }
        return documents
                .read(resource.properties(), ResourceInput.class)
                .written()
                .has(waiver.substring(resource.type().length() + 1));
    }
}
