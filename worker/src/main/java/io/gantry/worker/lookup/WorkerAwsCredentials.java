package io.gantry.worker.lookup;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;

/**
 * The worker's own AWS credential chain, for services that cannot know the keys that Gantry issues. The worker's Gantry
 * key may stand in the same variables or files, and is skipped.
 */
final class WorkerAwsCredentials {
    private static final Logger log = LoggerFactory.getLogger(WorkerAwsCredentials.class);

    /** Outside EC2 the chain ends with a timeout, which not every lookup should wait for. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

    private final OwnInstallation installation;
    private final Supplier<List<AwsCredentialsProvider>> factory;
    private @Nullable List<AwsCredentialsProvider> providers;
    private long retryAtNanos = System.nanoTime();

    /** Calls {@code factory} at the first lookup: most workers never load these classes. */
    WorkerAwsCredentials(OwnInstallation installation, Supplier<List<AwsCredentialsProvider>> factory) {
        this.installation = installation;
        this.factory = factory;
    }

    /** In the order of the SDK's default chain. */
    static List<AwsCredentialsProvider> defaultChain() {
        return List.of(
                EnvironmentVariableCredentialsProvider.create(),
                WebIdentityTokenFileCredentialsProvider.create(),
                // A new provider reads the files again, so rotated keys need no restart.
                WorkerAwsCredentials::fromProfile,
                ContainerCredentialsProvider.builder().build(),
                InstanceProfileCredentialsProvider.create());
    }

    private static AwsCredentials fromProfile() {
        try (var profile = ProfileCredentialsProvider.create()) {
            return profile.resolveCredentials();
        }
    }

    /**
     * The key for a request that leaves the installation.
     *
     * @param issued by the control plane for the task
     * @param endpoint one that the operator runs gets the issued key if the worker has none
     * @return null if there is no key that the service could know
     */
    ExecutionRole.@Nullable Key choose(ExecutionRole.@Nullable Key issued, URI endpoint) {
        if (installation.isAmazon() || installation.endpoints().contains(endpoint)) {
            return issued;
        }
        ExecutionRole.Key own = resolve();
        return own != null || LookupSettings.isAmazon(endpoint) ? own : issued;
    }

    /** Like {@link #choose}, but fails without a key. */
    ExecutionRole.Key require(ExecutionRole.Key issued, URI endpoint) throws IOException {
        ExecutionRole.Key key = choose(issued, endpoint);
        if (key == null) {
            throw new IOException(
                    "the worker has no AWS credentials for "
                            + endpoint.getHost()
                            + "; set share-aws-credentials: true, and give it AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE or an instance profile");
        }
        return key;
    }

    private synchronized ExecutionRole.@Nullable Key resolve() {
        if (System.nanoTime() - retryAtNanos < 0) {
            return null;
        }
        if (providers == null) {
            providers = factory.get();
        }
        for (AwsCredentialsProvider provider : providers) {
            try {
                AwsCredentials found = provider.resolveCredentials();
                if (!found.accessKeyId().equals(installation.key().get().id())) {
                    String token = found instanceof AwsSessionCredentials session ? session.sessionToken() : null;
                    return new ExecutionRole.Key(found.accessKeyId(), found.secretAccessKey(), token);
                }
            } catch (RuntimeException absent) {
                log.atDebug().addKeyValue("error", absent.getMessage()).log("no AWS credentials from this source");
            }
        }
        retryAtNanos = System.nanoTime() + RETRY_INTERVAL.toNanos();
        return null;
    }
}
