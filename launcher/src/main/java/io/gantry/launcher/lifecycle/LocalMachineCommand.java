package io.gantry.launcher.lifecycle;

import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalMachines;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The program of the machine provider {@code local}, which nodes call. */
@Command(
        name = "local-machine",
        hidden = true,
        description = "Launch or terminate a local machine of an Auto Scaling group.")
public final class LocalMachineCommand implements Callable<Integer> {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Parameters(index = "0", paramLabel = "ACTION", description = "launch or terminate")
    private String action = "";

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "the id of the instance")
    private String id = "";

    @Override
    public Integer call() throws IOException {
        if (!id.matches("i-[0-9a-f]{17}")) {
            throw new Failure("INSTANCE must be the id of an instance.");
        }
        Layout layout = home.layout();
        var machines = new LocalMachines(Installation.open(layout), new Supervisor(layout, Distribution.own()));
        switch (action) {
            case "launch" ->
                machines.launch(id, System.getenv(), new String(System.in.readAllBytes(), StandardCharsets.UTF_8));
            case "terminate" -> machines.terminate(id);
            default -> throw new Failure("ACTION must be launch or terminate.");
        }
        return 0;
    }
}
