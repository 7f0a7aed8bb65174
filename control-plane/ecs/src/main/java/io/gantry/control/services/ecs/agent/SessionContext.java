package io.gantry.control.services.ecs.agent;

import io.gantry.common.check.Check;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.agent.payload.PublicS3Endpoint;
import io.gantry.control.services.ecs.agent.payload.RoleValidator;
import io.gantry.control.services.ecs.auth.VolumeRights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Dependencies that a node's sessions of one account and region share.
 *
 * @param root has the whole installation
 * @param region null for home
 */
record SessionContext(
        Replica root,
        @Nullable AccountRegion region,
        Replica replica,
        CommandLog commands,
        Clock clock,
        Timers timers,
        String node,
        RoleValidator roles,
        VolumeRights volumeRights,
        NetworkRenderer networks,
        LargeTransfers transfers,
        Map<InstallationIdentity, Payloads> payloads,
        CommandLog rootCommands,
        List<VolumeWork> volumeWork,
        UnknownFileSystems unknownFileSystems,
        AtomicReference<@Nullable PublicS3Endpoint> publicEndpoint) {

    SessionContext(
            Replica replica,
            CommandLog commands,
            Clock clock,
            Timers timers,
            String node,
            boolean strictRoles,
            CertificateKeys certificates) {
        this(
                replica,
                null,
                replica,
                commands,
                clock,
                timers,
                node,
                new RoleValidator(replica, strictRoles),
                new VolumeRights(replica, clock, strictRoles),
                new NetworkRenderer(certificates),
                new LargeTransfers(replica, clock, timers),
                new HashMap<>(),
                commands,
                new CopyOnWriteArrayList<>(),
                new UnknownFileSystems(clock),
                new AtomicReference<>());
    }

    SessionContext in(AccountRegion namespace) {
        return replica.state().isHome(namespace)
                ? this
                : new SessionContext(
                        root,
                        namespace,
                        replica.in(namespace),
                        commands.within(namespace),
                        clock,
                        timers,
                        node,
                        roles,
                        volumeRights,
                        networks,
                        transfers,
                        payloads,
                        rootCommands,
                        volumeWork,
                        unknownFileSystems,
                        publicEndpoint);
    }

    /** The sessions' account and region in a root state. */
    State select(State installation) {
        return region == null ? installation : installation.in(region);
    }

    /** The renderer for the tasks of a state. It is cached, as consecutive tasks mostly share a definition. */
    Payloads payloads(ClusterState state) {
        return payloads.computeIfAbsent(Check.present(state.realm(), "realm"), Payloads::new);
    }
}
