package io.gantry.control.services.sqs.postgres;

import io.gantry.control.services.engines.client.DatabaseUrl;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import javax.net.SocketFactory;

/** Gives the driver a socket that is connected already. The driver creates this class by its name. */
public final class TunnelFactory extends SocketFactory {
    private static final ScopedValue<Socket> SOCKET = ScopedValue.newInstance();

    static Connection connect(Socket socket, DatabaseUrl url) throws SQLException {
        var properties = new HashMap<>(url.properties());
        properties.putAll(
                Map.of("socketFactory", TunnelFactory.class.getName(), "sslmode", "disable", "gssEncMode", "disable"));
        return ScopedValue.where(SOCKET, socket)
                .call(() -> ConnectionPool.connect(new DatabaseUrl(url.address(), properties)));
    }

    @Override
    public Socket createSocket() {
        return SOCKET.get();
    }

    @Override
    public Socket createSocket(String host, int port) {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        return createSocket();
    }
}
