package io.gantry.bench;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A proxy on the loopback with {@link #RULES} path rules, of which the last matches. */
record ProxyUnderTest(Process process, String address, int plainPort, int tlsPort) {
    static final int RULES = 10;
    private static final String PATH = prefix(RULES) + "index.html";
    private static final int TIMEOUT_MILLIS = 30_000;

    /** The paths that a rule matches; rules count from 1. */
    static String prefix(int rule) {
        return "/service" + rule + "/";
    }

    String url(boolean tls) {
        return (tls ? "https://" : "http://") + address + ':' + (tls ? tlsPort : plainPort) + PATH;
    }

    Socket connect() throws IOException {
        var socket = new Socket(InetAddress.ofLiteral(address), plainPort);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Sends a request, and returns the response up to the end of its first line of body. */
    static String get(Socket socket) throws IOException {
        socket.getOutputStream()
                .write(("GET " + PATH + " HTTP/1.1\r\nHost: bench\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        var response = new StringBuilder();
        var buffer = new byte[1024];
        int body = -1;
        while (body < 0 || response.indexOf("\n", body + 4) < 0) {
            int read = socket.getInputStream().read(buffer);
            if (read < 0) {
                throw new IOException("the proxy closed the connection after: " + response);
            }
            response.append(new String(buffer, 0, read, StandardCharsets.US_ASCII));
            body = response.indexOf("\r\n\r\n");
        }
        return response.toString();
    }

    /** Whether a new connection is answered by the target with this index. */
    boolean reaches(int target) throws IOException {
        try (Socket socket = connect()) {
            return get(socket).endsWith(Haproxy.body(target) + '\n');
        } catch (ConnectException notListening) {
            return false;
        }
    }
}
