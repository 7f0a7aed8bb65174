package io.gantry.launcher.lab.report;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.DoubleStream;

/**
 * Draws a report's faults and charts as SVG on one time axis. Positions are percentages, so that a plot fills any width
 * while its text keeps its size.
 */
record Plots(Report report) {
    private static final int MAX_TIME_TICKS = 10;
    private static final int MAX_VALUE_TICKS = 4;
    private static final int MAX_LABEL_CHARACTERS = 48;
    private static final int LANE_PIXELS = 30;
    private static final List<Integer> TIME_STEPS = List.of(1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800);

    /** One lane for each fault, so that those which overlap stay readable. */
    Html faults() {
        var html = new Html()
                .add(
                        "<svg role=\"img\" aria-label=\"Faults\" height=\"{}\">",
                        report.faults().size() * LANE_PIXELS);
        int top = 0;
        for (Report.Fault fault : report.faults()) {
            boolean late = x(fault.from()) > 50;
            html.add(
                    "<text class=\"label\" x=\"{}%\" y=\"{}\" text-anchor=\"{}\">{}</text>",
                    late ? x(fault.from()) + width(fault) : x(fault.from()),
                    top + 14,
                    late ? "end" : "start",
                    shorten(fault.label()));
            html.add(
                    "<rect class=\"fault\" x=\"{}%\" width=\"{}%\" y=\"{}\" height=\"8\" rx=\"2\"/>",
                    x(fault.from()), width(fault), top + 19);
            top += LANE_PIXELS;
        }
        return html.add("</svg>\n");
    }

    Html chart(Report.Chart chart) {
        var html = new Html().add("<figure><figcaption><h3>{}</h3>", chart.title());
        for (Report.Line line : chart.lines()) {
            html.add("<span class=\"key {}\">{}</span>", style(line), line.label());
        }
        html.add("</figcaption>\n");
        var max = chart.lines().stream()
                .flatMap(line -> line.values().stream())
                .filter(Objects::nonNull)
                .mapToDouble(Double::doubleValue)
                .max();
        if (max.isEmpty()) {
            return html.add("<p class=\"empty\">No samples.</p></figure>\n");
        }
        long tick = valueStep(max.getAsDouble());
        double top = Math.max(max.getAsDouble(), 1) * 1.12;
        html.add("<svg class=\"plot\" role=\"img\" aria-label=\"Chart of {}\">", chart.title());
        // The group is translucent as a whole: overlapping bands do not get darker.
        html.add("<g class=\"bands\">");
        for (Report.Fault fault : report.faults()) {
            html.add("<rect x=\"{}%\" width=\"{}%\" height=\"100%\"/>", x(fault.from()), width(fault));
        }
        html.add("</g>");
        for (Report.Fault fault : report.faults()) {
            html.add("<line class=\"onset\" x1=\"{}%\" x2=\"{}%\" y2=\"100%\"/>", x(fault.from()), x(fault.from()));
        }
        for (long value = 0; value <= top; value += tick) {
            double y = 100 - 100 * value / top;
            html.add("<line x2=\"100%\" y1=\"{}%\" y2=\"{}%\"/>", y, y);
            html.add(
                    "<text x=\"-8\" y=\"{}%\" dy=\"4\" text-anchor=\"end\">{}{}</text>",
                    y, number(value), chart.unit());
        }
        int interval = timeStep();
        for (double second = 0; second <= report.seconds(); second += interval) {
            html.add(
                    "<text class=\"tick\" x=\"{}%\" y=\"100%\" dy=\"17\" text-anchor=\"middle\">{}</text>",
                    x(second), clock(second));
        }
        html.add("<svg viewBox=\"0 0 100 100\" preserveAspectRatio=\"none\">\n");
        for (Report.Line line : chart.lines()) {
            html.add("<path class=\"{}\" d=\"{}\"/>\n", style(line), path(line, top));
        }
        return html.add("</svg></svg></figure>\n");
    }

    /** Steps, with a gap for each missing value. */
    private Html path(Report.Line line, double top) {
        var path = new Html();
        boolean connected = false;
        double second = 0;
        for (Double value : line.values()) {
            if (value != null) {
                path.add(
                        "{}{} {}H{}",
                        connected ? "L" : "M",
                        x(second),
                        100 - 100 * value / top,
                        x(second + report.step()));
            }
            connected = value != null;
            second += report.step();
        }
        return path;
    }

    private double x(double second) {
        return Math.clamp(100 * second / Math.max(report.seconds(), 1), 0, 100);
    }

    /** An instantaneous fault is visible too. */
    private double width(Report.Fault fault) {
        return Math.max(x(fault.to()) - x(fault.from()), 0.4);
    }

    private int timeStep() {
        double least = report.seconds() / MAX_TIME_TICKS;
        return TIME_STEPS.stream()
                .filter(step -> step >= least)
                .findFirst()
                .orElse(3600 * (int) Math.ceil(least / 3600));
    }

    /** 1, 2 or 5 times a power of ten. */
    private static long valueStep(double max) {
        double least = Math.max(max / MAX_VALUE_TICKS, 1);
        double power = Math.pow(10, Math.floor(Math.log10(least)));
        return Math.round(DoubleStream.of(1, 2, 5)
                        .filter(factor -> factor * power >= least)
                        .findFirst()
                        .orElse(10)
                * power);
    }

    private static String style(Report.Line line) {
        return line.style().name().toLowerCase(Locale.ROOT);
    }

    private static String shorten(String label) {
        return label.codePointCount(0, label.length()) <= MAX_LABEL_CHARACTERS
                ? label
                : label.substring(0, label.offsetByCodePoints(0, MAX_LABEL_CHARACTERS - 1)) + "…";
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /** Minutes and seconds. */
    static String clock(double seconds) {
        long whole = Math.round(seconds);
        return String.format(Locale.ROOT, "%d:%02d", whole / 60, whole % 60);
    }
}
