package io.gantry.system;

import java.time.Duration;
import java.util.List;

/** Tries every TCP port of a machine of the test's own network. */
final class PortScan {
    private static final String SCRIPT = """
            import resource, select, socket, sys
            resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
            address = sys.argv[1]
            for first in range(1, 65536, 4096):
                calls, ready = {}, select.epoll()
                for port in range(first, min(first + 4096, 65536)):
                    call = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET)
                    call.setblocking(False)
                    call.connect_ex((address, port))
                    calls[call.fileno()] = call, port
                    ready.register(call, select.EPOLLOUT | select.EPOLLONESHOT)
                while events := ready.poll(float(sys.argv[2])):
                    for number, flags in events:
                        if not flags & select.EPOLLERR:
                            print(calls[number][1])
                for call, _ in calls.values():
                    call.close()
            """;

    private PortScan() {}

    /** The ports that complete a handshake. A batch of calls ends when none has had an answer for {@code silence}. */
    static List<Integer> openPorts(Host client, String address, Duration silence) {
        return client.run("python3", "-c", SCRIPT, address, Double.toString(silence.toMillis() / 1000.0))
                .lines()
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }
}
