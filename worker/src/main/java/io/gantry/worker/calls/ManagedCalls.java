package io.gantry.worker.calls;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.stream.CallFrame;
import io.gantry.common.stream.Channel;
import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.stream.FunctionCalls.Setup;
import io.gantry.worker.runtime.StreamPeer;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the streams of calls to this worker's engines and functions. An environment does not outlive the worker's
 * process.
 */
public final class ManagedCalls {
    private static final String AUTHORITY_FILE = "/var/gantry-ca.pem";
    private static final String AUTHORITY_DIRECTORY = "/var/gantry-ca";

    /** OpenSSL trusts these besides its file of authorities. The last two are the defaults of distributions. */
    private static final String TRUSTED_DIRECTORIES = AUTHORITY_DIRECTORY + ":/etc/pki/tls/certs:/etc/ssl/certs";

    /** What a function's container gets; the mounts are by their paths in it. */
    public record Additions(Map<String, String> variables, Map<String, Path> mounts) {}

    /** One function's task. The mounts follow the setup once the code is here. */
    private record Slot(
            Environment environment, CompletableFuture<Setup> setup, CompletableFuture<Map<String, Path>> mounts) {
        boolean uses(String codeId) {
            return setup.isDone() && codeId.equals(setup.join().codeId());
        }
    }

    private final Path directory;
    private final CodeCache code;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    /** Empties the directory. */
    public ManagedCalls(Path directory) {
        this.directory = directory;
        code = new CodeCache(directory);
        FileUtils.deleteQuietly(directory.toFile());
    }

    /** Passes calls to the engine on the loopback of a process, until the node leaves. */
    public void serveEngine(long pid, StreamPeer node) throws IOException {
        PrivateDirectory.ensure(directory);
        try (var network = new TaskNetwork(pid, URI.create("http://127.0.0.1:" + CallFrame.ENGINE_PORT), directory)) {
            CallServer.serve(
                    node,
                    directory,
                    (request, body) -> network.send(
                            "POST",
                            "/",
                            Map.of("X-Amz-Target", request.argument(), "Content-Type", "application/x-amz-json-1.0"),
                            body));
        }
    }

