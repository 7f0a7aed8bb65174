package io.gantry.launcher.chaos;

import io.gantry.launcher.client.Finder;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import tools.jackson.databind.node.JsonNodeFactory;

/** Takes back the capacity of a worker, as AWS does with spot capacity. */
@Command(
        name = "interrupt",
        description = {
            "Simulate a spot interruption of a worker.",
            "Sets the worker to DRAINING, and stops its remaining tasks (SpotInterruption) when the notice expires.",
            "\"gantry drain WORKER --undo\" cancels it."
        })
public final class InterruptCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(paramLabel = "WORKER", description = "name, ARN, id or id prefix of the worker")
    private String name = "";

    @Option(
            names = "--notice",
            paramLabel = "SECONDS",
            description = "time until its tasks are stopped (default: ${DEFAULT-VALUE})")
    private int noticeSeconds = 120;

    @Override
    public Integer call() {
        Remote plane = remote.open();
        ContainerInstance worker = new Finder(plane.reader(), remote.cluster()).worker(name);
        String arn = worker.containerInstanceArn();
        plane.api()
                .operate(
                        "interrupt",
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("worker", arn.substring(arn.lastIndexOf('/') + 1))
                                .put("noticeSeconds", noticeSeconds));
        System.out.printf(
                "%s is DRAINING; its tasks are stopped in %d s.%n",
                TerminalText.line(ShortText.name(worker)), noticeSeconds);
        return 0;
    }
}
