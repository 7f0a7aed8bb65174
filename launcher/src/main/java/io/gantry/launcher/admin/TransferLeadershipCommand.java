package io.gantry.launcher.admin;

import io.gantry.launcher.client.Membership;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Progress;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Has another node lead. */
@Command(
        name = "transfer-leadership",
        description = {
            "Make another node the leader.",
            "Use it before maintenance on the leader. Requests wait briefly; none fails."
        })
public final class TransferLeadershipCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "the new leader, such as n2 (default: the node with the least lag)")
    private String node = "";

    @Override
    public Integer call() {
        new Membership(remote.open(), new Progress(System.out)).transfer(node);
        return 0;
    }
}
