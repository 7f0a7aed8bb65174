package io.gantry.common.volume;

import io.gantry.common.net.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A {@link TestCeph} that can also serve CephFS and S3, set up with the commands of the manual. */
public final class TestCephServices implements AutoCloseable {

    private final Path directory;
    private final TestCeph ceph;
    private final List<Process> daemons = new ArrayList<>();

    public TestCephServices(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        ceph = new TestCeph(directory);
    }

    /** Starts the S3 gateway with one user, and returns its port on the loopback. It answers some seconds later. */
    public int startGateway(String key, String secret) throws IOException, InterruptedException {
        int port = TestPorts.reserve();
        ceph.admin("""
                ceph config set global osd_pool_default_pg_num 4
                ceph auth get-or-create client.rgw mon 'allow rw' osd 'allow rwx' >>all.keyring
                radosgw-admin user create --uid gantry --display-name Gantry --access-key %s --secret-key %s
                """.formatted(key, secret));
        launch("radosgw", "--id=rgw", "--rgw-data=" + directory, "--rgw-frontends=beast endpoint=127.0.0.1:" + port);
        return port;
    }

    /** Creates a CephFS, and mounts it with FUSE until the result is closed. */
    public AutoCloseable mount(Path mountPoint) throws IOException, InterruptedException {
        ceph.admin("""
                ceph osd pool create efs-metadata 8 && ceph osd pool create efs-data 8
                ceph fs new efs efs-metadata efs-data
                ceph fs authorize efs client.efs / rw >>all.keyring
                ceph auth get-or-create mds.a mon 'profile mds' osd 'allow rwx' mds allow >>all.keyring
                """);
        launch("ceph-mds", "--id=a");
        ceph.admin("until ceph mds stat | grep -q up:active; do sleep 0.5; done");
        launch("ceph-fuse", "--id=efs", "--client_fs=efs", mountPoint.toString());
        ceph.admin("until mountpoint -q '%s'; do sleep 0.2; done".formatted(mountPoint));
        return () -> ceph.admin("umount --lazy '%s'".formatted(mountPoint));
    }

    private void launch(String program, String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(program, "-f", "--conf=" + directory.resolve("admin.conf")));
        command.addAll(List.of(arguments));
        daemons.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(program + ".out").toFile())
                .start());
    }

    @Override
    public void close() {
        daemons.forEach(daemon -> daemon.destroyForcibly().onExit().join());
        ceph.close();
    }
}
