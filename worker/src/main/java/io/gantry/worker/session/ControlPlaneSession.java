package io.gantry.worker.session;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.acs.TcsMessage;
import io.gantry.common.acs.TcsMessage.GantryTrafficMessage;
import io.gantry.common.acs.WorkerDeregistration;
import io.gantry.common.acs.WorkerRestart;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.worker.core.TaskReport;
import io.gantry.worker.journal.JournalException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Registers a worker in its cluster and maintains its connections. Call its methods on the given loop. */
public final class ControlPlaneSession {
    private static final Logger log = LoggerFactory.getLogger(ControlPlaneSession.class);

    private static final String DEFAULT_CLUSTER = "default";

    private final SessionParts parts;
    private final AcsChannel acs;
    private final TcsChannel tcs;
    private final StateReporter reporter;
    private final Backoff registrationBackoff;
    private String lastLoggedError = "";
    private boolean stopped;
    private SessionSettings wanted;

    /** What the registration that is in progress, or the last one, said. */
    private @Nullable SessionSettings sent;

    private boolean registering = true;
    private boolean opened;
    private Runnable whenRegistered = () -> {};

    public ControlPlaneSession(
            SessionSettings settings,
            Transport transport,
            RequestSigner signer,
            Clock clock,
            Timers timers,
            RandomGenerator random,
            WorkerTasks tasks) {
        FrontEnd frontEnd = new FrontEnd(transport, signer, clock, timers, settings.endpoints());
        parts = new SessionParts(settings, frontEnd, transport, signer, clock, timers, tasks);
        acs = new AcsChannel(parts, new Backoff(random));
        tcs = new TcsChannel(parts, new Backoff(random), () -> id(random));
        reporter = new StateReporter(frontEnd, timers, () -> new Backoff(random), settings.cluster(), tasks);
        registrationBackoff = new Backoff(random);
        wanted = settings;
        frontEnd.onRevoked(this::revoked);
    }

    /** The control plane counts this worker's tasks as stopped, and is replacing them. */
    private void revoked() {
        if (stopped) {
            return;
        }
        log.error(
                "this worker was revoked: it stops its tasks and does not connect again; to use the machine again, stop the worker, empty its data directory and give it a new key");
        stop();
        parts.tasks()
                .assign(parts.tasks().wantedRunning().stream()
                        .map(AcsTask::stop)
                        .toList());
    }

