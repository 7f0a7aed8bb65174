package io.gantry.worker.lookup;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainer.EnvironmentFile;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.config.TextFile;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads files of variables: objects of S3 or files of this machine. Among the files of a container the first that has a
 * variable wins, as with Amazon's agent.
 */
final class EnvironmentFiles {
    private static final Logger log = LoggerFactory.getLogger(EnvironmentFiles.class);
    private static final Pattern S3_ARN = Pattern.compile("arn:[a-z-]+:s3:::([^/]+)/(.+)");
    private static final String REGION_HEADER = "x-amz-bucket-region";

    private final LookupSettings settings;
    private final OwnInstallation installation;
    private final ExecutionRole role;
    private final AwsClient client;
    private final WorkerAwsCredentials own;

    EnvironmentFiles(
            LookupSettings settings,
            OwnInstallation installation,
            ExecutionRole role,
            AwsClient client,
            WorkerAwsCredentials own) {
        this.own = own;
        this.settings = settings;
        this.installation = installation;
        this.role = role;
        this.client = client;
    }

    Map<String, String> read(AcsTask task, AcsContainer container) throws InterruptedException {
        Map<String, String> variables = new TreeMap<>();
        for (EnvironmentFile file : container.environmentFiles()) {
            try {
                var content = EnvironmentFileContent.parse(text(task, file));
                content.variables().forEach(variables::putIfAbsent);
                if (!content.warnings().isEmpty()) {
                    log.warn(
                            "env file {} of task {}: {}",
                            file.value(),
                            task.arn(),
                            String.join("; ", content.warnings()));
                }
            } catch (IOException failure) {
                throw new NamedFailureException(
                        "ResourceInitializationError",
                        "failed to download env files: " + failure.getMessage(),
                        failure);
            }
        }
        return variables;
    }

    /** A log router's configuration file is an S3 object that is read in the same way. */
    String firelensConfig(AcsTask task, String arn) throws InterruptedException {
        try {
            return decode("config file " + arn, download(task, arn, "config file"));
        } catch (IOException failure) {
            throw new NamedFailureException(
                    "ResourceInitializationError",
                    "failed to download the FireLens configuration: " + failure.getMessage(),
                    failure);
        }
    }

    private String text(AcsTask task, EnvironmentFile file) throws IOException, InterruptedException {
        String value = file.value() == null ? "" : file.value();
        if (!value.startsWith("arn:") && task.onFargate() && installation.keyFor(task) == null) {
            throw new IOException("env file %s is on a worker of another account".formatted(value));
        }
        byte[] content = value.startsWith("arn:") ? download(task, value, "env file") : readHere(value);
        return decode("env file " + value, content);
    }

    private static String decode(String source, byte[] content) throws IOException {
        if (content.length > AwsClient.BODY_LIMIT_BYTES) {
            throw new IOException("%s has more than %d bytes".formatted(source, AwsClient.BODY_LIMIT_BYTES));
        }
        return TextFile.decode(source, content);
    }

    private byte[] download(AcsTask task, String arn, String kind) throws IOException, InterruptedException {
        Matcher parts = S3_ARN.matcher(arn);
        if (!parts.matches()) {
            throw new IOException("unable to parse bucket and key from s3 ARN specified in environmentFile " + arn);
        }
        ExecutionRole.Key key = role.of(task);
        if (key == null) {
            throw new IOException("unable to find execution role credentials");
        }
        try {
            byte[] local = settings.s3() == null && !installation.isAmazon()
                    ? fromInstallation(parts.group(1), parts.group(2), key)
                    : null;
            return local != null
                    ? local
                    : object(
                            parts.group(1),
                            parts.group(2),
                            settings.region(),
                            own.require(key, settings.s3(settings.region())));
        } catch (IOException failure) {
            throw new IOException(
                    "unable to download %s with key %s from bucket %s, error: %s"
                            .formatted(kind, parts.group(2), parts.group(1), failure.getMessage()),
                    failure);
        }
    }

    /** Null if the installation has no such bucket: only then does its answer name no region. */
    private byte @Nullable [] fromInstallation(String bucket, String name, ExecutionRole.Key key)
            throws IOException, InterruptedException {
        AwsClient.Answer answer = installation.onAnyNode(node -> {
            AwsClient.Answer got = client.get(
                    node.resolve("/" + encoded(bucket + '/' + name)),
                    new AwsClient.Service("s3", settings.region()),
                    key);
            if (got.status() != 200 && (got.status() >= 500 || got.headers().containsKey(REGION_HEADER))) {
                throw AwsClient.error(got);
            }
            return got;
        });
        return answer.status() == 200 ? answer.body() : null;
    }

    private byte[] object(String bucket, String name, String region, ExecutionRole.Key key)
            throws IOException, InterruptedException {
        URI uri = URI.create(settings.s3(region) + "/" + bucket + '/' + encoded(name));
        AwsClient.Answer answer = client.get(uri, new AwsClient.Service("s3", region), key);
        String actual = answer.headers().getOrDefault(REGION_HEADER, region);
        if (answer.status() / 100 == 3 && !actual.equals(region)) {
            uri = URI.create(settings.s3(actual) + "/" + bucket + '/' + encoded(name));
            answer = client.get(uri, new AwsClient.Service("s3", actual), key);
        }
        if (answer.status() != 200) {
            throw AwsClient.error(answer);
        }
        return answer.body();
    }

    /** As S3 signs it: everything but letters, digits and -._~ in hexadecimal, slashes as they are. */
    private static String encoded(String name) {
        StringBuilder text = new StringBuilder();
        for (byte one : name.getBytes(StandardCharsets.UTF_8)) {
            char letter = (char) (one & 0xff);
            boolean plain = (letter < 0x80 && Character.isLetterOrDigit(letter)) || "-._~/".indexOf(letter) >= 0;
            text.append(plain ? Character.toString(letter) : "%%%02X".formatted(one & 0xff));
        }
        return text.toString();
    }

    private byte[] readHere(String value) throws IOException {
        if (settings.environmentFiles().isEmpty()) {
            throw new IOException(("env file %s is neither an s3 ARN nor allowed on this worker: its setting"
                            + " GANTRY_ENVIRONMENT_FILES_DIR names no directory")
                    .formatted(value));
        }
        try {
            Path named = Path.of(value.replaceFirst("^file://", "")).normalize();
            // Links are followed too: they must not lead out of what the operator has opened.
            if (isOpen(named) && isOpen(named.toRealPath())) {
                try (InputStream content = Files.newInputStream(named)) {
                    return content.readNBytes(AwsClient.BODY_LIMIT_BYTES + 1);
                }
            }
        } catch (InvalidPathException malformed) {
            throw new IOException("env file %s is not a path".formatted(value), malformed);
        } catch (IOException unreadable) {
            throw new IOException("env file %s cannot be read".formatted(value), unreadable);
        }
        throw new IOException(
                ("env file %s is in none of the directories of this worker's setting" + " GANTRY_ENVIRONMENT_FILES_DIR")
                        .formatted(value));
    }

    private boolean isOpen(Path file) throws IOException {
        for (Path directory : settings.environmentFiles()) {
            if (file.startsWith(directory.toAbsolutePath().normalize())
                    || (Files.isDirectory(directory) && file.startsWith(directory.toRealPath()))) {
                return true;
            }
        }
        return false;
    }
}
