package io.gantry.launcher.backup;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** Backups of the control plane in the object store. */
@Command(
        name = "backup",
        description = {
            "Create, list, verify or restore control plane backups.",
            "Backups are kept in the object store, encrypted with the file secrets-key. Keep a copy of that file elsewhere."
        },
        subcommands = {
            BackupCreateCommand.class,
            BackupListCommand.class,
            BackupVerifyCommand.class,
            BackupRestoreCommand.class,
            ExportUnknownCommand.class,
            DiscardUnknownCommand.class
        })
public final class BackupCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "Which one: create, list, verify, restore, export-unknown or discard-unknown?");
    }
}
