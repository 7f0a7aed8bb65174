package io.gantry.launcher.planning;

import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import io.gantry.launcher.text.Times;
import io.gantry.simulator.forecast.Report;
import io.gantry.simulator.forecast.Report.Happened;
import io.gantry.simulator.forecast.Report.LostTask;
import io.gantry.simulator.forecast.Report.Room;
import io.gantry.simulator.forecast.Report.ServiceReport;
import java.time.Duration;
import java.util.List;

/** A forecast for people. */
final class ForecastText {
    private final Report report;
    private final StringBuilder text = new StringBuilder();

    private ForecastText(Report report) {
        this.report = report;
    }

    static String of(Report report) {
        var page = new ForecastText(report);
        report.incidents().forEach(page::add);
        page.addServices();
        page.addTasks();
        page.addRooms();
        page.line(
                "%s after %s."
                        .formatted(
                                report.whole()
                                        ? "All services have what they want"
                                        : "Not all is as it should be",
                                span(report.seconds())));
        return page.text.toString();
    }

    private static String span(long seconds) {
        return Times.text(Duration.ofSeconds(seconds));
    }

    private void line(String line) {
        text.append(TerminalText.line(line)).append(System.lineSeparator());
    }

    private void add(Happened incident) {
        line("After %s %s".formatted(span(incident.atSeconds()), incident.what()));
        incident.results().forEach(result -> line("  " + result));
    }

    private void addServices() {
        List<ServiceReport> affected =
                report.services().stream().filter(ServiceReport::affected).toList();
        if (!affected.isEmpty()) {
            var table =
                    new Table(
                            "CLUSTER", "SERVICE", "DESIRED", "MINIMUM", "LOWEST", "LOST", "STARTED",
                            "WHOLE");
            affected.forEach(
                    each ->
                            table.row(
                                    each.cluster(),
                                    each.service(),
                                    each.desired(),
                                    each.minimum(),
                                    each.lowest(),
                                    each.lost(),
                                    each.started(),
                                    whole(each)));
            line("");
            text.append(table);
        }
        for (ServiceReport each : affected) {
            each.why().forEach(why -> line("%s: %s".formatted(each.service(), why)));
        }
        int others = report.services().size() - affected.size();
        if (others > 0) {
            line("%d services are not affected.".formatted(others));
        }
    }

    private static String whole(ServiceReport service) {
        Long incomplete = service.incompleteSeconds();
        if (!service.whole()) {
            return "no";
        }
        return incomplete == null ? "always" : "again after " + span(incomplete);
    }

    private void addTasks() {
        if (report.tasks().isEmpty()) {
            return;
        }
        line("");
        line("Lost, and started again by nobody:");
        var table = new Table("CLUSTER", "TASK", "GROUP", "DEFINITION");
        for (LostTask task : report.tasks()) {
            table.row(task.cluster(), task.task(), task.group(), task.taskDefinition());
        }
        text.append(table);
    }

    private void addRooms() {
        line("");
        var table = new Table("CLUSTER", "ZONE", "INSTANCES", "FREE CPU UNITS", "FREE MEMORY");
        for (Room room : report.rooms()) {
            table.row(
                    room.cluster(),
                    room.zone().isEmpty() ? "-" : room.zone(),
                    room.instances(),
                    "%d of %d".formatted(room.free().cpuUnits(), room.total().cpuUnits()),
                    "%d of %d MiB".formatted(room.free().memoryMib(), room.total().memoryMib()));
        }
        text.append(table);
        line("");
    }
}
