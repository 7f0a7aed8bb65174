package io.gantry.common.acs;

import static java.util.Objects.requireNonNull;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.Buckets;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.patch.MergePatch;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A frame of the agent communication channel. The wire's {@code type} is the record's name. */
public sealed interface AcsMessage {

    /**
     * Server to agent: still here, and please answer.
     *
     * @param gantryNodes the HOST:PORT of each node's API; only for Gantry's workers
     */
    record HeartbeatMessage(String messageId, boolean healthy, List<String> gantryNodes) implements AcsMessage {
        public HeartbeatMessage {
            requireNonNull(messageId, "messageId");
            gantryNodes = List.copyOf(gantryNodes);
        }

        public HeartbeatMessage(String messageId, boolean healthy) {
            this(messageId, healthy, List.of());
        }
    }

    /** Agent to server: the answer to a {@link HeartbeatMessage}. */
    record HeartbeatAckRequest(String messageId) implements AcsMessage {
        public HeartbeatAckRequest {
            requireNonNull(messageId, "messageId");
        }
    }

    /**
     * Server to agent: tasks to run or to stop.
     *
     * @param generatedAt milliseconds since the epoch
     * @param seqNum from the one growing counter of this container instance
     */
    record PayloadMessage(
            String messageId,
            String clusterArn,
            String containerInstanceArn,
            long generatedAt,
            long seqNum,
            @Nullable Long timeline,
            List<AcsTask> tasks)
            implements AcsMessage {
        public PayloadMessage {
            requireNonNull(messageId, "messageId");
            requireNonNull(clusterArn, "clusterArn");
            requireNonNull(containerInstanceArn, "containerInstanceArn");
            tasks = List.copyOf(tasks);
        }
    }

    /**
     * Server to agent: everything that should be running there. Answered by an {@link AckRequest} and, if something
     * else runs too, a {@link TaskStopVerificationMessage}.
     *
     * @param timeline from the one growing counter of this container instance
     */
    record TaskManifestMessage(
            String messageId,
            String clusterArn,
            String containerInstanceArn,
            long generatedAt,
            long timeline,
            List<TaskIdentifier> tasks)
            implements AcsMessage {
        public TaskManifestMessage {
            requireNonNull(messageId, "messageId");
            requireNonNull(clusterArn, "clusterArn");
            requireNonNull(containerInstanceArn, "containerInstanceArn");
            tasks = List.copyOf(tasks);
        }
    }

    /** Agent to server: these run, yet the manifest does not list them; shall I stop them? */
    record TaskStopVerificationMessage(String messageId, List<TaskIdentifier> stopCandidates) implements AcsMessage {
        public TaskStopVerificationMessage {
            requireNonNull(messageId, "messageId");
            stopCandidates = List.copyOf(stopCandidates);
        }
    }

    /** Server to agent: yes, stop these. */
    record TaskStopVerificationAck(String messageId, long generatedAt, List<TaskIdentifier> stopTasks)
            implements AcsMessage {
        public TaskStopVerificationAck {
            requireNonNull(messageId, "messageId");
            stopTasks = List.copyOf(stopTasks);
        }
    }

    /** Agent to server: the message was taken over. */
    record AckRequest(String cluster, String containerInstance, String messageId) implements AcsMessage {
        public AckRequest {
            requireNonNull(messageId, "messageId");
        }
    }

    /** Agent to server: the message was refused. */
    record NackRequest(
            String cluster,
            String containerInstance,
            String messageId,
            @Nullable String reason) implements AcsMessage {
        public NackRequest {
            requireNonNull(messageId, "messageId");
        }
    }

    /** Server to agent: credentials of a task's role. */
    record IAMRoleCredentialsMessage(
            String messageId,
            String taskArn,
            @Nullable String taskClusterArn,
            String roleType,
            AcsTask.RoleCredentials roleCredentials)
            implements AcsMessage {
        public static final String TASK_APPLICATION = "TaskApplication";
        public static final String TASK_EXECUTION = "TaskExecution";

        public IAMRoleCredentialsMessage {
            requireNonNull(messageId, "messageId");
            requireNonNull(taskArn, "taskArn");
            requireNonNull(roleType, "roleType");
            requireNonNull(roleCredentials, "roleCredentials");
        }
    }

