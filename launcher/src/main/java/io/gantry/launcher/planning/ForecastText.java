package io.gantry.launcher.planning;

import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import io.gantry.launcher.text.Times;
import io.gantry.simulator.forecast.Report;
import io.gantry.simulator.forecast.Report.IncidentReport;
import io.gantry.simulator.forecast.Report.LostTask;
import io.gantry.simulator.forecast.Report.ServiceReport;
import io.gantry.simulator.forecast.Report.ZoneCapacity;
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
        page.addActivities();
        page.addServices();
        page.addTargetGroups();
        page.addLoads();
        page.addTasks();
        page.addRooms();
        report.warnings().forEach(page::line);
        page.line("%s after %s."
                .formatted(
                        report.whole() ? "All services are at their desired count" : "Not everything has recovered",
                        span(report.seconds())));
        return page.text.toString();
    }

    private static String span(long seconds) {
        return Times.text(Duration.ofSeconds(seconds));
    }

    private void line(String line) {
        text.append(TerminalText.line(line)).append(System.lineSeparator());
    }

    private void add(IncidentReport incident) {
        line("After %s %s".formatted(span(incident.atSeconds()), incident.what()));
        incident.results().forEach(result -> line("  " + result));
    }

    private void addActivities() {
        if (!report.activities().isEmpty()) {
            var table = new Table("TIME", "RESOURCE", "ACTIVITY");
            report.activities().forEach(each -> table.row(span(each.atSeconds()), each.subject(), each.what()));
            add(table);
        }
    }

    private void addTargetGroups() {
        if (!report.targetGroups().isEmpty()) {
            var table = new Table(
                    "TARGET GROUP", "HEALTHY AT START", "LOWEST", "AT END", "NONE HEALTHY", "DEAD TARGET IN USE");
            report.targetGroups()
                    .forEach(each -> table.row(
                            each.name(),
                            each.initialHealthy(),
                            each.lowestHealthy(),
                            each.finalHealthy(),
                            spanOrNever(each.secondsWithoutHealthy()),
                            spanOrNever(each.secondsWithDeadTargets())));
            add(table);
        }
    }

    private void addLoads() {
        if (!report.loads().isEmpty()) {
            var table = new Table("CLUSTER", "SERVICE", "PEAK CPU DEMAND", "OVERLOADED");
            report.loads()
                    .forEach(each -> table.row(
                            each.cluster(),
                            each.service(),
                            each.peakPercent() + " %",
                            spanOrNever(each.overloadedSeconds())));
            add(table);
        }
    }

    private static String spanOrNever(long seconds) {
        return seconds == 0 ? "never" : span(seconds);
    }

    private void add(Table table) {
        line("");
        text.append(table);
    }

    private void addServices() {
        List<ServiceReport> affected =
                report.services().stream().filter(ServiceReport::affected).toList();
        if (!affected.isEmpty()) {
            var table = new Table("CLUSTER", "SERVICE", "DESIRED", "MINIMUM", "LOWEST", "LOST", "STARTED", "WHOLE");
            affected.forEach(each -> table.row(
                    each.cluster(),
                    each.service(),
                    each.desired(),
                    each.minimum(),
                    each.lowest(),
                    each.lost(),
                    each.started(),
                    whole(each)));
            add(table);
        }
        for (ServiceReport each : affected) {
            each.why().forEach(why -> line("%s: %s".formatted(each.service(), why)));
        }
        int others = report.services().size() - affected.size();
        if (others > 0) {
            line(others == 1 ? "1 service is not affected." : "%d services are not affected.".formatted(others));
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
        line("Standalone tasks that were lost and are not restarted:");
        var table = new Table("CLUSTER", "TASK", "GROUP", "DEFINITION");
        for (LostTask task : report.tasks()) {
            table.row(task.cluster(), task.task(), task.group(), task.taskDefinition());
        }
        text.append(table);
    }

    private void addRooms() {
        line("");
        var table = new Table("CLUSTER", "ZONE", "INSTANCES", "FREE CPU UNITS", "FREE MEMORY");
        for (ZoneCapacity room : report.rooms()) {
            table.row(
                    room.cluster(),
                    room.zone().isEmpty() ? "-" : room.zone(),
                    room.instances(),
                    "%d of %d".formatted(room.free().cpuUnits(), room.total().cpuUnits()),
                    "%d of %d MiB"
                            .formatted(room.free().memoryMib(), room.total().memoryMib()));
        }
        text.append(table);
        line("");
    }
}
