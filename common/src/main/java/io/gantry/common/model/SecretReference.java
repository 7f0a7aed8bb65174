package io.gantry.common.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A {@code valueFrom} that names a secret of Secrets Manager: its ARN, optionally followed by
 * {@code :json-key:version-stage:version-id}. Parts that are not given are empty.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/secrets-envvar-secrets-manager.html">Secrets in
 *     environment variables</a>
 */
public record SecretReference(String secretId, String jsonKey, String versionStage, String versionId) {
    private static final Pattern FORM =
            Pattern.compile("(arn:aws[a-z-]*:secretsmanager:[a-z0-9-]+:[0-9]{12}:secret:[\\w/+=.@!-]{1,519})"
                    + "(?::([^:]*):([^:]*):([^:]*))?");

    /** Returns null if the text has another form. */
    public static @Nullable SecretReference parse(String valueFrom) {
        Matcher parts = FORM.matcher(valueFrom);
        if (!parts.matches()) {
            return null;
        }
        return parts.group(2) == null
                ? new SecretReference(parts.group(1), "", "", "")
                : new SecretReference(parts.group(1), parts.group(2), parts.group(3), parts.group(4));
    }
}
