package io.gantry.control.services.elb.core;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.SharedPort;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerSchemeEnum;

/** Stores which balancers are served on the addresses of workers' machines, and the names and ports that they own. */
public final class SharedBalancers {

    /**
     * A balancer on the workers' addresses. It keeps a name or port for as long as it claims it.
     *
     * @param names see {@link io.gantry.common.traffic.BalancerNode.Shared}
     * @param rejections why it does not own other names that it claims
     * @param addresses those that its names resolve to, as {@link BalancerAddress}es
     * @param withdrawnAtMillis when an address last left them
     */
    public record Row(
            String balancerArn,
            String account,
            List<String> names,
            List<String> rejections,
            List<SharedPort> ports,
            List<String> addresses,
            long withdrawnAtMillis) {}

    /**
     * What the workers offer.
     *
     * @param addresses the published addresses of all workers
     * @param nameServers those of them on which a name server listens
     */
    public record Pool(List<String> addresses, List<String> nameServers) {
        static final Pool EMPTY = new Pool(List.of(), List.of());
    }

    public record SetPool(Pool pool) implements Command {}

    /** Stores the {@link Row} of a balancer, with those ports of its listeners that it has or that are free. */
    public record Put(String balancerArn, List<String> names, List<String> rejections, List<String> addresses)
            implements Command {}

    public record Remove(String balancerArn) implements Command {}

    public static final Table<String, Row> TABLE =
            Table.of("elb.sharedBalancers", Row.class, Row::balancerArn, Table.Scope.INSTALLATION);

    private static final int MAX_CHECKED_PORTS = 3;
    private static final String POOL_ID = "pool";
    public static final Table<String, Pool> POOL =
            Table.of("elb.sharedAddresses", Pool.class, _ -> POOL_ID, Table.Scope.INSTALLATION);

