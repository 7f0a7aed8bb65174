package io.gantry.control.services.ecs.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.stream.StreamControl;
import io.gantry.control.services.ecs.api.task.CommandSessions.Ticket;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Amazon's plugin and a worker, both played by the test, with a node or two between them. */
final class DataChannelsTest {
    private final Site site = site("n1");

    private static Site site(String node) {
        try {
            return new Site(node, 2, Duration.ofSeconds(5));
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    @AfterEach
    void close() {
        site.close();
    }

    private static String bytes(int channel, String text) {
        return "bytes:" + (char) channel + text;
    }

    @Test
    void aCommandIsExecutedOnceTheClientIsThere() throws Exception {
        Ticket ticket = site.command();
        assertThat(ticket.session()).matches("ecs-execute-command-0[0-9a-f]{16}-n1");
        assertThat(site.orders).isEmpty();

        PluginClient client = site.plugin().connect(site.port, ticket);
        GantryStreamMessage order = site.order();
        assertThat(order.kind()).isEqualTo(GantryStreamMessage.EXEC);
        assertThat(order.containerName()).isEqualTo("main");
        assertThat(order.command()).containsExactly("sh", "-l");
        assertThat(order.tty()).isTrue();

        End worker = site.dial(order);
        worker.write((char) 1 + "# ");
        client.awaitScreen("# ");
        client.plugin.resize(100, 30);
        client.plugin.type("exit");
        client.plugin.type("\n");
        assertThat(worker.next()).isEqualTo("text:" + new StreamControl.Resize(100, 30).encode());
        assertThat(worker.next()).isEqualTo(bytes(0, "exit"));
        assertThat(worker.next()).isEqualTo(bytes(0, "\r"));

        worker.write((char) 1 + "bye");
        worker.say(new StreamControl.Exit(0).encode());
        assertThat(client.end()).isEmpty();
        assertThat(client.plugin.screen()).isEqualTo("# bye");
        assertThat(worker.closed()).isEqualTo(1000);
    }

    @Test
    void aTokenOpensOneConnectionAndNotForLong() throws Exception {
        Ticket ticket = site.command();
        site.plugin().connect(site.port, ticket);
        site.dial(site.order());
        String refusal = "The token is not valid, or not any more.";
        assertThat(site.plugin().connect(site.port, ticket).end()).isEqualTo(refusal);

        Ticket late = site.command();
        site.pass(Duration.ofSeconds(61));
        assertThat(site.plugin().connect(site.port, late).end()).isEqualTo(refusal);
        var forged = new Ticket(late.session(), late.path(), "AAAA");
        assertThat(site.plugin().connect(site.port, forged).end()).isEqualTo(refusal);
        assertThat(site.orders).isEmpty();
    }

    @Test
    void aClientThatWasLostComesBackToItsCommand() throws Exception {
        PluginClient client = site.plugin().connect(site.port, site.command());
        End worker = site.dial(site.order());
        worker.write((char) 1 + "one ");
        client.awaitScreen("one ");
        client.cut();
        worker.write((char) 1 + "two ");

        client.connect(site.port, site.channels.resume(client.session()));
        client.awaitScreen("one two ");
        client.plugin.type("x");
        assertThat(worker.next()).isEqualTo(bytes(0, "x"));
    }

    @Test
    void aCommandWhoseClientStaysAwayIsHungUpOn() throws Exception {
        PluginClient client = site.plugin().connect(site.port, site.command());
        End worker = site.dial(site.order());
        worker.write((char) 1 + "one");
        client.awaitScreen("one");
        client.cut();
        // The node has to notice first, from then on it counts.
        site.passUntil(Duration.ofSeconds(1), worker::isClosed);
        assertThat(worker.closed()).isEqualTo(1001);

        client.connect(site.port, site.channels.resume(client.session()));
        assertThat(client.end()).isEqualTo("The session has ended.");
    }

    @Test
    void whatIsInTheWayIsToldToTheClient() throws Exception {
        PluginClient first = site.plugin().connect(site.port, site.command());
        End worker = site.dial(site.order());
        worker.say(new StreamControl.Failure("The container does not run.").encode());
        assertThat(first.end()).isEqualTo("The container does not run.");

        PluginClient second = site.plugin().connect(site.port, site.command());
        site.dial(site.order()).close();
        assertThat(second.end()).isEqualTo("The connection to the worker was lost.");
    }

    @Test
    void sessionsEndOnRequestAndWithTheNode() throws Exception {
        PluginClient first = site.plugin().connect(site.port, site.command());
        PluginClient second = site.plugin().connect(site.port, site.command());
        site.dial(site.order());
        site.dial(site.order());
        site.channels.terminate(first.session());
        assertThat(first.end()).isEmpty();
        site.streams.close();
        assertThat(second.end()).startsWith("The node n1 of the control plane stops");
    }

    @Test
    void anyNodeLeadsToTheSession() throws Exception {
        try (Site other = site("n2")) {
            other.neighbours.put("n1", Site.HOST + ':' + site.port);
            PluginClient client = other.plugin().connect(other.port, site.command());
            End worker = site.dial(site.order());
            worker.write((char) 1 + "here");
            client.awaitScreen("here");
            client.cut();

            client.connect(other.port, other.channels.resume(client.session()));
            client.plugin.type("x");
            assertThat(worker.next()).isEqualTo(bytes(0, "x"));
            other.channels.terminate(client.session());
            assertThat(client.end()).isEmpty();

            other.neighbours.clear();
            assertThat(other.plugin().connect(other.port, site.command()).end())
                    .isEqualTo("The node n1, which has the session, cannot be reached.");
        }
    }
}
