package io.gantry.control.services.cloudformation.provider;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.Signal;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Stores the signals that are sent to the URLs of wait condition handles. The first with a unique id counts. */
public record SignalEndpoint(NodeContext node) implements TransferEndpoint {
    private static final int MAX_BYTES = 4096;

    /** A wait condition may begin after its signal, and lasts up to 12 hours. */
    private static final Duration RETENTION = Duration.ofDays(1);

    @Override
    public boolean serves(HttpRequest head) {
        return head.path().startsWith(WaitHandle.PATH);
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        if (!head.method().equals("PUT")) {
            return Reply.text(405, "Send the signal with PUT.");
        }
        try {
            LogAccess log = LogAccess.of(node);
            State root = log.fresh();
            WaitHandle handle = WaitHandle.parse(head.path());
            if (handle == null || !handle.exists(root)) {
                return Reply.text(403, "The URL is not that of a wait condition handle.");
            }
            byte[] bytes = body.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                return Reply.text(413, "A signal has at most 4096 bytes.");
            }
            JsonNode json = JsonMapper.shared().readTree(bytes);
            String status = json.path("Status").asString("");
            var signal = new Signal(
                    json.path("UniqueId").asString(""),
                    status.equals("SUCCESS"),
                    json.path("Reason").asString(""),
                    json.path("Data").asString(""));
            if (!status.matches("SUCCESS|FAILURE") || signal.uniqueId().isEmpty()) {
                return Reply.text(400, "A signal needs a UniqueId, and the Status SUCCESS or FAILURE.");
            }
            return store(log, root, handle, signal);
        } catch (JacksonException malformed) {
            return Reply.text(400, "The signal is not JSON: " + malformed.getOriginalMessage());
        } catch (IOException failure) {
            return failure(head, failure);
        } catch (AwsServiceException unavailable) {
            return Reply.text(503, unavailable.awsErrorDetails().errorMessage());
        }
    }

    private Reply store(LogAccess log, State root, WaitHandle handle, Signal signal) {
        if (!FeatureLevel.V5.isIn(root.level())) {
            return Reply.text(503, "Signals are accepted once all nodes are upgraded.");
        }
        String id = handle.idOf(signal);
        if (Signal.TYPE.find(root.in(handle.region()), id) != null) {
            return Reply.text(200, "");
        }
        var put = new ResourceCommands.PutResource(
                Resource.of(id, signal).expiringAt(node.clock().nowMillis() + RETENTION.toMillis()));
        return log.commitUnconditionally(new Command.Within(handle.region(), put)) instanceof Rejected rejected
                ? Reply.text(503, rejected.message())
                : Reply.text(200, "");
    }

    @Override
    public boolean isAwsApi() {
        return true;
    }
}
