package io.gantry.common.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** A Ceph cluster: a monitor, and three OSDs on sparse files. Its client has the rights that the manual gives. */
public final class TestCeph implements AutoCloseable {

    public static final String POOL = "volumes";

    private static final List<String> OSDS = List.of("0", "1", "2");

    private final Path directory;
    private final List<String> prefix;
    private final Map<String, Process> daemons = new LinkedHashMap<>();

    /** One on the loopback. */
    public TestCeph(Path directory) throws IOException, InterruptedException {
        this(directory, "127.0.0.1", List.of());
    }

    /** @param prefix runs a command in the network namespace that has the address */
    public TestCeph(Path directory, String address, List<String> prefix) throws IOException, InterruptedException {
        this.prefix = prefix;
        this.directory = Files.createDirectories(directory);
        String global =
                "[global]\nfsid = %s\nmon_host = v2:%s:%d\n".formatted(UUID.randomUUID(), address, TestPorts.reserve());
        Files.writeString(
                config(), global + "[client.gantry]\nkeyring = " + directory.resolve("gantry.keyring") + '\n');
        Files.writeString(directory.resolve("admin.conf"), global + """
                keyring = %1$s/all.keyring
                run_dir = %1$s
                admin_socket =
                log_file = %1$s/$name.log
                mon_cluster_log_to_file = false
                mon_data = %1$s/mon
                osd_data = %1$s/osd$id
                public_addr = %2$s
                mon_data_avail_crit = 0
                osd_crush_chooseleaf_type = 0
                osd_memory_target = 1G
                bluestore_block_size = 12G
                """.formatted(directory, address));
        try {
            start();
        } catch (IOException | InterruptedException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    private void start() throws IOException, InterruptedException {
        admin("""
                ceph-authtool -C all.keyring -g -n mon. --cap mon 'allow *'
                ceph-authtool all.keyring -g -n client.admin --cap mon 'allow *' --cap osd 'allow *'
                for id in 0 1 2; do ceph-authtool all.keyring -g -n osd.$id --cap mon 'profile osd' --cap osd 'allow *'; done
                monmaptool --create --fsid $(ceph-conf --lookup fsid) --addv a "[$(ceph-conf --lookup mon_host)]" monmap
                ceph-mon -i a --mkfs --monmap monmap
                """);
        launch("ceph-mon", "a");
        for (String id : OSDS) {
            admin("uuid=%s; ceph osd new $uuid; mkdir osd%2$s; ceph-osd -i %2$s --mkfs --osd-uuid $uuid"
                    .formatted(UUID.randomUUID(), id));
            startOsd(id);
        }
        admin("""
                ceph osd pool create %1$s 8 && rbd pool init %1$s
                ceph auth get-or-create client.gantry mon 'profile rbd' osd 'profile rbd pool=%1$s' -o gantry.keyring
                """.formatted(POOL));
    }

    private void launch(String program, String id) throws IOException {
        daemons.put(
                id,
                command(program, "-f", "-c", directory.resolve("admin.conf").toString(), "-i", id)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(id + ".out").toFile())
                        .start());
    }

    private ProcessBuilder command(String... words) {
        return new ProcessBuilder(
                Stream.concat(prefix.stream(), Stream.of(words)).toList());
    }

    /** The configuration file of workers. */
    public Path config() {
        return directory.resolve("ceph.conf");
    }

    /** Runs a script as Ceph's administrator, and fails unless it succeeds. */
    public String admin(String script) throws IOException, InterruptedException {
        Path errors = Files.createTempFile(directory, "errors", ".txt");
        var builder = command("timeout", "300", "sh", "-ec", script)
                .directory(directory.toFile())
                .redirectError(errors.toFile());
        builder.environment().put("CEPH_CONF", directory.resolve("admin.conf").toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s%n%s%s", script, output, Files.readString(errors))
                .isZero();
        return output.strip();
    }

    public void startOsd(String id) throws IOException {
        launch("ceph-osd", id);
    }

    public void killOsd(String id) throws InterruptedException {
        daemons.get(id).destroyForcibly().waitFor();
    }

    /** Sends STOP or CONT to all daemons. */
    public void signal(String name) throws IOException, InterruptedException {
        for (Process daemon : daemons.values()) {
            admin("kill -s %s %d".formatted(name, daemon.pid()));
        }
    }

    @Override
    public void close() {
        daemons.values().forEach(daemon -> daemon.destroyForcibly().onExit().join());
    }
}
