package io.gantry.launcher.check;

import io.gantry.launcher.check.Finding.Verdict;
import io.gantry.launcher.text.TerminalText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reports what of a user's files runs on Gantry. */
@Command(
        name = "check",
        description = {
            "Check task definitions, templates and Terraform plans.",
            "Reports which of their features Gantry runs, only stores, or lacks. Needs no installation."
        },
        footer =
                "%nExits with 0 if nothing is missing, 1 if something is, and 2 if a file is invalid or cannot be read.")
public final class CheckCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "PATH",
            arity = "1..*",
            description =
                    "a task definition, a CloudFormation template, the output of 'terraform show -json PLAN', or a directory of them such as cdk.out")
    private List<Path> paths = new ArrayList<>();

    @Option(
            names = "--parameter",
            paramLabel = "NAME=VALUE",
            description = "value of a template parameter, instead of its default")
    private Map<String, String> parameters = new LinkedHashMap<>();

    @Option(names = "--json", description = "print JSON")
    private boolean json;

    @Override
    public Integer call() {
        // The node in memory would log into the report.
        System.setProperty("gantry.log", "off");
        var checker = new Checker(parameters);
        List<Checker.Result> results =
                paths.stream().flatMap(path -> checker.check(path).stream()).toList();
        List<Finding> findings =
                results.stream().flatMap(result -> result.findings().stream()).toList();
        if (!checker.unusedParameters().isEmpty() && results.stream().allMatch(result -> result.error() == null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    TerminalText.line("No template has the parameters " + checker.unusedParameters()));
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(TerminalText.lines(json(results, findings).toPrettyString()));
        } else {
            results.forEach(result -> print(result, out));
            if (results.stream().anyMatch(result -> result.error() == null)) {
                out.printf(
                        "%d run, %d only stored, %s%s%d missing.%s%n",
                        count(findings, Verdict.RUNS),
                        count(findings, Verdict.STORED),
                        countIfAny(findings, Verdict.UNCHECKED),
                        countIfAny(findings, Verdict.UNDECIDED),
                        count(findings, Verdict.MISSING),
                        count(findings, Verdict.MISSING) > 0 ? " See docs/start/moving.md." : "");
            }
        }
        out.flush();
        return results.stream().anyMatch(result -> result.error() != null)
                ? 2
                : count(findings, Verdict.MISSING) > 0 ? 1 : 0;
    }

    private void print(Checker.Result result, PrintWriter out) {
        if (result.error() != null) {
            spec.commandLine().getErr().println(TerminalText.line(result.file() + ": " + result.error()));
            return;
        }
        out.println(TerminalText.line(result.file()));
        for (Finding finding : result.findings().stream()
                .filter(each -> each.verdict() != Verdict.RUNS)
                .sorted(Comparator.comparing(Finding::verdict).reversed())
                .toList()) {
            out.println(TerminalText.line("  %-8s %s (%s)%s"
                    .formatted(
                            name(finding.verdict()),
                            finding.subject(),
                            finding.type(),
                            finding.detail().isEmpty() ? "" : ": " + finding.detail())));
            if (!finding.advice().isEmpty()) {
                out.println(TerminalText.line(" ".repeat(11) + finding.advice()));
            }
        }
        if (!result.exclusions().dependents().isEmpty()) {
            describe(result.exclusions()).forEach(line -> out.println(TerminalText.line(line)));
        }
        out.println();
    }

    private static List<String> describe(Exclusions exclusions) {
        var lines = new ArrayList<String>();
        lines.add("  To apply the rest: tofu apply "
                + exclusions.arguments().stream()
                        .map(each -> "'" + each.replace("'", "'\\''") + "'")
                        .collect(Collectors.joining(" ")));
        if (!exclusions.services().isEmpty()) {
            lines.add("    The rest lacks these ECS services, so correct what they need instead: "
                    + String.join(", ", exclusions.services()));
        }
        exclusions.dependents().forEach((address, dependents) -> {
            if (!dependents.isEmpty()) {
                lines.add("    Excluding %s also leaves out %s".formatted(address, String.join(", ", dependents)));
            }
        });
        if (!exclusions.possibleDependents().isEmpty()) {
            lines.add(
                    "    A plan does not show what local values and dynamic blocks refer to, so these may be left out too: "
                            + String.join(", ", exclusions.possibleDependents()));
        }
        lines.add("    \"tofu plan\" with the same arguments lists what remains.");
        return lines;
    }

    private static ObjectNode json(List<Checker.Result> results, List<Finding> findings) {
        ObjectNode report = JsonNodeFactory.instance.objectNode();
        for (Verdict verdict : Verdict.values()) {
            report.put(name(verdict), count(findings, verdict));
        }
        ArrayNode files = report.putArray("files");
        for (Checker.Result result : results) {
            ObjectNode file =
                    files.addObject().put("file", result.file().toString()).put("error", result.error());
            result.exclusions().arguments().forEach(file.putArray("arguments")::add);
            ObjectNode dependents = file.putObject("dependents");
            result.exclusions()
                    .dependents()
                    .forEach((address, others) -> others.forEach(dependents.putArray(address)::add));
            result.exclusions().possibleDependents().forEach(file.putArray("possibleDependents")::add);
            ArrayNode list = file.putArray("findings");
            result.findings()
                    .forEach(finding -> list.addObject()
                            .put("verdict", name(finding.verdict()))
                            .put("subject", finding.subject())
                            .put("type", finding.type())
                            .put("detail", finding.detail())
                            .put("advice", finding.advice()));
        }
        return report;
    }

    private static String countIfAny(List<Finding> findings, Verdict verdict) {
        return count(findings, verdict) == 0 ? "" : "%d %s, ".formatted(count(findings, verdict), name(verdict));
    }

    private static long count(List<Finding> findings, Verdict verdict) {
        return findings.stream().filter(finding -> finding.verdict() == verdict).count();
    }

    private static String name(Verdict verdict) {
        return verdict.name().toLowerCase(Locale.ROOT);
    }
}
