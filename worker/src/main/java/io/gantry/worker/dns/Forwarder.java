package io.gantry.worker.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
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
    private final ExtendedResolver resolver;

    /** Tries the servers in order, and TCP after a truncated response. */
    public Forwarder(List<InetSocketAddress> servers) {
        resolver = new ExtendedResolver(servers.stream().map(Forwarder::resolver).toList());
        resolver.setTimeout(TIMEOUT);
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
            Message response =
                    resolver.send(Message.newQuery(Record.newRecord(name, type, DClass.IN)));
            return new Answer(
                    response.getHeader().getRcode(),
                    false,
                    response.getSection(Section.ANSWER),
                    response.getSection(Section.AUTHORITY));
        } catch (IOException unanswered) {
            return Answer.error(Rcode.SERVFAIL);
        } finally {
            pending.release();
        }
    }
}
