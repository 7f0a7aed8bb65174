package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.state.AccountSetting;
import io.gantry.control.services.ecs.core.state.Taggable;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProviderUpdate;
import software.amazon.awssdk.services.ecs.model.CapacityProvider;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The commands about clusters, capacity providers, account settings and tags. */
public sealed interface ClusterCommand extends EcsCommand {
    /**
     * Answered by {@link Reply.Done}, also if an active cluster of that name exists already.
     *
     * @param spec what was configured, with name and tags
     */
    record CreateCluster(Cluster spec) implements ClusterCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record DeleteCluster(String name) implements ClusterCommand {}

    /**
     * Changes what a cluster was configured to. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param change settings and configuration; members that are not set stay as they are
     */
    record UpdateCluster(String name, Cluster change) implements ClusterCommand {}

    /**
     * Makes a pool of workers. Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param spec what was configured, with name and tags
     */
    record CreateCapacityProvider(CapacityProvider spec) implements ClusterCommand {}

    /**
     * Changes what a capacity provider was configured to; members that are null stay as they are. Answered by
     * {@link Reply.Done} or {@link Reply.Refused}.
     */
    record UpdateCapacityProvider(String name, AutoScalingGroupProviderUpdate change) implements ClusterCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record DeleteCapacityProvider(String name) implements ClusterCommand {}

    /**
     * Replaces the capacity providers of a cluster and the strategy for what names none. Answered by {@link Reply.Done}
     * or {@link Reply.Refused}.
     */
    record SetClusterCapacity(String cluster, List<String> providers, List<CapacityProviderStrategyItem> strategy)
            implements ClusterCommand {}

    /** Answered by {@link Reply.Done}. */
    record PutAccountSetting(AccountSetting setting) implements ClusterCommand {}

    /** Answered by {@link Reply.Done}, also if nothing was set. */
    record DeleteAccountSetting(AccountSetting.Key key) implements ClusterCommand {}

    /**
     * Adds tags to a resource; those of the same key get the new value. Answered by {@link Reply.Done} or
     * {@link Reply.Refused}.
     */
    record TagResource(Taggable resource, List<Tag> tags) implements ClusterCommand {}

    /**
     * Takes tags off a resource; keys that it does not have are passed over. Answered by {@link Reply.Done} or
     * {@link Reply.Refused}.
     */
    record UntagResource(Taggable resource, List<String> keys) implements ClusterCommand {}
}
