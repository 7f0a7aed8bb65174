package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.WorkerAttributes;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2Ids;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;

/** Declares operations, each with the {@link Members} that it accepts, and commits their edits. */
public final class Ec2Operations {
    private static final int MAX_ATTEMPTS = 100;

    /** Plans the creation of a resource with a given id. */
    interface Creation<Q> {
        void plan(Edit edit, Q request, String id);
    }

    private final ServiceApi service;

    private Ec2Operations(ServiceApi service) {
        this.service = service.rejectsWith(UNSUPPORTED);
    }

    /** Declares all of EC2. */
    public static void declare(ServiceApi service, InstanceSource source, WorkerAttributes workers) {
        var ec2 = new Ec2Operations(service);
        var zones = new AvailabilityZones(source);
        zones.serve(ec2);
        Instances.serve(ec2, source);
        Vpcs.serve(ec2);
        Subnets.serve(ec2, zones);
        RouteTables.serve(ec2);
        Routes.serve(ec2);
        InternetGateways.serve(ec2);
        NatGateways.serve(ec2);
        ElasticIps.serve(ec2);
        SecurityGroups.serve(ec2);
        SecurityGroupRules.serve(ec2);
        NetworkAcls.serve(ec2);
        VpcEndpoints.serve(ec2);
        NetworkInterfaces.serve(ec2, source);
        LaunchTemplates.serve(ec2);
        InstanceTypeReads.serve(ec2);
        EbsVolumes.serve(ec2, zones, workers);
        EbsSnapshots.serve(ec2);
        Regions.serve(ec2);
        Images.serve(ec2);
        PrefixLists.serve(ec2);
        KeyPairs.serve(ec2);
        FlowLogs.serve(ec2);
        Ipv6Ranges.serve(ec2);
        Peerings.serve(ec2);
        InstanceLaunches.serve(ec2, source);
        InstanceAttributes.serve(ec2);
        Tags.serve(ec2);
        Ec2Resources.all().forEach(it -> service.taggedWith(CreateTagsRequest.class, DeleteTagsRequest.class, it));
    }

    <Q extends SdkPojo> Operation<Q> reads(Class<Q> type, String members, BiFunction<Scope, Q, SdkPojo> handler) {

        Operation<Q> operation = service.read(type, (context, request) -> {
            SdkPojo response = handler.apply(Scope.current(context), request);
            stopIfDryRun(request);
            return response;
        });
        return Members.declare(operation, members);
    }

    /** Serves a listing that takes ids in one member, and returns its rows in another. */
    void lists(Class<? extends SdkPojo> type, String ids, Listing<?, ?> listing, String rows) {
        reads(type, ids, (scope, request) -> {
            var page = listing.page(scope, request, RequestMembers.texts(request, ids));
            var members = new HashMap<String, Object>(Map.of(rows, page.rows()));
            if (page.nextToken() != null) {
                members.put("NextToken", page.nextToken());
            }
            return SdkModels.response(type, members);
        });
    }

    /** Serves a write whose response only confirms it. */
    <Q extends SdkPojo> Operation<Q> writes(Class<Q> type, String members, BiConsumer<Edit, Q> plan) {
        // The SDK has two names for this member.
        var confirmation = Map.of("Return", true, "ReturnValue", true);
        return writes(type, members, plan, (_, _) -> SdkModels.response(type, confirmation));
    }

    /** Serves a write; {@code respond} gets the new state and the {@linkplain Edit#result results}. */
    <Q extends SdkPojo> Operation<Q> writes(
            Class<Q> type, String members, BiConsumer<Edit, Q> plan, BiFunction<Scope, List<String>, SdkPojo> respond) {

        return handles(type, members, (context, request) -> {
            List<String> results = commit(context, request, plan);
            return respond.apply(Scope.current(context), results);
        });
    }

    /** Serves a write whose handler calls {@link #commit} itself. */
    <Q extends SdkPojo> Operation<Q> handles(
            Class<Q> type, String members, BiFunction<RequestContext, Q, SdkPojo> handler) {
        return Members.declare(service.write(type, handler), members);
    }

    /**
     * Serves a creation. Equal requests with a client token get the same id, and create once. The resources that it
     * uses belong in {@link Operation#alsoNeeds}, so that a policy on the new resource's tags does not grant access to
     * them.
     */
    <Q extends SdkPojo> Operation<Q> creates(
            Class<Q> type,
            String members,
            String prefix,
            Creation<Q> creation,
            BiFunction<Scope, String, SdkPojo> respond) {
        BiConsumer<Edit, Q> plan = (edit, request) -> {
            String id = Members.get(request, "ClientToken", String.class) == null
                    ? edit.newId(prefix)
                    : edit.result(Ec2Ids.derive(prefix, edit.scope().context().region() + "/" + request));
            if (Ec2Resources.rowsOf(id).find(edit.scope().view(), id) == null) {
                creation.plan(edit, request, id);
            }
        };
        return writes(type, members, plan, (scope, ids) -> respond.apply(scope, ids.getFirst()))
                .creates(Ec2Resources.typeOf(prefix + '-'), _ -> "*")
                .tagsIn("TagSpecifications.Tags");
    }

    static <Q extends SdkPojo> List<String> commit(RequestContext context, Q request, BiConsumer<Edit, Q> plan) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            var edit = new Edit(Scope.current(context), request);
            Reply reply = context.earlierReply();
            if (reply == null) {
                plan.accept(edit, request);
                stopIfDryRun(request);
                Ec2Change change = edit.command();
                if (change.writes().isEmpty()) {
                    return change.ids();
                }
                reply = context.log().commit(change);
            }
            switch (reply) {
                case Ec2Change.Applied applied -> {
                    return applied.ids();
                }
                case Reply.Rejected rejected when rejected.code().equals(ResourceType.VERSION_CONFLICT) -> {}
                case Reply.Rejected rejected -> throw AwsErrors.of(rejected);
                default -> throw AwsErrors.unavailable("The change was not applied: " + reply);
            }
        }
        throw AwsErrors.of(503, "RequestLimitExceeded", "Too many concurrent changes. Please try again.");
    }

    private static void stopIfDryRun(SdkPojo request) {
        if (Objects.equals(Members.get(request, "DryRun", Boolean.class), true)) {
            throw AwsErrors.of(412, "DryRunOperation", "Request would have succeeded, but DryRun flag is set.");
        }
    }
}
