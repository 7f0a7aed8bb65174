package io.gantry.worker.lookup;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.http.CaBundle;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ImageSource;
import io.gantry.worker.runtime.RegistryLogin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up what containers need, with their task's execution role or, at AWS, the worker's own credentials. */
public final class Lookups implements ContainerNeeds {
    // After a restart of the worker the control plane pushes the keys of roles anew.
    private static final Duration CREDENTIALS_LIMIT = Duration.ofSeconds(30);

    private final EnvironmentFiles files;
    private final RegistryLogins logins;
    private final InstallationImages images;
    private final SecretStores stores;

    /**
     * Looks things up where {@code settings} say.
     *
     * @param pushed the latest credentials of an id that the control plane has pushed, or null
     */
    public Lookups(
            LookupSettings settings,
            OwnInstallation installation,
            Function<String, @Nullable RoleCredentials> pushed,
            CaBundle authorities) {
        this(
                settings,
                installation,
                new ExecutionRole(pushed, CREDENTIALS_LIMIT),
                new AwsClient(authorities),
                new WorkerAwsCredentials(
                        installation, settings.sharesAwsCredentials() ? WorkerAwsCredentials::defaultChain : List::of));
    }

    Lookups(
            LookupSettings settings,
            OwnInstallation installation,
            ExecutionRole role,
            AwsClient client,
            WorkerAwsCredentials own) {
        stores = new SecretStores(settings, installation, role, client, own);
        files = new EnvironmentFiles(settings, installation, role, client, own);
        images = new InstallationImages(installation, role, client);
        logins = new RegistryLogins(settings, role, client, stores, own);
    }

    /** Names of the agent capabilities that hold because of these lookups. */
    public static List<String> capabilities() {
        return List.of(
                "ecs.capability.env-files.s3",
                "gantry.capability.env-files.local",
                "ecs.capability.secrets.ssm.environment-variables",
                "ecs.capability.secrets.asm.environment-variables",
                "ecs.capability.secrets.ssm.bootstrap.log-driver",
                "ecs.capability.secrets.asm.bootstrap.log-driver");
    }

    @Override
    public Map<String, String> secretValues(AcsTask task, List<AcsContainer.Secret> secrets)
            throws InterruptedException {
        return new SecretValues(stores, task).fetch(secrets);
    }

    @Override
    public Map<String, String> fileEnvironment(AcsTask task, AcsContainer container) throws InterruptedException {
        return files.read(task, container);
    }

    @Override
    public String firelensConfig(AcsTask task, String arn) throws InterruptedException {
        return files.firelensConfig(task, arn);
    }

    @Override
    public List<ImageSource> installationImage(AcsTask task, AcsContainer container) throws InterruptedException {
        return images.sources(task, container);
    }

    @Override
    public @Nullable RegistryLogin login(AcsTask task, AcsContainer container) throws InterruptedException {
        return logins.of(task, container);
    }

    @Override
    public Set<String> installationRegistries() {
        return images.registries();
    }
}
