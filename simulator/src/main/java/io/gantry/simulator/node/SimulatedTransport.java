package io.gantry.simulator.node;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Program;
import io.gantry.worker.session.Transport;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Carries HTTP requests and sockets from a program to nodes over the simulated network. */
public final class SimulatedTransport implements Transport {
    private final World world;
    private final Program program;

    public SimulatedTransport(World world, Program program) {
        this.world = world;
        this.program = program;
    }

    private String self() {
        return program.host().name();
    }

    @Override
    public void post(URI uri, Map<String, String> headers, String body, Duration timeout, Consumer<HttpAnswer> answer) {
        var call = new Call(uri.getHost(), answer);
        call.limit = world.eventQueue().after(timeout.toNanos(), () -> call.end("timed out"));
        var names = new HashMap<String, String>();
        headers.forEach((name, value) -> names.put(name.toLowerCase(Locale.ROOT), value));
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        var request = new HttpRequest("POST", uri.getPath(), null, names::get, bytes, self());
        world.network().stream(self(), call.node).send(() -> call.arrived(request));
    }

    /** A request and its one answer. */
    private final class Call {
        private final String node;
        private final Consumer<HttpAnswer> answer;
        private EventQueue.Entry limit = world.eventQueue().after(0, () -> {});
        private boolean over;

        private Call(String node, Consumer<HttpAnswer> answer) {
            this.node = node;
            this.answer = answer;
        }

        private void arrived(HttpRequest request) {
            ControlNode target = world.node(node);
            if (target == null || !target.runs()) {
                back(() -> end("connection refused"));
                return;
            }
            target.serve(request, reply -> back(() -> end(reply)));
        }

        private void back(Runnable arrival) {
            world.network().stream(node, self()).send(arrival);
        }

        private void end(HttpReply reply) {
            end(
                    reply.status() == 0
                            ? HttpAnswer.none("connection closed")
                            : new HttpAnswer(reply.status(), new String(reply.body(), StandardCharsets.UTF_8)));
        }

        private void end(String why) {
            end(HttpAnswer.none(why));
        }

        private void end(HttpAnswer received) {
            if (!over) {
                over = true;
                limit.cancel();
                program.act(() -> answer.accept(received));
            }
        }
    }

    @Override
    public Socket open(URI uri, Map<String, String> headers, SocketListener listener) {
        var connection = new Connection(world, program, uri, listener);
        connection.begin();
        return connection;
    }
}