    /** Agent to server: the credentials were stored. */
    record IAMRoleCredentialsAckRequest(
            String messageId, @Nullable String expiration, String credentialsId) implements AcsMessage {
        public IAMRoleCredentialsAckRequest {
            requireNonNull(messageId, "messageId");
            requireNonNull(credentialsId, "credentialsId");
        }
    }

    /** Server to agent: network interfaces that will appear for a task. */
    record AttachTaskNetworkInterfacesMessage(
            String messageId,
            String clusterArn,
            String containerInstanceArn,
            String taskArn,
            @Nullable String taskClusterArn,
            long generatedAt,
            long waitTimeoutMs,
            List<AcsNetworkInterface> elasticNetworkInterfaces)
            implements AcsMessage {
        public AttachTaskNetworkInterfacesMessage {
            requireNonNull(messageId, "messageId");
            elasticNetworkInterfaces = List.copyOf(elasticNetworkInterfaces);
        }
    }

    /** Server to agent: network interfaces that will appear for the machine. */
    record AttachInstanceNetworkInterfacesMessage(
            String messageId,
            String clusterArn,
            String containerInstanceArn,
            long generatedAt,
            long waitTimeoutMs,
            List<AcsNetworkInterface> elasticNetworkInterfaces)
            implements AcsMessage {
        public AttachInstanceNetworkInterfacesMessage {
            requireNonNull(messageId, "messageId");
            elasticNetworkInterfaces = List.copyOf(elasticNetworkInterfaces);
        }
    }

    /** Server to agent: a block device that will appear. */
    record ConfirmAttachmentMessage(
            String messageId,
            String clusterArn,
            String containerInstanceArn,
            @Nullable String taskArn,
            @Nullable String taskClusterArn,
            long generatedAt,
            @Nullable Long waitTimeoutMs,
            AcsTask.Attachment attachment)
            implements AcsMessage {
        public ConfirmAttachmentMessage {
            requireNonNull(messageId, "messageId");
            requireNonNull(attachment, "attachment");
        }
    }

    /** Server to agent: fetch this version of yourself. */
    record StageUpdateMessage(
            String messageId,
            @Nullable String clusterArn,
            @Nullable String containerInstanceArn,
            @Nullable UpdateInfo updateInfo)
            implements AcsMessage {
        public StageUpdateMessage {
            requireNonNull(messageId, "messageId");
        }
    }

    /** Server to agent: become the staged version. */
    record PerformUpdateMessage(
            String messageId,
            @Nullable String clusterArn,
            @Nullable String containerInstanceArn,
            @Nullable UpdateInfo updateInfo)
            implements AcsMessage {
        public PerformUpdateMessage {
            requireNonNull(messageId, "messageId");
        }
    }

    /** Server to agent: something went wrong. An agent logs it and goes on. */
    record ErrorMessage(ErrorKind kind, @Nullable String message) implements AcsMessage {}

    /**
     * Gantry's extension, agent to server, right after each connect: every task the worker knows, including stopped
     * ones whose report is not acknowledged yet.
     */
    record GantryInventoryMessage(List<KnownTask> tasks) implements AcsMessage {
        public GantryInventoryMessage {
            tasks = List.copyOf(tasks);
        }

        /**
         * A task that the worker knows.
         *
         * @param status PENDING, RUNNING or STOPPED
         * @param ofService null unless the task belongs to a service and is meant to run
         */
        public record KnownTask(
                String taskArn, String status, @Nullable ServiceTask ofService) {
            public KnownTask {
                requireNonNull(taskArn, "taskArn");
                requireNonNull(status, "status");
            }

            public KnownTask(String taskArn, String status) {
                this(taskArn, status, null);
            }
        }