    private SharedBalancers() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE, POOL)
                .command("elb.setSharedAddresses", FeatureLevel.V4, SetPool.class, (tx, set) -> {
                    tx.put(POOL, set.pool());
                    return Reply.DONE;
                })
                .command("elb.putShared", FeatureLevel.V4, Put.class, SharedBalancers::put)
                .command("elb.removeShared", FeatureLevel.V4, Remove.class, (tx, remove) -> {
                    tx.remove(TABLE, remove.balancerArn());
                    return Reply.DONE;
                });
    }

    public static Pool pool(View view) {
        return Objects.requireNonNullElse(view.get(POOL, POOL_ID), Pool.EMPTY);
    }

    /** The balancer of a public database keeps to its own address, as many of them have the same port. */
    public static boolean isEligible(Resource<ElbState.BalancerRow> row) {
        return row.model().balancer().scheme() == LoadBalancerSchemeEnum.INTERNET_FACING && Managed.isVisible(row);
    }

    static Reply put(Tx tx, Put put) {
        String arn = put.balancerArn();
        if (ElbState.BALANCERS.find(tx, arn) == null) {
            return ElbState.BALANCERS.notFound(arn);
        }
        Row old = tx.get(TABLE, arn);
        long withdrawnAt = old == null
                ? 0
                : put.addresses().containsAll(old.addresses()) ? old.withdrawnAtMillis() : tx.nowMillis();
        tx.put(
                TABLE,
                new Row(
                        arn,
                        Check.present(tx.realm(), "realm").account(),
                        put.names(),
                        put.rejections(),
                        ports(tx, arn),
                        put.addresses(),
                        withdrawnAt));
        return Reply.DONE;
    }

    /** Follows a change of a balancer's listeners. */
    static void updatePorts(Tx tx, String balancerArn) {
        Row row = tx.get(TABLE, balancerArn);
        if (row != null) {
            put(tx, new Put(balancerArn, row.names(), row.rejections(), row.addresses()));
        }
    }

    /** The ports of a balancer's listeners that it has, or can get. */
    public static List<SharedPort> ports(View view, String balancerArn) {
        return listeners(view, balancerArn)
                .filter(each -> conflict(view, each) == null)
                .map(SharedBalancers::port)
                .toList();
    }

    private static Stream<Listener> listeners(View view, String balancerArn) {
        return ElbState.listeners(view, balancerArn).map(row -> row.model().listener());
    }

    private static SharedPort port(Listener listener) {
        return new SharedPort(listener.port(), Protocol.valueOf(listener.protocolAsString()));
    }

    /** Rejects a listener that moves to a port which its balancer cannot get, unless that has an address of its own. */
    static @Nullable Rejected validate(View view, Listener listener) {
        var balancer = ElbState.BALANCERS.find(view, listener.loadBalancerArn());
        var old = ElbState.LISTENERS.find(view, listener.listenerArn());
        String conflict = balancer == null
                        || !isEligible(balancer)
                        || view.get(TABLE, balancer.id()) == null
                        || hasOwnAddress(view, balancer.id())
                        || (old != null && port(old.model().listener()).equals(port(listener)))
                ? null
                : conflict(view, listener);
        return conflict == null ? null : new Rejected("InvalidConfigurationRequest", conflict);
    }

    private static boolean hasOwnAddress(View view, String balancerArn) {
        Placement placement = view.get(BalancerNodes.PLACEMENTS, balancerArn);
        return placement != null && BalancerAddresses.ranges(view).stream().anyMatch(placement::isIn);
    }

    /**
     * Whether a balancer has the ports of all its listeners. Otherwise its names must not lead to the workers'
     * addresses.
     */
    public static boolean hasAllPorts(View view, String balancerArn) {
        return listeners(view, balancerArn).allMatch(each -> conflict(view, each) == null);
    }

    /** Why a listener cannot be served on the workers' addresses; null if it can. */
    private static @Nullable String conflict(View view, Listener listener) {
        SharedPort port = port(listener);
        Row own = view.get(TABLE, listener.loadBalancerArn());
        if (own != null && own.ports().contains(port)) {
            return null;
        } else if (isReserved(port.number())) {
            return "Port %d of the workers' balancer-addresses is reserved for SSH, DNS and Gantry itself. Choose another port"
                    .formatted(port.number());
        }
        String account = Check.present(view.realm(), "realm").account();
        return view.get(TABLE)
                .values()
                .filter(other -> !other.balancerArn().equals(listener.loadBalancerArn()))
                .filter(other -> other.ports().stream().anyMatch(port::conflictsWith))
                .findFirst()
                .map(other ->
                        "Port %d of the workers' balancer-addresses is used by %s. Only HTTP, HTTPS and TLS listeners can share a port"
                                .formatted(port.number(), describe(other.balancerArn(), other.account(), account)))
                .orElse(null);
    }

    /** A listener could take one of these while its program restarts. */
    private static boolean isReserved(int port) {
        return port == 22 || port == 53 || (port >= 8700 && port <= 8704) || port >= 61_000;
    }

    /** Names a balancer to an account, which learns only the account of a foreign one. */
    public static String describe(String balancerArn, String owner, String reader) {
        return owner.equals(reader) ? "load balancer " + balancerArn : "a load balancer of account " + owner;
    }

    /** What a balancer claims on the workers' addresses, and does not get. */
    static List<String> problems(View view, String balancerArn) {
        Row row = view.get(TABLE, balancerArn);
        return row == null || pool(view).addresses().isEmpty()
                ? List.of()
                : Stream.concat(
                                listeners(view, balancerArn).flatMap(each -> Stream.ofNullable(conflict(view, each))),
                                row.rejections().stream())
                        .toList();
    }

    /**
     * How name servers check the addresses that names resolve to. A port with names is checked without reaching a
     * target.
     */
    public static List<DnsConfig.Check> checks(View view) {
        var ports = new HashMap<String, Set<SharedPort>>();
        view.get(TABLE)
                .forEach((_, row) -> row.addresses()
                        .forEach(address -> ports.computeIfAbsent(address, _ -> new HashSet<>())
                                .addAll(row.ports())));
        List<BalancerAddress> addresses =
                ports.keySet().stream().sorted().map(BalancerAddress::parse).toList();
        var checks = new ArrayList<DnsConfig.Check>();
        for (BalancerAddress address : addresses) {
            Set<SharedPort> served = ports.getOrDefault(address.toString(), Set.of());
            boolean named = served.stream().anyMatch(SharedPort::carriesNames);
            // Many routers do not translate a public address for their own network. But machines in different networks
            // may have equal local ones.
            boolean unique = addresses.stream()
                            .filter(each -> each.local().equals(address.local()))
                            .count()
                    == 1;
            served.stream()
                    .filter(port -> port.usesTcp() && port.carriesNames() == named)
                    .map(SharedPort::number)
                    .distinct()
                    .sorted(Comparator.comparing((Integer port) -> port != 443 && port != 80)
                            .thenComparing(Comparator.naturalOrder()))
                    .limit(MAX_CHECKED_PORTS)
                    .forEach(port -> Stream.of(address.published(), unique ? address.local() : address.published())
                            .distinct()
                            .forEach(target -> checks.add(new DnsConfig.Check(address.published(), target, port))));
        }
        return checks;
    }
}
