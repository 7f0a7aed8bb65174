package io.gantry.launcher.admin;

import io.gantry.launcher.client.Membership;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.LocalRaftMembers;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and changes the nodes of a control plane. */
@Command(
        name = "members",
        description = {
            "List, add, remove or replace control plane nodes.",
            "Needs no downtime. For the local installation, it also starts and stops the processes."
        },
        subcommands = {
            MembersCommand.ListMembers.class,
            MembersCommand.Add.class,
            MembersCommand.Remove.class,
            MembersCommand.Replace.class
        })
public final class MembersCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "Which one: list, add, remove or replace?");
    }

    /** An id, and an address if the node is not to be one of this machine's installation. */
    private record Newcomer(String id, String address) {
        static Newcomer parse(String text) {
            int equals = text.indexOf('=');
            return equals < 0
                    ? new Newcomer(text, "")
                    : new Newcomer(text.substring(0, equals), text.substring(equals + 1));
        }

        boolean isLocal() {
            return address.isEmpty();
        }
    }

    private static LocalRaftMembers local(RemoteOptions remote, Progress progress, String id) {
        if (remote.elsewhere()) {
            throw new Failure("Where is %s? Start it there with the setting join, and name it as %s=HOST:PORT."
                    .formatted(id, id));
        }
        return new LocalRaftMembers(remote.layout(), progress);
    }

    /** Whether the node is one of this machine's. */
    private static boolean isLocal(RemoteOptions remote, String id) {
        return !remote.elsewhere()
                && Installation.exists(remote.layout())
                && Installation.open(remote.layout()).names().contains(id);
    }

    /** Who is in it. */
    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List the nodes with their role, state and replication lag.")
    static final class ListMembers implements Callable<Integer> {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Override
        public Integer call() {
            var membership = new Membership(remote.open(), new Progress(System.out));
            if (!json.print(membership::nodes)) {
                System.out.print(membership.table());
            }
            return 0;
        }
    }

    /** One more. */
    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = {
                "Add a node.",
                "The node receives all data first, and votes once it has caught up.",
                "Start it beforehand with the settings node-id, address and join. To add a node to the local installation, give only an id such as n4; this command starts it."
            })
    static final class Add implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "ID[=HOST[:PORT]]", description = "the new node, such as n4=10.0.0.4:8700")
        private String newcomer = "";

        @Override
        public Integer call() {
            Newcomer node = Newcomer.parse(newcomer);
            var progress = new Progress(System.out);
            if (node.isLocal()) {
                local(remote, progress, node.id()).add(node.id());
            } else {
                new Membership(remote.open(), progress).add(node.id(), node.address());
            }
            return 0;
        }
    }

    /** One less. */
    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = {
                "Remove a node.",
                "The other nodes first copy its data, and a leader transfers leadership. The node's process exits, and its data cannot be reused."
            })
    static final class Remove implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Option(names = "--force", description = "go on even if the other nodes cannot copy all its data")
        private boolean force;

        @Parameters(paramLabel = "ID", description = "node id, such as n4")
        private String id = "";

        @Override
        public Integer call() {
            var progress = new Progress(System.out);
            if (isLocal(remote, id)) {
                local(remote, progress, id).remove(id, force);
            } else {
                new Membership(remote.open(), progress).remove(id, force);
            }
            return 0;
        }
    }

    /** One for another. */
    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description = {
                "Replace a node, such as one that is lost or changes its address.",
                "The new node needs a new id, and is started as for \"members add\"."
            })
    static final class Replace implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Option(names = "--force", description = "go on even if the other nodes cannot copy all its data")
        private boolean force;

        @Parameters(index = "0", paramLabel = "OLD", description = "the node to replace, such as n2")
        private String old = "";

        @Parameters(
                index = "1",
                paramLabel = "NEW[=HOST[:PORT]]",
                description = "the new node, such as n4=10.0.0.4:8700")
        private String newcomer = "";

        @Override
        public Integer call() {
            Newcomer node = Newcomer.parse(newcomer);
            var progress = new Progress(System.out);
            if (node.isLocal()) {
                local(remote, progress, node.id()).replace(old, node.id(), force);
            } else {
                new Membership(remote.open(), progress).replace(old, node.id(), node.address(), force);
            }
            return 0;
        }
    }
}
