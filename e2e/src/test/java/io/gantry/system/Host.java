package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One machine of {@link Hosts}: its own network, processes, host name and {@code /run}. All other files are those of
 * this machine. Commands run in {@link #directory}, which is also their home.
 */
final class Host {
    /** The init process. When its input ends it exits, and the kernel kills all the others. */
    private static final String INIT = """
            set -e
            mount -t tmpfs tmpfs /run
            # JVMs name these files after their PIDs, which hosts have in common.
            mkdir -p /tmp/hsperfdata_root
            mount -t tmpfs -o mode=755 tmpfs /tmp/hsperfdata_root
            mount -t sysfs sysfs /sys
            echo localhost >/proc/sys/kernel/hostname
            ip link set lo up
            echo ready
            cat >/dev/null
            exit
            """;

    /** A host's own /sys hides the machine's cgroups. */
    private static final String ENGINE = """
        mount --make-rshared /
        grep ' /sys/fs/cgroup' /proc/mounts | while read -r source target type options _; do
            mkdir -p "$target"
            mount -t "$type" -o "$options,rw" "$source" "$target"
        done
        setsid dockerd --data-root "$PWD/docker" >dockerd.log 2>&1 &
        mkdir -p image/bin
        cp "$(command -v busybox)" image/bin
        until docker version; do sleep 1; done
        tar -C image -c . | docker import - gantry.invalid/site
        """;

    final Path directory;
    final String address;

    /** Empty unless it is behind a router. */
    String ipv6Address = "";

    /** The variables of later commands. Only PATH is inherited. */
    final Map<String, String> environment = new HashMap<>();

    /** How long a later command may take. */
    Duration limit = Await.PROCESSES.limit();

    private final Process namespaces;

    Host(Path directory, String address) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        this.address = address;
        environment.put("PATH", System.getenv("PATH") + ":/usr/sbin:/sbin");
        environment.put("HOME", this.directory.toString());
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        namespaces = new ProcessBuilder(
                        "unshare", "--net", "--uts", "--pid", "--mount-proc", "--kill-child", "bash", "-c", INIT)
                .redirectErrorStream(true)
                .start();
        assertThat(namespaces.inputReader().readLine()).as("hosts need root").isEqualTo("ready");
    }

    /** Connects the device eth0, with this host's address, to a bridge of another host. */
    void connect(Host lan, String bridge) throws IOException {
        link(lan);
        lan.run("ip", "link", "set", device(), "master", bridge);
    }

    /** Gives this host a network of its own behind a router, which gets the address 1 there. */
    void connectToRouter(Host router, String ipv6Network) throws IOException {
        link(router);
        ipv6Address = ipv6Network + "10";
        String gateway = address.replaceFirst("\\d+$", "1");
        router.shell("ip address add %s/24 dev %s; ip address add %s1/64 dev %2$s nodad"
                .formatted(gateway, device(), ipv6Network));
        shell("ip address add %s/64 dev eth0 nodad; ip route add default via %s; ip route add default via %s1"
                .formatted(ipv6Address, gateway, ipv6Network));
    }

    /** The name of the other end of eth0. */
    private String device() {
        return directory.getFileName().toString();
    }

    private void link(Host other) throws IOException {
        // Outside of the PID namespace, in which this host's PID means nothing.
        var command = new ArrayList<>(other.enterNetwork());
        command.addAll(List.of(
                "ip",
                "link",
                "add",
                device(),
                "up",
                "type",
                "veth",
                "peer",
                "name",
                "eth0",
                "netns",
                String.valueOf(namespaces.pid())));
        assertThat(await(new ProcessBuilder(command).inheritIO().start())).isZero();
        run("ip", "address", "add", address + "/24", "dev", "eth0");
        run("ip", "link", "set", "eth0", "up");
    }

    /**
     * Gives this host its own {@code /etc}, and keeps its {@code /var/lib} and {@code /var/log} in {@link #directory}.
     */
    void separateSystemFiles(String nameServer) {
        shell("""
                mkdir /run/etc /run/etc-work lib log
                mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work /etc
                mount --bind lib /var/lib
                mount --bind log /var/log
                rm -rf /etc/resolv.conf /etc/hosts /etc/gantry
                echo 'nameserver %s' >/etc/resolv.conf
                echo '127.0.0.1 localhost' >/etc/hosts
                """.formatted(nameServer));
    }

    /** Starts Docker, with BusyBox as the image gantry.invalid/site. */
    void startContainerEngine() {
        shell(ENGINE);
    }

    /** What the operator does if the kernel has no WireGuard. {@code login} points the shell at the installation. */
    void waiveMissingWireGuard(String login) {
        if (attempt("unshare", "--net", "ip", "link", "add", "probe", "type", "wireguard")
                        .code()
                != 0) {
            shell(login + '\n' + String.join(" ", gantry("waivers", "add", "traffic-encryption")));
        }
    }

    /** The start of a command line that runs in this host's network, and in none of its other namespaces. */
    List<String> enterNetwork() {
        return List.of("nsenter", "--net", "--target=" + namespaces.pid());
    }

    /** The command line that runs the packaged {@code gantry}. */
    static String[] gantry(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(PackedProgram.directory().resolve("bin/gantry").toString());
        return command.toArray(String[]::new);
    }

    /** Runs a command, fails unless it succeeds, and returns its output without outer white space. */
    String run(String... command) {
        Result result = attempt(command);
        assertThat(result.code())
                .as("%s%n%s", List.of(command), result.output())
                .isZero();
        return result.output().strip();
    }

    /** The same for a script, which ends at its first error. */
    String shell(String script) {
        return run("bash", "-ec", script);
    }

    /** Runs a command that may fail. */
    Result attempt(String... command) {
        try {
            Path output = Files.createTempFile(directory, "output", ".txt");
            var result = new Result(await(launch(output, command), limit), Files.readString(output));
            Files.delete(output);
            return result;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Starts a server, whose output is appended to the file {@code name}.log. */
    Daemon start(String name, String... command) {
        try {
            return new Daemon(launch(directory.resolve(name + ".log"), command));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A server. Signals go to its main process alone, as with systemd's KillMode=process. */
    record Daemon(Process nsenter) {
        /** Sends SIGTERM and waits for the exit. */
        void stop() {
            main().destroy();
            await(nsenter);
        }

        /** Sends SIGKILL and waits for the exit. */
        void kill() {
            main().destroyForcibly();
            await(nsenter);
        }

        private ProcessHandle main() {
            return nsenter.children().findFirst().orElseThrow(() -> new AssertionError("it has exited"));
        }
    }

    private Process launch(Path output, String... command) throws IOException {
        List<String> line = new ArrayList<>(List.of(
                "nsenter",
                "--target=" + namespaces.pid(),
                "--net",
                "--mount",
                "--uts",
                "--pid=/proc/" + namespaces.pid() + "/ns/pid_for_children",
                "env",
                "--chdir=" + directory));
        line.addAll(List.of(command));
        var builder = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        return process;
    }

    private static int await(Process process) {
        return await(process, Await.PROCESSES.limit());
    }

    private static int await(Process process, Duration limit) {
        return process.onExit()
                .orTimeout(limit.toSeconds(), TimeUnit.SECONDS)
                .join()
                .exitValue();
    }

    /** Kills all processes of this host and waits for that; its files stay. */
    void close() {
        try {
            namespaces.getOutputStream().close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        await(namespaces);
    }
}
