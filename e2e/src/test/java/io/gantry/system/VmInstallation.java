package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One node on a LAN of its own, and two workers in virtual machines: the first with ufw, the second with firewalld.
 * Each installs the .deb and runs "gantry join", and nothing else.
 */
final class VmInstallation implements AutoCloseable {
    static final String BRIDGE = "lan";
    static final String REGISTRY = VirtualMachine.GATEWAY + ":8700";
    static final String IMAGE = REGISTRY + "/busybox:1";
    static final String INSTALL =
            "DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends --reinstall ./gantry.deb";

    /** Runs the node and the clients. */
    final Host lan;

    final List<VirtualMachine> machines;

    /** The command that makes a machine a worker. */
    String joinCommand;

    VmInstallation(Path directory) throws IOException {
        lan = new Host(directory, VirtualMachine.GATEWAY);
        lan.limit = VirtualMachine.LIMIT;
        lan.run("ip", "link", "add", BRIDGE, "up", "type", "bridge");
        lan.run("ip", "address", "add", lan.address + "/24", "dev", BRIDGE);
        machines = List.of(new VirtualMachine(lan, BRIDGE, 1), new VirtualMachine(lan, BRIDGE, 2));
    }

    void start() throws IOException {
        start(_ -> {}, "");
    }

    /** Prepares each machine before it joins with further options. */
    void start(Consumer<VirtualMachine> prepare, String joinOptions) throws IOException {
        Path deb = deb(PackedProgram.directory());
        for (VirtualMachine machine : machines) {
            machine.powerOn();
        }
        String printed = lan.run(Host.gantry(
                "init",
                "--root",
                lan.directory.toString(),
                "--address",
                lan.address,
                "--balancer-range",
                "10.99.0.224/28"));
        Pattern.compile("export (\\w+)=(\\S+)")
                .matcher(printed)
                .results()
                .forEach(each -> lan.environment.put(each.group(1), each.group(2)));
        Matcher join = Pattern.compile("gantry join \\S+ --token worker.*").matcher(printed);
        assertThat(join.find()).as(printed).isTrue();
        joinCommand = join.group() + ' ' + joinOptions;
        pushImage();
        onBoth(machine -> {
            machine.awaitBoot();
            machine.run(
                    machine.equals(machines.getFirst())
                            ? "ufw allow 22/tcp; ufw --force enable"
                            : "systemctl enable --now firewalld");
            machine.put(deb, "gantry.deb");
            machine.run(INSTALL);
            prepare.accept(machine);
            String joined = machine.run(joinCommand);
            System.out.println(joined);
            assertThat(joined)
                    .contains(
                            "/etc/docker/certs.d/" + REGISTRY,
                            "ran ufw allow",
                            "/etc/firewalld/policies/",
                            "registered as arn:");
        });
    }

    /** Sets a setting, and restarts the node. */
    void setOnNode(String name, Object value) {
        lan.run("sh", "-ec", """
                sed -i -e "\\$a $0: $1" -e "/^$0:/d" etc/gantry/control-plane.yaml
                pkill -f 'control-plane --confi[g]'
                while pgrep -f 'control-plane --confi[g]'; do sleep 1; done
                """, name, value.toString());
        lan.run(Host.gantry("init", "--root", lan.directory.toString(), "--address", lan.address));
    }

    /** Builds the images of engines, pushes them, and restarts the node with them. */
    void provideEngines(List<String> engines) throws Exception {
        var images = new ArrayList<String>();
        for (String engine : engines) {
            EngineContainers.provideImage(engine);
            EngineContainers.sh("docker save -o $1/engine.tar gantry.invalid/$2", lan.directory.toString(), engine);
            images.add(engine + '=' + push("docker-archive:engine.tar", engine.replaceFirst(":.*", "")));
        }
        setOnNode("engine-images", images);
    }

    Path deb(Path program) {
        return Path.of(lan.run(
                Path.of("../deploy/package/deb.sh").toAbsolutePath().toString(), program.toString(), "packages"));
    }

    private void pushImage() throws IOException {
        Files.createDirectories(lan.directory.resolve("image/bin"));
        lan.run("sh", "-ec", "cp /bin/busybox image/bin; ln -s busybox image/bin/sh; tar -czf image.tgz -C image bin");
        push("tarball:image.tgz", "busybox");
    }

    /** Copies an image into a new repository, and returns its name there. */
    String push(String source, String repository) {
        String image = REGISTRY + '/' + repository + ":1";
        aws("ecr", "create-repository", "--repository-name", repository);
        lan.run("sh", "-ec", """
                skopeo --insecure-policy copy --dest-cert-dir "etc/containers/certs.d/$0" \\
                    --dest-creds "AWS:$(aws ecr get-login-password)" "$1" "docker://$2"
                """, REGISTRY, source, image);
        return image;
    }

    void onBoth(Consumer<VirtualMachine> work) {
        CompletableFuture.allOf(machines.stream()
                        .map(each -> CompletableFuture.runAsync(() -> work.accept(each), Thread::startVirtualThread))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    JsonNode aws(String... arguments) {
        String[] command = new String[arguments.length + 1];
        command[0] = "aws";
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        return JsonMapper.shared().readTree(lan.run(command));
    }

    /** The ARN of a machine's container instance. */
    String instance(VirtualMachine machine) {
        return JsonMapper.shared()
                .readTree(machine.run("curl -sS http://127.0.0.1:51678/v1/metadata"))
                .path("ContainerInstanceArn")
                .asString();
    }

    @Override
    public void close() {
        lan.close();
    }
}