        /**
         * What a restored control plane needs to adopt a task.
         *
         * @param definition {@code family:revision}
         * @param address its private address, if it uses awsvpc
         */
        public record ServiceTask(
                String service,
                String definition,
                @Nullable String address,
                @Nullable VolumeKey volume) {
            public ServiceTask {
                requireNonNull(service, "service");
                requireNonNull(definition, "definition");
            }

            /** Null for a task that belongs to no service. */
            public static @Nullable ServiceTask of(AcsTask task) {
                if (task.serviceName() == null) {
                    return null;
                }
                String address = task.elasticNetworkInterfaces().stream()
                        .flatMap(each -> each.ipv4Addresses().stream())
                        .flatMap(each -> Stream.ofNullable(each.privateAddress()))
                        .findFirst()
                        .orElse(null);
                VolumeKey volume = task.volumes().stream()
                        .flatMap(each -> Stream.ofNullable(each.ebsKey()))
                        .findFirst()
                        .orElse(null);
                return new ServiceTask(task.serviceName(), task.family() + ':' + task.version(), address, volume);
            }
        }
    }

    /**
     * Gantry's extension, server to agent: dial back and carry one stream. Only for workers that say
     * {@code gantry.capability.streams}; there is no answer but the dialled socket.
     *
     * @param url where to dial, {@code http} or {@code https}; names the stream
     * @param kind {@link #LOGS}, {@link #EXEC} or {@link #CALLS}
     * @param command what to execute; empty for logs
     * @param tty whether the command gets a terminal
     * @param columns of the terminal; 0 if that is not known
     * @param rows of the terminal; 0 if that is not known
     * @param follow whether to go on with what is still to be logged
     * @param tail how many of the latest lines; null for all
     * @param sinceSeconds of the epoch; null for all
     */
    record GantryStreamMessage(
            String messageId,
            String streamId,
            String url,
            String kind,
            String taskArn,
            String containerName,
            List<String> command,
            boolean tty,
            int columns,
            int rows,
            boolean follow,
            @Nullable Integer tail,
            @Nullable Long sinceSeconds,
            boolean timestamps)
            implements AcsMessage {
        public static final String LOGS = "logs";
        public static final String EXEC = "exec";

        /** Carries calls to the engine or function of a managed task. */
        public static final String CALLS = "calls";

        /** The attribute of workers that serve {@link #CALLS}. */
        public static final String CALLS_CAPABILITY = "gantry.capability.task-calls";

        /** Prints the TCP ports that a task listens on, as words such as "port 80". */
        public static final String LISTENERS = "listeners";

        /** Carries a TCP connection to the loopback of a managed task. The command is the port. */
        public static final String PORT = "port";

        /** The attribute by which nodes of release 0.4.0 know that a worker serves {@link #PORT}. */
        public static final String PORT_CAPABILITY = "gantry.capability.task-ports";

        /** The same order with an https URL. */
        public GantryStreamMessage withTls() {
            return new GantryStreamMessage(
                    messageId,
                    streamId,
                    url.replaceFirst("^http:", "https:"),
                    kind,
                    taskArn,
                    containerName,
                    command,
                    tty,
                    columns,
                    rows,
                    follow,
                    tail,
                    sinceSeconds,
                    timestamps);
        }

        /** The attribute of workers that understand this message. */
        public static final String CAPABILITY = "gantry.capability.streams";

        /** The attribute of workers that can give a command a terminal. */
        public static final String TTY_CAPABILITY = "gantry.capability.streams-tty";

        public GantryStreamMessage {
            requireNonNull(messageId, "messageId");
            requireNonNull(streamId, "streamId");
            requireNonNull(url, "url");
            requireNonNull(kind, "kind");
            requireNonNull(taskArn, "taskArn");
            requireNonNull(containerName, "containerName");
            command = List.copyOf(command);
        }
    }

    /**
     * Gantry's extension, agent to server, every few seconds: still here, and please renew the lease. Only sent once
     * the server has said that it grants leases.
     *
     * @param number of this heartbeat, from 1 on; no two of a connection have the same
     */
    record GantryHeartbeatMessage(long number) implements AcsMessage {}

