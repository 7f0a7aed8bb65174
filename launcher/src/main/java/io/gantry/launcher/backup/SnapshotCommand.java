package io.gantry.launcher.backup;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** Snapshots of an installation in files of their own. */
@Command(
        name = "snapshot",
        description = {
            "Save, inspect or restore a control plane snapshot.",
            "A snapshot file contains the installation's root key: protect it like the key."
        },
        subcommands = {SnapshotSaveCommand.class, SnapshotInspectCommand.class, SnapshotRestoreCommand.class})
public final class SnapshotCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "Which one: save, inspect or restore?");
    }
}
