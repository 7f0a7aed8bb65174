package io.gantry.control.services.ecs.stream;

import io.gantry.common.time.Await;
import io.gantry.control.services.ecs.api.task.CommandSessions.Ticket;
import io.gantry.control.services.ecs.exec.Plugin;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Amazon's plugin with its connection, which may break and be made anew. */
final class PluginClient {

    final Plugin plugin;
    private final WebSocketClient sockets;
    private volatile @Nullable WebSocket socket;
    private volatile String session = "";

    PluginClient(WebSocketClient sockets) {
        this.sockets = sockets;
        this.plugin = new Plugin(false, this::send);
    }

    private void send(byte[] message) {
        WebSocket open = socket;
        if (open != null && !open.isClosed()) {
            open.writeBinaryMessage(Buffer.buffer(message)).onFailure(lost -> {});
        }
    }

    /** Connects to any node. */
    PluginClient connect(int port, Ticket ticket) {
        session = ticket.session();
        var options =
                new WebSocketConnectOptions().setHost(Site.HOST).setPort(port).setURI(ticket.path());
        WebSocket opened = sockets.connect(options)
                .map(made -> {
                    made.binaryMessageHandler(message -> plugin.receive(message.getBytes()));
                    made.exceptionHandler(failure -> {});
                    socket = made;
                    return made;
                })
                .await();
        opened.writeTextMessage(Plugin.openDataChannel(ticket.token())).await();
        return this;
    }

    /** The connection breaks. */
    void cut() {
        WebSocket open = socket;
        if (open != null) {
            open.close().await();
        }
    }

    String session() {
        return session;
    }

    void awaitScreen(String text) {
        await(text, () -> plugin.screen().contains(text));
    }

    /** What the plugin shows in the end. */
    String end() {
        await("the end", () -> plugin.closeReason() != null);
        return String.valueOf(plugin.closeReason());
    }

    static void await(String what, Callable<Boolean> seen) {
        Await.seconds(10).everyMillis(5).until(what, seen);
    }
}
