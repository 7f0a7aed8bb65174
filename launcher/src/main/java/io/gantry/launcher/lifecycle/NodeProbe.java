package io.gantry.launcher.lifecycle;

import io.gantry.launcher.local.NodeStatus;
import io.gantry.launcher.local.StatusPages;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The result of asking one node for its status page, which needs no quorum.
 *
 * @param name null if no node has said who is at this address
 * @param problem why there is no status
 */
record NodeProbe(
        @Nullable String name,
        URI url,
        Outcome outcome,
        @Nullable NodeStatus status,
        @Nullable String problem) {

    enum Outcome {
        SERVING,
        NO_QUORUM,
        TIMED_OUT,
        DOWN
    }

    static NodeProbe stopped(String name, URI url) {
        return new NodeProbe(name, url, Outcome.DOWN, null, "not running");
    }

    static NodeProbe ask(StatusPages pages, @Nullable String name, URI url) {
        HttpResponse<String> response;
        try {
            response = pages.get(url.resolve("/status"));
        } catch (HttpTimeoutException late) {
            return new NodeProbe(name, url, Outcome.TIMED_OUT, null, "timed out");
        } catch (ConnectException refused) {
            return new NodeProbe(name, url, Outcome.DOWN, null, "cannot connect");
        } catch (IOException failed) {
            return new NodeProbe(name, url, Outcome.DOWN, null, failed.toString());
        }
        if (response.statusCode() == 401) {
            return new NodeProbe(name, url, readiness(pages, url), null, "set GANTRY_STATUS_TOKEN for details");
        }
        NodeStatus status = response.statusCode() == 200 ? parse(url, response.body()) : null;
        if (status == null) {
            return new NodeProbe(name, url, readiness(pages, url), null, "no status page");
        }
        // A node still names its leader for a while after the quorum is gone.
        boolean hasLeader = status.leader() != null && !status.leader().isEmpty();
        return new NodeProbe(status.node(), url, hasLeader ? readiness(pages, url) : Outcome.NO_QUORUM, status, null);
    }

    private static @Nullable NodeStatus parse(URI url, String page) {
        try {
            return StatusPages.parse(url, page);
        } catch (Failure notANode) {
            return null;
        }
    }

    private static Outcome readiness(StatusPages pages, URI url) {
        try {
            // A proxy may hide the page, and still serve the API.
            return pages.get(url.resolve("/readyz")).statusCode() < 500 ? Outcome.SERVING : Outcome.NO_QUORUM;
        } catch (IOException unanswered) {
            return Outcome.NO_QUORUM;
        }
    }

    boolean isReachable() {
        return outcome == Outcome.SERVING || outcome == Outcome.NO_QUORUM;
    }

    NodeProbe named(String newName) {
        return new NodeProbe(newName, url, outcome, status, problem);
    }
}