    /** Relays a connection to a port on the loopback of a process, until either end closes it. */
    public void connect(long pid, int port, StreamPeer node) throws IOException {
        try (var network = new TaskNetwork(pid, URI.create("http://127.0.0.1:" + port), directory);
                Socket socket = network.socket()) {
            socket.setSoTimeout(0);
            node.onLeft(() -> IOUtils.closeQuietly(socket));
            Thread.startVirtualThread(() -> {
                try {
                    node.input().transferTo(socket.getOutputStream());
                } catch (IOException closed) {
                    IOUtils.closeQuietly(socket);
                }
            });
            var bytes = new byte[Channel.LARGEST_PART_BYTES];
            InputStream in = socket.getInputStream();
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                node.write(StreamPeer.Output.STDOUT, bytes, length);
            }
        }
    }

    /** The stream may arrive before its task. */
    public void serveFunction(String taskArn, StreamPeer node) throws IOException {
        PrivateDirectory.ensure(directory);
        CallServer.serve(node, directory, (request, body) -> {
            Slot slot = request.verb().equals(FunctionCalls.INITIALIZE) ? slot(taskArn) : slots.get(taskArn);
            return slot == null
                    ? Outcome.of(request.verb().equals(FunctionCalls.CLAIM) ? FunctionCalls.BUSY : FunctionCalls.GONE)
                    : call(slot, request, body);
        });
    }

    private Outcome call(Slot slot, CallFrame request, Body body) throws IOException, InterruptedException {
        return switch (request.verb()) {
            case FunctionCalls.CLAIM -> Outcome.of(slot.environment().claim());
            case FunctionCalls.INVOKE ->
                slot.environment()
                        .invoke(
                                JsonMapper.shared().readValue(request.argument(), FunctionCalls.Invocation.class),
                                body,
                                FunctionCalls.MAX_START_TIME);
            case FunctionCalls.INITIALIZE -> {
                slot.setup().complete(JsonMapper.shared().readValue(body.stream(), Setup.class));
                yield prepare(slot, null);
            }
            case FunctionCalls.CODE -> {
                try {
                    yield prepare(slot, body);
                } catch (IOException failure) {
                    slot.environment().end(Outcome.of(FunctionCalls.GONE));
                    throw failure;
                }
            }
            default -> throw new IOException("This worker does not know the call " + request.verb());
        };
    }

    private Outcome prepare(Slot slot, @Nullable Body zip) throws IOException {
        Setup setup = slot.setup().join();
        var mounts = new TreeMap<String, Path>();
        String id = setup.codeId();
        if (id != null) {
            Path unpacked = zip == null ? code.find(id) : code.add(id, zip.stream());
            if (unpacked == null) {
                return Outcome.of(FunctionCalls.CODE);
            }
            mounts.put("/var/task", unpacked);
        }
        Path authority = Files.writeString(Files.createTempFile(directory, "ca", ".pem"), setup.authority());
        mounts.put(
                AUTHORITY_FILE, Files.setPosixFilePermissions(authority, PosixFilePermissions.fromString("rw-r--r--")));
        mounts.put(AUTHORITY_DIRECTORY + '/' + LoopbackTls.hashedName(setup.authority()), authority);
        slot.environment().onEnd(() -> FileUtils.deleteQuietly(authority.toFile()));
        slot.mounts().complete(mounts);
        return Outcome.of(FunctionCalls.OK);
    }

    private Slot slot(String taskArn) {
        return slots.computeIfAbsent(taskArn, _ -> {
            var slot = new Slot(new Environment(), new CompletableFuture<>(), new CompletableFuture<>());
            Thread.startVirtualThread(() -> expire(taskArn, slot));
            return slot;
        });
    }

    private void expire(String taskArn, Slot slot) {
        try {
            slot.environment().endWhenIdle();
            slot.mounts().completeExceptionally(new EOFException());
            // Until the nodes know that the task has stopped, they must find it gone and not busy.
            Thread.sleep(Duration.ofMinutes(1));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        slots.remove(taskArn);
        code.trim(id -> slots.values().stream().anyMatch(each -> each.uses(id)));
    }

    /** Waits until a node has set a function up. */
    public Map<String, Path> awaitMounts(String taskArn) throws IOException, InterruptedException {
        try {
            return slot(taskArn).mounts().get();
        } catch (ExecutionException ended) {
            throw new IOException("no node has sent the function's code", ended);
        }
    }

    /** Serves the Runtime API in the network namespace of a process. */
    public Additions attach(String taskArn, long pid, URI relay) throws IOException, InterruptedException {
        Slot slot = slots.get(taskArn);
        if (slot == null) {
            throw new IOException("the function's environment has ended");
        }
        Map<String, Path> mounts = awaitMounts(taskArn);
        Setup setup = slot.setup().join();
        RuntimeApi.start(slot.environment(), new TaskNetwork(pid, relay, directory), directory, setup.keyStore());
        var variables = new TreeMap<>(setup.variables());
        variables.put("AWS_LAMBDA_RUNTIME_API", "127.0.0.1:" + FunctionCalls.PORT);
        variables.putIfAbsent("NODE_EXTRA_CA_CERTS", AUTHORITY_FILE);
        // Some TLS libraries of other languages would then trust only these directories, or fail on a list.
        if (variables.getOrDefault("AWS_EXECUTION_ENV", "").startsWith("AWS_Lambda_python")) {
            variables.putIfAbsent("SSL_CERT_DIR", TRUSTED_DIRECTORIES);
        }
        return new Additions(variables, mounts);
    }

    /** A function's container runs, until its environment ends. */
    public void started(String taskArn, Runnable kill) {
        Slot slot = slots.get(taskArn);
        if (slot == null) {
            kill.run();
        } else {
            slot.environment().started();
            slot.environment().onEnd(kill);
        }
    }

    /** The container of a task has exited, or will not start. */
    public void ended(String taskArn) {
        Slot slot = slots.get(taskArn);
        if (slot != null) {
            slot.environment().end(Outcome.of(FunctionCalls.GONE));
        }
    }
}
