package io.gantry.control;

import io.gantry.common.io.Closer;
import io.gantry.control.admin.Advise;
import io.gantry.control.admin.DrainWorker;
import io.gantry.control.admin.FaultCalls;
import io.gantry.control.admin.InterruptWorker;
import io.gantry.control.admin.KeyCalls;
import io.gantry.control.admin.MemberCalls;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.admin.PlanCall;
import io.gantry.control.admin.RegionalCall;
import io.gantry.control.admin.RotateRootKey;
import io.gantry.control.admin.SaveSnapshot;
import io.gantry.control.admin.SecretsKeyCalls;
import io.gantry.control.admin.Summary;
import io.gantry.control.admin.TransferLeadership;
import io.gantry.control.admin.Why;
import io.gantry.control.admin.backup.BackupScheduler;
import io.gantry.control.admin.backup.BackupWriter;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.events.EventLog;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.metrics.Metrics;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.operator.SensitiveCall;
import io.gantry.control.peer.EventPeers;
import io.gantry.control.peer.KeyPeers;
import io.gantry.control.peer.KeyReplication;
import io.gantry.control.peer.PeerCalls;
import io.gantry.control.security.ApiSecurity;
import io.gantry.control.security.TlsCalls;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Creates the operator calls and downloads of a node, by name. */
record OperatorWiring(
        ControlPlaneConfig config,
        RaftNode raft,
        NodeContext context,
        PeerCalls peerCalls,
        List<ServiceModule> modules) {
    Map<String, OperatorCall> calls(PeerClient client, ApiSecurity security, KeyReplication keys) {
        CommandLog commands = context.commands();
        RandomGenerator random = context.random();
        var members = new MemberCalls(raft.membership(), client);
        Map<String, OperatorCall> calls = new HashMap<>(members.byName());
        calls.put("transfer-leadership", new TransferLeadership(raft.handover(), context.clock()));
        calls.put("summary", new RegionalCall(raft, commands, (own, _) -> new Summary(own)));
        calls.put("why", new RegionalCall(raft, commands, (own, _) -> new Why(own)));
        calls.put(
                "plan",
                new RegionalCall(
                        raft, commands, (own, _) -> new PlanCall(own, context.ids(), random)));
        calls.put(
                "interrupt",
                new RegionalCall(raft, commands, (_, own) -> new InterruptWorker(own)));
        calls.put("drain", new RegionalCall(raft, commands, (_, own) -> new DrainWorker(own)));
        calls.putAll(new KeyCalls(raft, commands, random).byName());
        calls.putAll(new FaultCalls(raft, commands, Modules.apis(modules), random).byName());
        calls.putAll(new SecretsKeyCalls(context).byName());
        calls.put(
                "advise",
                new RegionalCall(
                        raft,
                        commands,
                        (own, _) -> new Advise(own, context.metrics(), context.clock())));

        calls.put(
                "rotate-root-key",
                new SensitiveCall(
                        new RotateRootKey(raft, commands, random),
                        Set.of("id", "replacedId", "graceSeconds")));
        calls.putAll(TlsCalls.byName(config, raft, members, security, peerCalls));
        calls.put(KeyPeers.CALL, new SensitiveCall(peerCalls.restrictCall(keys), Set.of()));
        return calls;
    }

    /** Also opens the event log and starts scheduled backups. */
    Map<String, OperatorDownload> downloads(EventLog events, Metrics metrics, Closer closer)
            throws IOException {
        Map<String, OperatorDownload> downloads =
                new HashMap<>(
                        events.open(
                                config.dataDirectory().resolve("events"),
                                config.records().eventRetention(),
                                config.records().eventSpace(),
                                caller -> Callers.realm(raft.state(), caller),
                                new EventPeers(peerCalls)));
        downloads.computeIfPresent(
                EventPeers.CALL, (_, copies) -> peerCalls.restrictDownload(copies));
        downloads.put("snapshot", closer.on(new SaveSnapshot(raft, context.clock())));
        var backups =
                new BackupScheduler(
                        new BackupWriter(
                                context, raft::snapshot, state -> Modules.blobs(modules, state)),
                        config.storage().backups());
        closer.on(backups).start();
        metrics.gauges(backups.gauges());
        downloads.put("create-backup", backups);
        return downloads;
    }
}
