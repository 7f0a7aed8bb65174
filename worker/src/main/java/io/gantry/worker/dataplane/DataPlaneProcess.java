package io.gantry.worker.dataplane;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.network.WiredBalancerNode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts, finds and stops the data-plane process of one worker. */
public final class DataPlaneProcess {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);

    /** Unlike the worker, it needs the optimizing compiler and a larger young generation. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms24m",
            "-Xmn12m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            // With less inlining, that compiler finishes in half the time.
            "-XX:FreqInlineSize=100",
            "-XX:MaxInlineLevel=9",
            "-XX:InlineSmallCode=1000",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TrimNativeHeapInterval=5000",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dio.netty.jfr.enabled=false",
            "-Dio.netty.leakDetection.level=disabled",
            "-Dvertx.disableFileCaching=true",
            "-Dvertx.disableFileCPResolving=true");

    private final DataPlaneFiles files;
    private final StateFile<DataPlaneFiles.Desired> desired;
    private final String classPath;
    private final boolean ipv6;

    /** An option on the command line that differs between builds. */
    final String build;

    private @Nullable Process child;

    /** For the worker with this data directory. */
    public DataPlaneProcess(Path workerDirectory) {
        this(workerDirectory, false);
    }

    /** The same, with or without sockets for IPv6. */
    DataPlaneProcess(Path workerDirectory, boolean ipv6) {
        this(filesIn(workerDirectory), System.getProperty("java.class.path"), ipv6);
    }

    DataPlaneProcess(Path workerDirectory, String classPath) {
        this(filesIn(workerDirectory), classPath);
    }

    DataPlaneProcess(DataPlaneFiles files, String classPath) {
        this(files, classPath, false);
    }

    private DataPlaneProcess(DataPlaneFiles files, String classPath, boolean ipv6) {
        this.ipv6 = ipv6;
        this.files = files;
        this.classPath = classPath;
        desired = files.desiredFile();
        var description = new StringBuilder(Runtime.version().toString()).append(ipv6);
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            var file = new File(entry);
            description.append(List.of(entry, file.length(), file.lastModified()));
        }
        build = "-Dgantry.build="
                + UUID.nameUUIDFromBytes(description.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static DataPlaneFiles filesIn(Path workerDirectory) {
        return new DataPlaneFiles(workerDirectory.toAbsolutePath().normalize().resolve("data-plane"));
    }

    /** The process of the worker's other directory. */
    DataPlaneProcess other() {
        return new DataPlaneProcess(files.other(), classPath, ipv6);
    }

    /** Null if none runs. */
    @Nullable Long pid() {
        return find().map(ProcessHandle::pid).orElse(null);
    }

    boolean runsOtherBuild() {
        return find().map(process -> commandLine(process.pid()))
                .filter(line -> !line.isEmpty() && !line.contains(build))
                .isPresent();
    }

    DataPlaneFiles files() {
        return files;
    }

    /** Whether this worker, or an earlier one, has started a process that still runs. */
    boolean isRunning() {
        return (child != null && child.isAlive()) || find().isPresent();
    }

    /** The holder of the directory's lock. The command line rules out a reused process id. */
    private Optional<ProcessHandle> find() {
        try {
            long pid = Long.parseLong(
                    Files.readString(files.directory().resolve("lock")).strip());
            return commandLine(pid).endsWith(DataPlaneMain.class.getName() + '\0' + files.directory() + '\0')
                    ? ProcessHandle.of(pid)
                    : Optional.empty();
        } catch (IOException | NumberFormatException notStarted) {
            return Optional.empty();
        }
    }

    /** Empty if the process has exited, even if it has not been reaped. */
    static String commandLine(long pid) {
        try {
            return new String(Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline")), StandardCharsets.UTF_8);
        } catch (IOException exited) {
            return "";
        }
    }

    /** Starts it in a session of its own, without the worker's environment and its keys. */
    public Process start() throws IOException {
        PrivateDirectory.ensure(files.directory());
        Files.deleteIfExists(files.status());
        var command = new ArrayList<String>();
        command.add("setsid");
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.add("-Djava.net.preferIPv4Stack=" + !ipv6);
        command.addAll(cacheOptions());
        command.add(build);
        command.add("-Dgantry.log=" + files.log());
        command.addAll(List.of("-cp", classPath));
        command.addAll(List.of(DataPlaneMain.class.getName(), files.directory().toString()));
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(files.directory().resolve("output").toFile());
        builder.environment().keySet().retainAll(List.of("PATH", "LANG", "LC_ALL"));
        child = builder.start();
        return child;
    }

    /** The worker's class cache has most of what the data plane loads. */
    private static List<String> cacheOptions() {
        return Stream.of(commandLine(ProcessHandle.current().pid()).split("\0", -1))
                .filter(option -> option.startsWith("-XX:AOTCache="))
                .findFirst()
                .map(cache -> List.of(
                        cache,
                        "-Xlog:aot=off,cds=off",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:ArchiveRelocationMode=0"))
                .orElse(List.of());
    }

    /** The ports of the listeners that the worker wants on the machine's addresses. */
    public List<SharedPort> sharedPorts() throws IOException {
        DataPlaneFiles.Desired state =
                (files.isCurrent() ? files : files.other()).desiredFile().read();
        return Objects.requireNonNullElse(state, DataPlaneFiles.Desired.NOTHING).nodes().stream()
                .flatMap(wired -> Stream.ofNullable(wired.node().shared()))
                .flatMap(shared -> shared.ports().stream())
                .distinct()
                .toList();
    }

    /** Writes a desired state that has only these balancer nodes, and the addresses that they may share. */
    public void desire(long sequence, List<WiredBalancerNode> nodes, List<String> addresses) throws IOException {
        desired.write(new DataPlaneFiles.Desired(
                sequence,
                KeyedList.of(nodes, each -> each.node().id()),
                List.of(),
                ServedClients.Desired.NOTHING,
                new ServedAddresses.Desired(addresses, false, Map.of()),
                false));
    }

    /** Ends the worker's processes, of which there are two during a replacement, and waits. */
    public void stop() throws IOException, InterruptedException {
        other().stopAlone();
        stopAlone();
    }

    void stopAlone() throws IOException, InterruptedException {
        Files.deleteIfExists(files.desired());
        Files.deleteIfExists(files.desiredLog());
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (isRunning() && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL);
        }
        find().ifPresent(ProcessHandle::destroyForcibly);
    }

    /** Sends SIGKILL to the worker's processes. */
    public void kill() {
        other().find().ifPresent(ProcessHandle::destroyForcibly);
        find().ifPresent(ProcessHandle::destroyForcibly);
    }
}
