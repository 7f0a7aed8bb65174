package io.gantry.common.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * The key in an AWS credentials file. Of several profiles, that of {@code AWS_PROFILE} or else {@code [default]}
 * counts. An only profile always counts, because users set {@code AWS_PROFILE} for AWS while they read the files that
 * nodes write.
 *
 * @param onlyProfile whether the file has no other profile
 */
public record CredentialsProfile(
        String accessKeyId,
        String secretAccessKey,
        @Nullable String sessionToken,
        boolean onlyProfile) {
    private static final String DEFAULT = "default";
    private static final Pattern LINE_NUMBER = Pattern.compile("(?<=on line )[0-9]+");

    /** Reads the file for this process's {@code AWS_PROFILE}. */
    public static CredentialsProfile read(Path file) throws IOException {
        return parse(file.toString(), TextFile.read(file), System.getenv("AWS_PROFILE"));
    }

    static CredentialsProfile parse(String source, String text, @Nullable String profile)
            throws MalformedTextException {
        Map<String, Map<String, String>> profiles = profiles(source, text);
        if (profiles.isEmpty()) {
            throw new MalformedTextException(source, "has no aws_access_key_id");
        }
        String wanted = profile == null || profile.isBlank() ? DEFAULT : profile.strip();
        String name = profiles.size() == 1 ? profiles.keySet().iterator().next() : wanted;
        Map<String, String> values = profiles.get(name);
        if (values == null) {
            throw new MalformedTextException(
                    source,
                    "has no profile [%s]; set AWS_PROFILE to one of %s"
                            .formatted(name, String.join(", ", profiles.keySet())));
        }
        String where = "The profile [%s] of %s".formatted(name, source);
        return new CredentialsProfile(
                required(where, values, "aws_access_key_id"),
                required(where, values, "aws_secret_access_key"),
                value(where, values, "aws_session_token"),
                profiles.size() == 1);
    }

    private static Map<String, Map<String, String>> profiles(String source, String text) throws MalformedTextException {
        // The SDK's reader needs a first header, and takes an indented line for a continuation.
        String content = text.replace('\u00A0', ' ')
                .lines()
                .map(String::strip)
                .map(line -> line.replaceFirst("^\\[\\s*profile\\s+", "["))
                .map(line -> line.replaceFirst("(?i)^\\[\\s*default\\s*]", "[default]"))
                .collect(Collectors.joining("\n", "[default]\n", "\n"));
        ProfileFile file;
        try {
            file = ProfileFile.builder()
                    .type(ProfileFile.Type.CREDENTIALS)
                    .content(content)
                    .build();
        } catch (IllegalArgumentException | IllegalStateException malformed) {
            String cause = LINE_NUMBER
                    .matcher(String.valueOf(malformed.getMessage()))
                    .replaceAll(line -> Integer.toString(Integer.parseInt(line.group()) - 1));
            throw new MalformedTextException(source, "is not a credentials file: " + cause);
        }
        var profiles = new TreeMap<String, Map<String, String>>();
        file.profiles().forEach((name, profile) -> {
            var values = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
            values.putAll(profile.properties());
            if (!values.isEmpty()) {
                profiles.put(name, values);
            }
        });
        return profiles;
    }

    private static String required(String where, Map<String, String> values, String name)
            throws MalformedTextException {
        String value = value(where, values, name);
        if (value == null) {
            throw new MalformedTextException(where, "has no " + name);
        }
        return value;
    }

    private static @Nullable String value(String where, Map<String, String> values, String name)
            throws MalformedTextException {
        String value = values.getOrDefault(name, "").replaceFirst("^([\"'])(.*)\\1$", "$2");
        String artifact = PastedText.artifact(value);
        if (artifact != null) {
            throw new MalformedTextException(where, "has %s in %s".formatted(artifact, name));
        }
        return value.isEmpty() ? null : value;
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return accessKeyId;
    }
}