    /**
     * Gantry's extension, server to agent: when the agent sent the heartbeat of this number the cluster took it for
     * connected, so nothing of what it runs is replaced before its lease, counted from then on, is over. Only for
     * workers that say {@code gantry.capability.lease}.
     *
     * @param number of the heartbeat that is answered; 0 announces that leases are granted
     */
    record GantryLeaseMessage(long number) implements AcsMessage {
        /** The attribute of workers that end tasks whose lease is over, whatever happens. */
        public static final String CAPABILITY = "gantry.capability.lease";
    }

    /** Gantry's extension, server to agent: the leases that these tasks have from now on. It follows a renewal. */
    record GantryTaskLeasesMessage(List<TaskLease> tasks) implements AcsMessage {
        public GantryTaskLeasesMessage {
            tasks = List.copyOf(tasks);
        }
    }

    /** Gantry's extension, agent to server: these requested leases are journaled and guarded. */
    record GantryTaskLeasesAck(List<TaskLease> tasks) implements AcsMessage {
        public GantryTaskLeasesAck {
            tasks = List.copyOf(tasks);
        }
    }

    /**
     * The lease of one task.
     *
     * @param leaseMillis as in {@link AcsTask}
     * @param request identifies a lease that the worker must confirm; 0 if it need not
     */
    record TaskLease(String taskArn, @Nullable Long leaseMillis, long request) {
        public TaskLease {
            requireNonNull(taskArn, "taskArn");
        }
    }

    /**
     * The full desired state of all VPCs in which the worker has tasks or balancer nodes, and of those nodes. Workers
     * with the attribute {@link VpcNetwork#MODE_ATTRIBUTE} or {@link HostPortAccess#MODE_ATTRIBUTE} get it as
     * {@link GantryNetworkPatchMessage}s, never as a frame of its own.
     *
     * @param challenges the responses to ACME's HTTP challenges, by token
     * @param hostPorts null unless the worker filters them
     * @param sequence the number of the last command of the state that it was rendered from
     */
    record GantryNetworkMessage(
            List<VpcNetwork> vpcs,
            List<BalancerNode> balancers,
            DnsConfig dns,
            List<ServiceConnectNamespace> serviceConnect,
            Map<String, String> challenges,
            @Nullable HostPortAccess hostPorts,
            long sequence)
            implements AcsMessage {
        public GantryNetworkMessage(
                List<VpcNetwork> vpcs,
                List<BalancerNode> balancers,
                DnsConfig dns,
                List<ServiceConnectNamespace> serviceConnect,
                long sequence) {
            this(vpcs, balancers, dns, serviceConnect, Map.of(), null, sequence);
        }

        public GantryNetworkMessage {
            vpcs = KeyedList.immutable(vpcs);
            balancers = KeyedList.immutable(balancers);
            dns = Objects.requireNonNullElse(dns, DnsConfig.NONE);
        }

        public GantryNetworkMessage withSequence(long changed) {
            return new GantryNetworkMessage(vpcs, balancers, dns, serviceConnect, challenges, hostPorts, changed);
        }
    }

    /**
     * Gantry's extension, server to agent: one piece of a {@link MergePatch} of the {@link GantryNetworkMessage}, whose
     * own sequence stays 0. It is not acknowledged.
     *
     * @param number counts these messages of a session, from 1
     * @param reset whether the piece starts a whole state
     * @param digest that of the result, in the last piece of a patch; otherwise null
     */
    record GantryNetworkPatchMessage(
            long number,
            boolean reset,
            String piece,
            @Nullable Long digest,
            long sequence) implements AcsMessage {
        public GantryNetworkPatchMessage {
            requireNonNull(piece, "piece");
        }
    }

    /**
     * Gantry's extension, agent to server: asks for the whole state.
     *
     * @param number that of the {@link GantryNetworkPatchMessage} which did not fit
     */
    record GantryNetworkResetRequest(long number) implements AcsMessage {}

    /**
     * Gantry's extension, agent to server, before the {@link GantryInventoryMessage}: the digests of the
     * {@link Buckets} of the networks that it has from an earlier session.
     */
    record GantryNetworkResumeRequest(List<Long> buckets) implements AcsMessage {}

