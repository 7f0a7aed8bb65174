package io.gantry.launcher;

import io.gantry.bench.BenchCommand;
import io.gantry.launcher.admin.AuditCommand;
import io.gantry.launcher.admin.ConsoleCommand;
import io.gantry.launcher.admin.DrainCommand;
import io.gantry.launcher.admin.KeysCommand;
import io.gantry.launcher.admin.MembersCommand;
import io.gantry.launcher.admin.TlsCommand;
import io.gantry.launcher.admin.TransferLeadershipCommand;
import io.gantry.launcher.admin.WorkersCommand;
import io.gantry.launcher.backup.BackupCommand;
import io.gantry.launcher.backup.RecoverCommand;
import io.gantry.launcher.backup.SnapshotCommand;
import io.gantry.launcher.chaos.ChaosCommand;
import io.gantry.launcher.chaos.InterruptCommand;
import io.gantry.launcher.chaos.KillCommand;
import io.gantry.launcher.chaos.RequestFaultsCommand;
import io.gantry.launcher.check.CheckCommand;
import io.gantry.launcher.client.Explanation;
import io.gantry.launcher.export.ExportCommand;
import io.gantry.launcher.host.EnvCommand;
import io.gantry.launcher.host.InitCommand;
import io.gantry.launcher.host.JoinCommand;
import io.gantry.launcher.host.TokenCommand;
import io.gantry.launcher.lifecycle.DownCommand;
import io.gantry.launcher.lifecycle.LocalMachineCommand;
import io.gantry.launcher.lifecycle.QuickstartCommand;
import io.gantry.launcher.lifecycle.RestartCommand;
import io.gantry.launcher.lifecycle.StatusCommand;
import io.gantry.launcher.lifecycle.UpCommand;
import io.gantry.launcher.planning.AdviseCommand;
import io.gantry.launcher.planning.PlanCommand;
import io.gantry.launcher.planning.SimulateCommand;
import io.gantry.launcher.planning.WhyCommand;
import io.gantry.launcher.task.EventsCommand;
import io.gantry.launcher.task.ExecCommand;
import io.gantry.launcher.task.LogsCommand;
import io.gantry.launcher.task.TaskCommand;
import io.gantry.launcher.task.TasksCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The command {@code gantry}. Exit codes: 0 done, 1 failed and said why, 2 not understood. */
@Command(
        name = "gantry",
        description = "Amazon ECS on your own machines.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionCommand.class,
        subcommands = {
            QuickstartCommand.class,
            UpCommand.class,
            DownCommand.class,
            InitCommand.class,
            JoinCommand.class,
            TokenCommand.class,
            EnvCommand.class,
            StatusCommand.class,
            ConsoleCommand.class,
            TasksCommand.class,
            TaskCommand.class,
            LogsCommand.class,
            EventsCommand.class,
            AuditCommand.class,
            ExecCommand.class,
            WorkersCommand.class,
            DrainCommand.class,
            WhyCommand.class,
            AdviseCommand.class,
            PlanCommand.class,
            CheckCommand.class,
            ExportCommand.class,
            InterruptCommand.class,
            KeysCommand.class,
            TlsCommand.class,
            KillCommand.class,
            ChaosCommand.class,
            RequestFaultsCommand.class,
            SimulateCommand.class,
            BenchCommand.class,
            MembersCommand.class,
            RecoverCommand.class,
            RestartCommand.class,
            SnapshotCommand.class,
            BackupCommand.class,
            TransferLeadershipCommand.class,
            VersionCommand.class,
            ControlPlaneCommand.class,
            WorkerCommand.class,
            LocalMachineCommand.class
        })
final class GantryCommand implements Runnable {

    @CommandLine.Spec private CommandSpec spec = CommandSpec.create();

    private GantryCommand() {}

    static CommandLine commandLine() {
        var commandLine = new CommandLine(new GantryCommand());
        commandLine.setExecutionExceptionHandler(GantryCommand::explain);
        commandLine.getSubcommands().values().forEach(GantryCommand::addHelp);
        return commandLine;
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "Which command?");
    }

    private static void addHelp(CommandLine subcommand) {
        subcommand.getCommandSpec().mixinStandardHelpOptions(true);
        subcommand.getSubcommands().values().forEach(GantryCommand::addHelp);
    }

    private static int explain(Exception failure, CommandLine command, ParseResult arguments) {
        return Explanation.give(failure, command.getErr());
    }
}
