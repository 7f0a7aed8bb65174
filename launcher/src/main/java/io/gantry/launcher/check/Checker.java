package io.gantry.launcher.check;

import io.gantry.common.config.TextFile;
import io.gantry.control.services.cloudformation.template.Documents;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads files, recognizes their kind and checks them. */
public final class Checker {
    private static final int MAX_BYTES = 64 << 20;
    private static final int MAX_FILES = 5_000;
    private static final int MAX_DIRECTORY_DEPTH = 8;
    private static final Pattern CANDIDATE = Pattern.compile("(?i).*\\.(json|ya?ml|template)");

    /** Text that marks a file as one of ours even if it cannot be parsed. */
    private static final Pattern MARKER = Pattern.compile(
            "(?i)containerDefinitions|portMappings|AWSTemplateFormatVersion|AWS::\\w+::|\"terraform_version\"");

    private static final String KINDS =
            "a task definition, a CloudFormation template or a Terraform plan in JSON (terraform show -json PLAN)";

    /** The findings of a file, or why it could not be checked. */
    public record Result(
            Path file,
            List<Finding> findings,
            Exclusions exclusions,
            @Nullable String error) {}

    private final Map<String, String> parameters;
    private final Set<String> unusedParameters;

    /** The parameters are for the templates that declare them. */
    public Checker(Map<String, String> parameters) {
        this.parameters = parameters;
        unusedParameters = new TreeSet<>(parameters.keySet());
    }

    /** The given parameters that no template has declared so far. */
    public Set<String> unusedParameters() {
        return unusedParameters;
    }

    /** Checks a file, or the files of a known kind in and below a directory. Never empty. */
    public List<Result> check(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(checkFile(path, true).orElseThrow());
        }
        var files = new ArrayList<Path>();
        try {
            collect(path, 0, files);
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of(failed(path, "cannot be read: " + unreadable.getMessage()));
        }
        if (files.size() > MAX_FILES) {
            return List.of(
                    failed(path, "has more than %d JSON and YAML files; name a subdirectory".formatted(MAX_FILES)));
        }
        List<Result> results =
                files.stream().flatMap(file -> checkFile(file, false).stream()).toList();
        return results.isEmpty() ? List.of(failed(path, "has no file that is " + KINDS)) : results;
    }

    /** Skips hidden directories, dependencies and the CDK's assets. */
    private static void collect(Path directory, int depth, List<Path> files) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = String.valueOf(entry.getFileName());
                if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    if (CANDIDATE.matcher(name).matches() && Files.isRegularFile(entry)) {
                        files.add(entry);
                    }
                } else if (depth < MAX_DIRECTORY_DEPTH
                        && files.size() <= MAX_FILES
                        && !name.matches("\\..*|node_modules|asset\\..*")) {
                    collect(entry, depth + 1, files);
                }
            }
        }
    }

    /** Empty for a file of another kind that the user did not name. */
    private Optional<Result> checkFile(Path file, boolean named) {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                return Optional.of(failed(file, "is larger than 64 MiB"));
            }
            if (file.toString().endsWith(".tf")
                    || (bytes.length > 2 && bytes[0] == 'P' && bytes[1] == 'K' && bytes[2] == 3)) {
                return Optional.of(failed(file, "is not " + KINDS));
            }
            text = TextFile.decode("the file", bytes);
        } catch (NoSuchFileException absent) {
            return Optional.of(failed(file, "does not exist"));
        } catch (IOException unreadable) {
            return Optional.of(failed(file, "cannot be read: " + unreadable.getMessage()));
        }
        if (!named && !MARKER.matcher(text).find()) {
            return Optional.empty();
        }
        try {
            Result result = checkText(file, text);
            return result != null
                    ? Optional.of(result)
                    : named ? Optional.of(failed(file, "is not " + KINDS)) : Optional.empty();
        } catch (TemplateException invalid) {
            return Optional.of(
                    failed(file, String.valueOf(invalid.getMessage()).replaceFirst("^Template format error: ", "")));
        }
    }

    private @Nullable Result checkText(Path file, String text) {
        JsonNode document = Documents.parse(text, text.stripLeading().startsWith("{") ? MAX_BYTES : Template.MAX_BYTES);
        if (document.has("format_version") && document.has("terraform_version")) {
            var plan = new TerraformPlan(document);
            List<Finding> findings = TerraformCheck.check(document, plan);
            return new Result(file, findings, Exclusions.of(plan, findings), null);
        }
        if (document.has("AWSTemplateFormatVersion")
                || document.path("Resources").isObject()) {
            Template template = Template.parse(text);
            unusedParameters.removeAll(template.parameters().keySet());
            return new Result(file, TemplateCheck.check(template, parameters), Exclusions.NONE, null);
        }
        List<Finding> findings = DefinitionCheck.checkFile(document);
        return findings == null ? null : new Result(file, findings, Exclusions.NONE, null);
    }

    private static Result failed(Path file, String error) {
        return new Result(file, List.of(), Exclusions.NONE, error);
    }
}
