package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Network;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Arn;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.network.BridgeFilter;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each account but the worker's own a bridge network, in place of the container engine's default one. Docker
 * separates its bridges from each other; Podman's, and VPCs, need the {@link BridgeFilter}.
 */
public final class AccountNetworks {
    private static final Logger log = LoggerFactory.getLogger(AccountNetworks.class);
    private static final String ACCOUNT_LABEL = DockerLabels.PREFIX + "account";
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(3);

    private final DockerClient client;
    private final String agentId;
    private final Supplier<@Nullable String> instanceArn;
    private final BridgeFilter filter;
    private final Set<String> accounts = new TreeSet<>();
    private @Nullable Thread repairs;
    private boolean failing;

    AccountNetworks(DockerClient client, String agentId, Supplier<@Nullable String> instanceArn) {
        this.client = client;
        this.agentId = agentId;
        this.instanceArn = instanceArn;
        filter = new BridgeFilter(agentId);
    }

    /** Removes the networks of a stopped worker whose containers are gone. */
    public static void removeAll(String agentId) {
        try (DockerClient client = DockerConnection.open()) {
            new AccountNetworks(client, agentId, () -> null).removeUnused(List::of);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String account(@Nullable String arn) {
        Arn parsed = arn == null ? null : Arn.parse(arn);
        return parsed == null ? "" : parsed.account();
    }

    /** Whether a task is of another account than the worker. */
    boolean isForeign(String taskArn) {
        String own = account(instanceArn.get());
        return !own.isEmpty() && !own.equals(account(taskArn));
    }

    /** Moves a container that is to be created from the default bridge to that of its account. */
    void assign(AcsTask task, HostConfig host) {
        String mode = Objects.requireNonNullElse(host.getNetworkMode(), "");
        if (isForeign(task.arn()) && List.of("", "bridge", "default").contains(mode)) {
            host.withNetworkMode(provide(account(task.arn())));
        }
    }

    private synchronized String provide(String account) {
        boolean podman = ContainerEngineKind.of(client) == ContainerEngineKind.PODMAN;
        if (!existing().contains(account)) {
            var labels = Map.of(DockerLabels.AGENT, agentId, ACCOUNT_LABEL, account);
            if (podman) {
                PodmanNetworks.create(name(account), filter.device(account), labels);
            } else {
                client.createNetworkCmd()
                        .withName(name(account))
                        .withDriver("bridge")
                        .withCheckDuplicate(true)
                        .withOptions(Map.of(BridgeAddress.INTERFACE, filter.device(account)))
                        .withLabels(labels)
                        .exec();
            }
        }
        accounts.add(account);
        startRepairs();
        boolean filtered = applyFilter();
        if (podman && (!filtered || !DockerConnection.isLocal() || isRootless())) {
            throw TaskNetworks.failure(
                    "Podman separates accounts only with nftables, and if both it and the worker run as root on one host");
        }
        return name(account);
    }

    private boolean isRootless() {
        List<String> options = client.infoCmd().exec().getSecurityOptions();
        return options != null && options.contains("name=rootless");
    }

    private String name(String account) {
        return "gantry-" + account + '-' + filter.device(account);
    }

    /** The accounts for which the engine has a network of this worker. */
    private List<String> existing() {
        return client.listNetworksCmd().exec().stream()
                .map(Network::getLabels)
                .filter(labels -> labels != null && agentId.equals(labels.get(DockerLabels.AGENT)))
                .flatMap(labels -> Stream.ofNullable(labels.get(ACCOUNT_LABEL)))
                .toList();
    }

    /** Resumes filtering for the tasks of an earlier worker. */
    synchronized void adopt(List<FoundContainer> found) {
        if (found.stream().anyMatch(each -> isForeign(each.key().taskArn())) && accounts.addAll(existing())) {
            applyFilter();
            startRepairs();
        }
    }

    private void startRepairs() {
        if (repairs == null) {
            repairs = Thread.startVirtualThread(this::repair);
        }
    }

    /** A firewall that reloads may flush the table. */
    private void repair() {
        try {
            while (true) {
                Thread.sleep(REPAIR_INTERVAL);
                applyFilter();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the rules are in effect. */
    private synchronized boolean applyFilter() {
        try {
            filter.reconcile(accounts);
            failing = false;
        } catch (IOException failure) {
            if (!failing && !Thread.currentThread().isInterrupted()) {
                log.atWarn()
                        .addKeyValue("error", failure.getMessage())
                        .log("no nftables rules: only the engine separates the bridges of accounts");
            }
            failing = true;
        }
        return !failing;
    }

    /** Removes the networks of accounts that have no task here. */
    synchronized void removeUnused(Supplier<? extends Collection<AcsTask>> known) {
        for (String account : existing()) {
            if (known.get().stream().noneMatch(task -> account.equals(account(task.arn())))) {
                client.removeNetworkCmd(name(account)).exec();
                accounts.remove(account);
                applyFilter();
            }
        }
        if (accounts.isEmpty()) {
            stopRepairs();
        }
    }

    synchronized void stopRepairs() {
        if (repairs != null) {
            repairs.interrupt();
            repairs = null;
        }
    }
}
