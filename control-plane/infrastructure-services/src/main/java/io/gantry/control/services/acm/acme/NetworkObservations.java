package io.gantry.control.services.acm.acme;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.services.acm.core.ValidationPlanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/**
 * Looks for challenges in DNS and on the workers, for one step. It connects only to the addresses of workers, never to
 * one that a user's record names. A name server that does not answer causes an {@link UncheckedIOException}.
 */
public final class NetworkObservations implements ValidationPlanner.Observations {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int MAX_RESPONSE_BYTES = 4_096;

    private final Resolver resolver;

    /** The local address of each public one. */
    private final Map<String, InetAddress> workers = new HashMap<>();

    private final Set<InetAddress> unreachable = new HashSet<>();

    private NetworkObservations(@Nullable InetSocketAddress nameServer, List<BalancerAddress> workers) {
        List<InetSocketAddress> servers = nameServer == null ? new ResolverConfig().servers() : List.of(nameServer);
        resolver = new ExtendedResolver(
                servers.stream().map(NetworkObservations::resolver).toList());
        workers.forEach(each -> this.workers.put(each.published(), InetAddress.ofLiteral(each.local())));
    }

    public static ValidationPlanner planner(AcmeSettings settings, List<BalancerAddress> workers) {
        var observations = new NetworkObservations(settings.resolver(), workers);
        return new ValidationPlanner(observations, new TreeSet<>(observations.workers.keySet()));
    }

    private static Resolver resolver(InetSocketAddress server) {
        var resolver = new SimpleResolver(server);
        resolver.setTimeout(Duration.ofMillis(TIMEOUT_MILLIS));
        return resolver;
    }

    @Override
    public List<String> texts(String name) {
        return query(name, Type.TXT, TXTRecord.class)
                .map(text -> String.join("", text.getStrings()))
                .toList();
    }

    @Override
    public List<String> addresses(String name) {
        return Stream.concat(
                        query(name, Type.A, ARecord.class).map(ARecord::getAddress),
                        query(name, Type.AAAA, AAAARecord.class).map(AAAARecord::getAddress))
                .map(IpRange::format)
                .toList();
    }

    private <R extends Record> Stream<R> query(String name, int type, Class<R> kind) {
        try {
            Message answer = resolver.send(
                    Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN)));
            return answer.getSection(Section.ANSWER).stream()
                    .filter(kind::isInstance)
                    .map(kind::cast);
        } catch (IOException silent) {
            throw new UncheckedIOException(
                    "The name server gave no answer for %s; see the setting acme-resolver.".formatted(name), silent);
        }
    }

    /** Behind NAT, the public address is often unreachable from inside. */
    @Override
    public @Nullable String fetch(String address, String token) {
        String body = get(InetAddress.ofLiteral(address), token);
        return body != null ? body : get(Check.present(workers.get(address), address), token);
    }

    private @Nullable String get(InetAddress address, String token) {
        if (unreachable.contains(address)) {
            return null;
        }
        String request = "GET /.well-known/acme-challenge/%s HTTP/1.1\r\nHost: gantry\r\nConnection: close\r\n\r\n"
                .formatted(token);
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, 80), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var response =
                    new String(socket.getInputStream().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.US_ASCII);
            return response.substring(Math.max(0, response.indexOf("\r\n\r\n"))).strip();
        } catch (IOException failed) {
            unreachable.add(address);
            return null;
        }
    }
}
