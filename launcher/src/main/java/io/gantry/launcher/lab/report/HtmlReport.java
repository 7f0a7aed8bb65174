package io.gantry.launcher.lab.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;

/** A report as one HTML file, without scripts or outside resources. */
final class HtmlReport {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private HtmlReport() {}

    static String render(Report report) {
        var html = new Html()
                .add(
                        """
                <!doctype html>
                <html lang="en">
                <head>
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
                <title>{}: {}</title>
                <style>
                {}</style>
                </head>
                <body>
                <main>
                <header>
                <p>Gantry failover experiment · {}</p>
                <h1>{} <span class="verdict {}">{}</span></h1>
                </header>
                """,
                        report.name(),
                        report.verdict(),
                        stylesheet(),
                        TIME.format(Instant.ofEpochSecond(report.startedAt())),
                        report.name(),
                        report.verdict(),
                        report.verdict());
        return html.add("{}{}{}</main>\n</body>\n</html>\n", summary(report), timeline(report), faults(report))
                .toString();
    }

    private static Html summary(Report report) {
        var html = new Html().add("<section><h2>Expectations</h2>\n");
        if (report.expectations().isEmpty()) {
            html.add("<p class=\"empty\">No expectation was checked.</p>\n");
        } else {
            html.add("<table><thead><tr><th>Expectation<th>Expected<th>Measured<th>Result</thead>\n");
            for (Report.Expectation each : report.expectations()) {
                html.add(
                        "<tr><td>{}<td>{}<td>{}<td class=\"{}\">{}</tr>\n",
                        each.name(),
                        each.expected(),
                        each.measured(),
                        each.passed() ? "passed" : "failed",
                        each.passed() ? "✓ passed" : "✗ failed");
            }
            html.add("</table>\n");
        }
        html.add("<dl>");
        for (Report.Fact fact : report.facts()) {
            html.add("<div><dt>{}<dd>{}</div>\n", fact.label(), fact.value());
        }
        return html.add("</dl></section>\n");
    }

    private static Html timeline(Report report) {
        var plots = new Plots(report);
        var html = new Html().add("<section><h2>Timeline</h2><div class=\"timeline\">\n{}", plots.faults());
        report.charts().forEach(chart -> html.add("{}", plots.chart(chart)));
        html.add("</div><p>Minutes and seconds since the start. Faults are shaded.");
        if (report.step() > 1) {
            html.add(" Each step shows the highest value, or the fewest running tasks, of {} seconds.", report.step());
        }
        return html.add("</p></section>\n");
    }

    private static Html faults(Report report) {
        var html = new Html().add("<section><h2>Faults</h2>\n");
        if (report.faults().isEmpty()) {
            return html.add("<p class=\"empty\">No fault was injected.</p></section>\n");
        }
        html.add("<table class=\"faults\"><thead><tr><th>From<th>To<th>Fault<th>Recovery</thead>\n");
        for (Report.Fault fault : report.faults()) {
            html.add(
                    "<tr><td>{}<td>{}<td>{}<td>{}</tr>\n",
                    Plots.clock(fault.from()),
                    Plots.clock(fault.to()),
                    fault.label(),
                    fault.recovery());
        }
        return html.add("</table></section>\n");
    }

    private static Html stylesheet() {
        try (InputStream css = Objects.requireNonNull(HtmlReport.class.getResourceAsStream("report.css"))) {
            return new Html().add(new String(css.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
