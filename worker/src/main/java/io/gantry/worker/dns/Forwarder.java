package io.gantry.worker.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

/** Passes the questions of one VPC to the host's resolvers. It has no cache. */
public final class Forwarder {
    private static final int MAX_PENDING = 256;
    private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(2);

    /** Below the 5 s after which glibc gives up on a query. */
    private static final Duration TIMEOUT = Duration.ofMillis(4_500);

    private final Semaphore pending = new Semaphore(MAX_PENDING);
    private final Resolver udp;
    private final Resolver tcp;

    /** Tries the servers in order, and TCP after a truncated response. */
    public Forwarder(List<InetSocketAddress> servers) {
        udp = inOrder(servers);
        udp.setIgnoreTruncation(true);
        tcp = inOrder(servers);
        tcp.setTCP(true);
    }

    private static Resolver inOrder(List<InetSocketAddress> servers) {
        var resolver =
                new ExtendedResolver(servers.stream().map(Forwarder::resolver).toList());
        resolver.setTimeout(TIMEOUT);
        return resolver;
    }

    private static Resolver resolver(InetSocketAddress server) {
        var resolver = new SimpleResolver(server);
        resolver.setTimeout(SERVER_TIMEOUT);
        return resolver;
    }

    /** Blocks until a server has answered. */
    Answer resolve(Name name, int type) {
        if (!pending.tryAcquire()) {
            return Answer.error(Rcode.SERVFAIL);
        }
        try {
            Message response = send(Message.newQuery(Record.newRecord(name, type, DClass.IN)));
            return new Answer(
                    response.getHeader().getRcode(),
                    false,
                    response.getSection(Section.ANSWER),
                    response.getSection(Section.AUTHORITY),
                    response.getHeader().getFlag(Flags.TC));
        } catch (IOException unanswered) {
            return Answer.error(Rcode.SERVFAIL);
        } finally {
            pending.release();
        }
    }

    /** A truncated response stands if no server answers over TCP. */
    private Message send(Message query) throws IOException {
        Message response = udp.send(query);
        try {
            return response.getHeader().getFlag(Flags.TC) ? tcp.send(query) : response;
        } catch (IOException unanswered) {
            return response;
        }
    }
}
