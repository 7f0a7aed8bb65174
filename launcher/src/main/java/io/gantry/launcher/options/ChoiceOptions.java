package io.gantry.launcher.options;

import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.text.Failure;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which region and account a command is about. */
public final class ChoiceOptions {

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            description =
                    "AWS credentials file, whose key selects the account (default: the installation's root key; with --endpoint, $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY, or $AWS_SHARED_CREDENTIALS_FILE)")
    private @Nullable Path file;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "region to use (default: the installation's region; with --endpoint, $AWS_REGION)")
    private @Nullable String region;

    /** The key that was named; null if none was. */
    @Nullable Credentials credentials() {
        if (file == null) {
            return null;
        }
        Credentials read = Credentials.read(file);
        if (read == null) {
            throw new Failure("There is no key in %s.".formatted(file));
        }
        return read;
    }

    /** The same control plane as the region and the account see it. */
    public Remote of(Remote usual) {
        Credentials named = credentials();
        Remote keyed = named == null ? usual : usual.with(named);
        return region == null ? keyed : keyed.in(region);
    }
}
