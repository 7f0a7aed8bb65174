package io.gantry.control.aws.api;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** What one AWS service runs on a node. Its state is declared separately, in the schema. */
public interface ServiceModule {
    /** The operations. APIs of different modules with the same signing name are merged. */
    default List<ServiceApi> services() {
        return List.of();
    }

    /** The operations of a module that builds on the declarations of the modules before it. */
    default List<ServiceApi> services(ApiCatalog earlier) {
        return services();
    }

    /** The controllers of the home account and region. */
    default List<Controller> controllers() {
        return List.of();
    }

    /** The endpoints that stream request or response bodies. */
    default List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of();
    }

    /** What it answers to {@link io.gantry.control.aws.NodePeers other nodes}, by the name of the call. */
    default Map<String, Function<JsonNode, byte[]>> peerCalls() {
        return Map.of();
    }

    /** The content that the rows of one account and region use. All other content is deleted. */
    default Stream<Content> contents(State region) {
        return Stream.empty();
    }

    /** Whether it may still add rows for old content, after a restore. Nothing is deleted meanwhile. */
    default boolean mayAdoptContent(State region) {
        return false;
    }

    /** What can run out or expire in any account and region, besides the quotas of tables. */
    default Stream<Headroom> headroom(State root) {
        return Stream.empty();
    }

    /** The same for what only this node knows. */
    default Stream<Headroom> ownHeadroom() {
        return Stream.empty();
    }

    /** The ARNs of the resources in one account and region that ask for encryption and are stored without it. */
    default Stream<String> unencrypted(EncryptionWaiver kind, State root, State region) {
        return Stream.empty();
    }

    /** Whether the operator can waive a name that is not a member of a request. */
    default boolean canWaive(String name) {
        return false;
    }

    /** The resources of one account and region that rely on such a waiver. May block. */
    default Stream<String> relyingOn(String waiver, State region) {
        return Stream.empty();
    }
}