    private static String id(RandomGenerator random) {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return UUID.nameUUIDFromBytes(new String(bytes, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Registers, then keeps both sockets open until {@link #stop}. */
    public void start() {
        if (stopped) {
            return;
        }
        registering = true;
        sent = wanted;
        parts.frontEnd()
                .call(
                        "RegisterContainerInstance",
                        Requests.register(
                                wanted, parts.tasks().agentId(), parts.tasks().containerInstanceArn()),
                        this::registrationAnswered);
    }

    /** Adds or removes a capability, and registers again if that changes anything. */
    public void setCapability(String name, boolean present) {
        wanted = wanted.withCapability(name, present);
        registerIfChanged();
    }

    /** Answers true when the nodes know of the restart, and false at once if not registered. */
    public void announceRestart(Consumer<Boolean> confirmed) {
        if (!opened || stopped) {
            confirmed.accept(false);
            return;
        }
        whenRegistered = () -> confirmed.accept(true);
        setCapability(WorkerRestart.ATTRIBUTE, true);
    }

    private void registerIfChanged() {
        if (registering) {
            return;
        }
        if (wanted.equals(sent)) {
            whenRegistered.run();
        } else {
            start();
        }
    }

    /** Where the EFS file systems go whose data is to be deleted. */
    public void sendDeletionsTo(Consumer<List<FileSystemKey>> receiver) {
        acs.sendDeletionsTo(receiver);
    }

    /** Where the addresses of the nodes go, with each heartbeat. */
    public void sendNodesTo(Consumer<List<String>> receiver) {
        acs.sendNodesTo(receiver);
    }

    /** Where the images that managed tasks need go. */
    public void sendImagesTo(Consumer<List<String>> receiver) {
        acs.sendImagesTo(receiver);
    }

    /** Where the images to pull ahead of their tasks go. */
    public void sendPrefetchesTo(Consumer<List<ImagePull>> receiver) {
        acs.sendPrefetchesTo(receiver);
    }

    /** Sends the status of the pulls that deployments wait for, if there is a connection. */
    public void reportPrefetches(List<ImagePull.Status> pulls) {
        acs.send(new AcsMessage.GantryPrefetchStatusMessage(pulls));
    }

    private void registrationAnswered(FrontEnd.Answer answer) {
        switch (answer) {
            case FrontEnd.Answer.Success(JsonNode body) -> {
                String arn = body.path("containerInstance")
                        .path("containerInstanceArn")
                        .asString("");
                if (arn.isEmpty()) {
                    again("the control plane answered a registration without a name");
                } else {
                    registered(arn);
                }
            }
            case FrontEnd.Answer.Refused(var code, var _) when isDefaultClusterMissing(code) -> createCluster();
            case FrontEnd.Answer.Refused(var code, var message) -> {
                if (message.contains(WorkerDeregistration.NOTICE)) {
                    parts.tasks().stopServiceTasks();
                }
                String why = parts.tasks().containerInstanceArn() == null
                        ? code + ": " + message
                        : "%s: %s (if the control plane was restored from a backup that is older than this worker, give it a key from \"gantry workers create-key NAME --instance %s\"; to make it a new worker, stop it and empty its data directory, which deletes its volumes)"
                                .formatted(code, message, parts.tasks().containerInstanceArn());
                again(why);
            }
            case FrontEnd.Answer.Unavailable(var why) -> again(why);
        }
    }

    private boolean isDefaultClusterMissing(String code) {
        return code.equals("ClusterNotFoundException")
                && parts.settings().cluster().equals(DEFAULT_CLUSTER)
                && parts.tasks().containerInstanceArn() == null;
    }

    /** Amazon's agent, too, creates the default cluster, and no other one. */
    private void createCluster() {
        parts.frontEnd().call("CreateCluster", Requests.createCluster(DEFAULT_CLUSTER), answer -> {
            switch (answer) {
                case FrontEnd.Answer.Success _ -> start();
                case FrontEnd.Answer.Refused(var code, var message) -> again(code + ": " + message);
                case FrontEnd.Answer.Unavailable(var why) -> again(why);
            }
        });
    }

    private void registered(String arn) {
        if (stopped) {
            return;
        }
        try {
            parts.tasks().registered(arn);
        } catch (JournalException failure) {
            again(String.valueOf(failure.getMessage()));
            return;
        }
        log.atInfo()
                .addKeyValue("instance", arn)
                .addKeyValue("cluster", parts.settings().cluster())
                .log("registered");
        if (!opened) {
            opened = true;
            reporter.open();
            tcs.link().connect();
            acs.link().connect();
        }
        registering = false;
        registrationBackoff.reset();
        registerIfChanged();
    }

    private void again(String why) {
        if (stopped) {
            return;
        }
        if (!why.equals(lastLoggedError)) {
            lastLoggedError = why;
            log.atWarn().addKeyValue("error", why).log("cannot register, trying on");
        }
        parts.timers().after(registrationBackoff.next(), this::start);
    }

    /** Reports until it is acknowledged, over whichever node answers. */
    public void report(TaskReport report) {
        if (report.isFailure()) {
            tcs.status().beforeFailure(() -> reporter.submit(report));
        } else {
            reporter.submit(report);
        }
    }

    /** How to find out whether the worker is impaired; set before the session starts. */
    public void probeWith(ImpairmentProbe probe) {
        tcs.status().use(probe);
    }

    /** Remembers the fullest disk for the next regular report. */
    public void diskMeasured(long bytes, long freeBytes) {
        tcs.diskMeasured(new TcsMessage.GantryDiskMessage(bytes, freeBytes));
    }

    /** A health check of the task has come to another result. */
    public void healthChanged(String taskArn) {
        tcs.healthChanged(taskArn);
    }

    /** Sends the status of the balancer nodes, if there is a connection. */
    public void report(AcsMessage.GantryBalancerMessage status) {
        acs.report(status);
    }

    /** Sends the status of volumes and jobs, if there is a connection. */
    public void report(AcsMessage.GantryVolumeStatusMessage status) {
        acs.send(status);
    }

    /** Sends the status of faults, if there is a connection. */
    public void report(AcsMessage.GantryFaultStatusMessage status) {
        acs.send(status);
    }

    /** Says that a draining task is idle, if there is a connection. */
    public void report(AcsMessage.GantryIdleTaskMessage idle) {
        acs.send(idle);
    }

    /** Sends the directories of file systems, if there is a connection. */
    public void report(AcsMessage.GantryFileSystemListMessage directories) {
        acs.send(directories);
    }

    /** Where the desired faults go. */
    public void sendFaultsTo(Consumer<List<DesiredFault>> receiver) {
        acs.sendFaultsTo(receiver);
    }

    /** Sends what the proxies counted, if there is a connection. */
    public void report(GantryTrafficMessage traffic) {
        tcs.send(traffic);
    }

    /** Sends the results of the host checks, if there is a connection. */
    public void report(TcsMessage.GantryCheckReportMessage results) {
        tcs.send(results);
    }

    /** Where the answers to those results go. */
    public void sendPlansTo(Consumer<TcsMessage.GantryProbePlanMessage> receiver) {
        tcs.sendPlansTo(receiver);
    }

    /** Whether the control plane can send work. May be called from any thread. */
    public boolean isConnected() {
        return acs.isOpen();
    }

    /** Closes the sockets. Reports that are under way are left to the next start. */
    public void stop() {
        stopped = true;
        reporter.close();
        acs.link().stop();
        tcs.link().stop();
    }
}
