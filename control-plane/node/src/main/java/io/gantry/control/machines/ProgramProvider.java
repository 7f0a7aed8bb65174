package io.gantry.control.machines;

import io.gantry.common.check.Check;
import io.gantry.control.admin.JoinCalls;
import io.gantry.control.admin.WorkerKeyCalls;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.MachineSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Gets machines from a program: the operator's script, or the launcher for those on this machine. */
public final class ProgramProvider implements MachineProvider {
    private static final int MAX_CONCURRENT_CALLS = 8;

    private final MachinesConfig config;
    private final JoinCalls joins;
    private final boolean local;
    private final MachineProgram program;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_CALLS, true);

    private ProgramProvider(MachinesConfig config, JoinCalls joins) {
        this.config = config;
        this.joins = joins;
        this.local = config.provider() == MachinesConfig.Provider.LOCAL;
        String path = config.path().toString();
        this.program = new MachineProgram(local ? localMachineCommand(path) : List.of(path), config.callTimeout());
    }

    private static List<String> localMachineCommand(String path) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                System.getProperty("java.class.path"),
                "local-machine",
                "--home",
                path);
    }

    public static MachineProvider of(MachinesConfig config, JoinCalls joins) {
        return config.provider() == MachinesConfig.Provider.NONE ? NONE : new ProgramProvider(config, joins);
    }

    @Override
    public int maxMachines() {
        return config.maxMachines();
    }

    @Override
    public Duration joinTimeout() {
        return config.joinTimeout();
    }

    @Override
    public CompletableFuture<?> launch(
            AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data) {
        Map<String, String> variables = variables(region, group, machine);
        if (!local) {
            variables.put("MACHINE_IMAGE_ID", Objects.requireNonNullElse(data.imageId(), ""));
            variables.put("MACHINE_USER_DATA", Objects.requireNonNullElse(data.userData(), ""));
        }
        return call(
                "launch",
                machine,
                variables,
                () -> local
                        ? workerKey(region, machine)
                        : joins.createWorkerToken(
                                region,
                                machine.spec().cluster(),
                                config.joinTimeout().plus(config.callTimeout())));
    }

    @Override
    public CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine) {
        return call("terminate", machine, variables(region, group, machine), () -> "");
    }

    /** Tokens need TLS, which a local installation need not have; its worker gets the key that a token would give. */
    private String workerKey(AccountRegion region, Machine machine) throws IOException {
        if (!Check.present(joins.replica().state().realm(), "realm").account().equals(region.account())) {
            throw new IOException(
                    "The local provider serves only the installation's own account, as a worker's tasks can control its host.");
        }
        AccessKey key = new WorkerKeyCalls(joins.replica(), joins.commands(), joins.random())
                .create(region, machine.spec().cluster(), machine.id());
        return "[default]\naws_access_key_id = %s\naws_secret_access_key = %s".formatted(key.id(), key.secret());
    }

    private Map<String, String> variables(AccountRegion region, String group, Machine machine) {
        MachineSpec spec = machine.spec();
        return new HashMap<>(Map.of(
                "MACHINE_ACCOUNT",
                region.account(),
                "MACHINE_REGION",
                region.region(),
                "MACHINE_GROUP",
                group,
                "MACHINE_CLUSTER",
                spec.cluster(),
                "MACHINE_ZONE",
                spec.zone(),
                "MACHINE_INSTANCE_TYPE",
                spec.instanceType(),
                "MACHINE_CPU",
                String.valueOf(spec.size().cpuUnits()),
                "MACHINE_MEMORY",
                String.valueOf(spec.size().memoryMib()),
                "MACHINE_CAPACITY_TYPE",
                spec.capacityType(),
                "MACHINE_NODES",
                String.join(",", joins.nodeAddresses())));
    }

    private CompletableFuture<?> call(
            String action, Machine machine, Map<String, String> variables, Callable<String> secret) {
        var done = new CompletableFuture<Boolean>();
        Thread.ofVirtual().name("machine-provider").start(() -> {
            permits.acquireUninterruptibly();
            try {
                program.run(action, machine.id(), variables, secret.call());
                done.complete(true);
            } catch (Exception failure) {
                done.completeExceptionally(failure);
            } finally {
                permits.release();
            }
        });
        return done;
    }
}
