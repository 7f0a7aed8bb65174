package io.gantry.worker.network;

import io.gantry.common.acs.AcsNetworkInterface;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.worker.network.VpcNetworks.Attachment;
import io.gantry.worker.runtime.TaskNetworks;
import io.gantry.worker.runtime.TaskNetworks.TaskVpc;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Attaches tasks to the VPCs that {@link VpcNetworks} has set up. */
public final class TaskAttachments implements TaskNetworks {
    private final VpcNetworks networks;
    private final @Nullable DataPlane plane;
    private final Tunnel tunnel;
    private final Path directory;
    private final ServiceConnectTasks serviceConnect;

    TaskAttachments(VpcNetworks networks, @Nullable DataPlane plane, Tunnel tunnel, Path directory) {
        this.networks = networks;
        this.plane = plane;
        this.tunnel = tunnel;
        this.directory = directory;
        serviceConnect = networks.serviceConnect();
    }

    @Override
    public Addresses await(AcsTask task) throws InterruptedException {
        Attachment attachment = networks.attachment(task);
        Interface eni = attachment.eni();
        if (plane == null && serviceConnect.contains(eni.task())) {
            throw TaskNetworks.failure(
                    "Service Connect needs a worker that runs as root and enforces awsvpc; this one emulates it");
        }
        String resolver = LocalVpc.resolver(attachment.vpc());
        return new Addresses(
                plane != null, eni.privateIp(), plane == null ? EmulatedAddresses.of(eni) : eni.publicIp(), resolver);
    }

    @Override
    public void attach(AcsTask task, long pid, @Nullable Path hosts) throws IOException, InterruptedException {
        Attachment attachment = networks.attachment(task);
        Path namespace = Path.of("/proc/" + pid + "/ns/net");
        networks.onLoop(() -> {
            Objects.requireNonNull(plane).attach(attachment.vpc(), attachment.eni(), mac(task), namespace);
            return namespace;
        });
        Interface eni = attachment.eni();
        if (Boolean.TRUE.equals(task.enableFaultInjection())) {
            networks.onLoop(() -> Objects.requireNonNull(plane).nameNamespace(eni, pid));
        }
        if (serviceConnect.contains(eni.task())) {

            serviceConnect.join(
                    serviceConnect.wired(eni.task()),
                    networks.onLoop(() -> Objects.requireNonNull(plane).nameNamespace(eni, pid)),
                    writable(hosts));
        }
    }

    @Override
    public void joinServiceConnect(AcsTask task, Path namespace, @Nullable Path hosts)
            throws IOException, InterruptedException {
        String id = task.arn().substring(task.arn().lastIndexOf('/') + 1);
        serviceConnect.join(serviceConnect.wired(id).container(namespace), namespace, writable(hosts));
    }

    private static Path writable(@Nullable Path hosts) {
        if (hosts == null || !Files.isWritable(hosts)) {
            throw TaskNetworks.failure(
                    "Service Connect needs to write the pause container's hosts file, which the worker cannot see: "
                            + hosts);
        }
        return hosts;
    }

    @Override
    public List<String> createNamespace(AcsTask task) throws IOException, InterruptedException {
        Attachment attachment = networks.attachment(task);
        String resolver = LocalVpc.resolver(attachment.vpc());
        Path resolvConf = directory.resolve("resolv-" + resolver + ".conf");
        Path namespace = networks.onLoop(() -> {
            // In place, as other tasks have it mounted; a power cut may have torn
            // it.
            Files.createDirectories(directory);
            try (var file = new RandomAccessFile(resolvConf.toFile(), "rw")) {
                file.writeBytes("nameserver " + resolver + '\n');
                file.setLength(file.getFilePointer());
            }
            return Objects.requireNonNull(plane).createNamespace(attachment.vpc(), attachment.eni(), mac(task));
        });
        var prefix = new ArrayList<>(List.of(
                Shell.require("nsenter"),
                "--net=" + namespace,
                Shell.require("unshare"),
                "--mount",
                "--propagation=slave"));
        prefix.addAll(withFile(resolvConf, "/etc/resolv.conf"));
        String id = attachment.eni().task();
        if (serviceConnect.contains(id)) {
            prefix.addAll(withFile(serviceConnect.join(serviceConnect.wired(id), namespace, null), "/etc/hosts"));
        }
        return prefix;
    }

    /** The VPC of a task as it was last applied; null if it has none. Returns at once. */
    public @Nullable TaskVpc vpc(AcsTask task) {
        Attachment attachment = networks.find(task.arn().substring(task.arn().lastIndexOf('/') + 1));
        return attachment == null ? null : new TaskVpc(attachment.vpc().id(), LocalVpc.resolver(attachment.vpc()));
    }

    /** The network namespace of a task that enables fault injection; null if it has none. */
    public @Nullable Path namespace(AcsTask task) {
        var names = new NetworkNames(tunnel.port());
        return task.elasticNetworkInterfaces().stream()
                .flatMap(eni -> Stream.ofNullable(eni.ec2Id()))
                .map(id -> NetworkNames.NAMESPACES.resolve(names.taskNamespace(id)))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    /** The prefix that runs a command with a file mounted over another. */
    private static List<String> withFile(Path file, String target) throws IOException {
        return List.of(
                Shell.require("sh"),
                "-c",
                Shell.require("mount") + " --bind \"$0\" " + target + " && exec \"$@\"",
                file.toString());
    }

    private static String mac(AcsTask task) {
        List<AcsNetworkInterface> interfaces = task.elasticNetworkInterfaces();
        String assigned = interfaces.isEmpty() ? null : interfaces.getFirst().macAddress();
        return assigned == null ? NetworkNames.mac(task.arn()) : assigned;
    }
}