    /** Gantry's extension, agent to server: a task that Service Connect drains has no connection left. Repeated. */
    record GantryIdleTaskMessage(String taskId) implements AcsMessage {
        public GantryIdleTaskMessage {
            requireNonNull(taskId, "taskId");
        }
    }

    /**
     * Gantry's extension, agent to server: the status of the worker's balancer nodes. Sent in each session and after
     * each change, unless a {@link GantryBalancerPatchMessage} replaces it; it is not acknowledged.
     */
    record GantryBalancerMessage(List<BalancerNodeReport> nodes) implements AcsMessage {
        public GantryBalancerMessage {
            nodes = KeyedList.immutable(nodes);
        }

        /** The form to which patches apply. */
        public GantryBalancerMessage keyed() {
            return new GantryBalancerMessage(KeyedList.of(
                    nodes.stream()
                            .map(node -> node.targets() instanceof KeyedList<?>
                                    ? node
                                    : new BalancerNodeReport(
                                            node.id(), node.error(), KeyedList.of(node.targets(), TargetReport::key)))
                            .toList(),
                    BalancerNodeReport::id));
        }
    }

    /**
     * Gantry's extension, agent to server: a {@link MergePatch} of the session's last {@link GantryBalancerMessage} and
     * its patches so far.
     */
    record GantryBalancerPatchMessage(List<String> pieces) implements AcsMessage {
        public GantryBalancerPatchMessage {
            pieces = List.copyOf(pieces);
        }
    }

    /**
     * Gantry's extension, server to agent: EFS file systems whose data is to be deleted. Sent again in each session,
     * only to workers with {@link FileSystemKey#CAPABILITY}; it is not acknowledged.
     */
    record GantryFileSystemDeletionMessage(List<FileSystemKey> fileSystems) implements AcsMessage {
        public GantryFileSystemDeletionMessage {
            fileSystems = List.copyOf(fileSystems);
        }
    }

    /**
     * Gantry's extension, agent to server: some of the EFS file systems that have a directory. All are sent again in
     * each {@link #PERIOD}; it is not acknowledged.
     */
    record GantryFileSystemListMessage(List<FileSystemKey> fileSystems) implements AcsMessage {
        public static final Duration PERIOD = Duration.ofSeconds(30);

        public GantryFileSystemListMessage {
            fileSystems = List.copyOf(fileSystems);
        }
    }

    /**
     * Gantry's extension, server to agent: all images that databases, caches, queues and functions need, which the
     * worker must not remove. Only for workers of the Fargate pool; it is not acknowledged.
     */
    record GantryImagesMessage(List<String> images) implements AcsMessage {
        public GantryImagesMessage {
            images = List.copyOf(images);
        }
    }

    /**
     * Gantry's extension, server to agent: all images to pull ahead of their tasks. Sent after each change and each
     * connect, only to workers with {@link #CAPABILITY}.
     */
    record GantryPrefetchMessage(List<ImagePull> pulls) implements AcsMessage {
        public static final String CAPABILITY = "gantry.capability.prefetch";
        public static final int MAX_PULLS = 200;

        public GantryPrefetchMessage {
            pulls = List.copyOf(pulls);
        }
    }

    /** Gantry's extension, agent to server: all urgent pulls, in answer to each list and whenever one ends. */
    record GantryPrefetchStatusMessage(List<ImagePull.Status> pulls) implements AcsMessage {
        public GantryPrefetchStatusMessage {
            pulls = List.copyOf(pulls);
        }
    }

    /**
     * Gantry's extension, server to agent: all volumes and jobs of the worker. Sent after each change and each connect,
     * only to workers with {@link #CAPABILITY} or {@link #BACKUP_CAPABILITY}; it is not acknowledged.
     *
     * @param poolRequest asks a worker with a Ceph pool for one {@link PoolListing}
     */
    record GantryVolumeMessage(
            List<DesiredVolume> volumes,
            List<VolumeJob> jobs,
            @Nullable Long poolRequest) implements AcsMessage {
        /** The attribute of workers that can create and mount volumes. */
        public static final String CAPABILITY = "gantry.capability.ebs";

        /** The attribute that limits the total size of a worker's volumes, in GiB. */
        public static final String CAPACITY = "gantry.ebs.capacity-gib";

        /** The attribute whose value identifies the Ceph cluster and pool that a worker reaches. */
        public static final String CEPH_POOL = "gantry.capability.ceph";

        /** The attribute of workers that have restic, and so can run jobs. */
        public static final String BACKUP_CAPABILITY = "gantry.capability.restic";

        public GantryVolumeMessage(List<DesiredVolume> volumes, List<VolumeJob> jobs) {
            this(volumes, jobs, null);
        }

        public GantryVolumeMessage {
            volumes = List.copyOf(volumes);
            jobs = List.copyOf(jobs);
        }
    }

    /**
     * Gantry's extension, agent to server: the status of the listed volumes and jobs, and of the worker's volumes that
     * are not listed. Sent after each {@link GantryVolumeMessage} and each change, and repeated every 10 seconds while
     * anything is listed; it is not acknowledged.
     *
     * @param freeBytes of the file system that holds the volumes
     */
    record GantryVolumeStatusMessage(
            List<VolumeStatus> volumes,
            List<JobStatus> jobs,
            long freeBytes,
            @Nullable PoolListing pool) implements AcsMessage {
        public GantryVolumeStatusMessage(List<VolumeStatus> volumes, List<JobStatus> jobs, long freeBytes) {
            this(volumes, jobs, freeBytes, null);
        }

        public GantryVolumeStatusMessage {
            volumes = List.copyOf(volumes);
            jobs = List.copyOf(jobs);
        }
    }

    /**
     * Gantry's extension, server to agent: all faults of the worker. Sent after each change and each connect, only to
     * workers with {@link #CAPABILITY}. The worker ends and forgets a fault that is not listed.
     */
    record GantryFaultMessage(List<DesiredFault> faults) implements AcsMessage {
        public static final String CAPABILITY = "gantry.capability.faults";

        /** The attribute of workers that allow faults of the whole worker. */
        public static final String WORKER_CAPABILITY = "gantry.capability.worker-faults";

        /**
         * The WebSocket at which a silent worker asks whether its fault is still wanted. The parameters are
         * {@code containerInstanceArn} and {@code fault}, and the node's only frame is {@code true} or {@code false}.
         */
        public static final String QUERY_PATH = "/acs/faults";

        public GantryFaultMessage {
            faults = List.copyOf(faults);
        }
    }

    /**
     * Gantry's extension, agent to server: the status of the listed faults. Sent after each {@link GantryFaultMessage}
     * and each change, and repeated every 5 seconds while any is listed; it is not acknowledged.
     */
    record GantryFaultStatusMessage(List<FaultStatus> faults) implements AcsMessage {
        public GantryFaultStatusMessage {
            faults = List.copyOf(faults);
        }
    }

    /**
     * A task by name.
     *
     * @param desiredStatus RUNNING or STOPPED
     */
    record TaskIdentifier(String taskArn, @Nullable String taskClusterArn, String desiredStatus) {
        public TaskIdentifier {
            requireNonNull(taskArn, "taskArn");
            requireNonNull(desiredStatus, "desiredStatus");
        }
    }

    /**
     * Where a new agent is.
     *
     * @param signature SHA-256 of the file, in hexadecimal
     */
    record UpdateInfo(@Nullable String location, @Nullable String signature) {}

    /** The frame types that carry nothing but a text; also bodies of refused upgrades. */
    enum ErrorKind {
        CLOSE("CloseMessage"),
        ERROR("ErrorMessage"),
        SERVER("ServerException"),
        BAD_REQUEST("BadRequestException"),
        INVALID_CLUSTER("InvalidClusterException"),
        INVALID_INSTANCE("InvalidInstanceException"),
        ACCESS_DENIED("AccessDeniedException"),
        INACTIVE_INSTANCE("InactiveInstanceException");

        private final String wireType;

        ErrorKind(String wireType) {
            this.wireType = wireType;
        }

        public String wireType() {
            return wireType;
        }
    }
}
