package io.gantry.control.services.cloudformation.provider;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.services.cloudformation.core.ProviderRequests;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Serves the ResponseURL of custom resources. The secret in its path authenticates the provider. */
public record ResponseEndpoint(NodeContext node, StackDocuments documents) implements TransferEndpoint {
    static final String PATH = AwsEndpoints.RESPONSE_PATH;

    private static final int MAX_RESPONSE_BYTES = 4096;

    @Override
    public boolean serves(HttpRequest head) {
        return head.path().startsWith(PATH) && !head.path().startsWith(WaitHandle.PATH);
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        if (!head.method().equals("PUT")) {
            return Reply.text(405, "Send the response with PUT.");
        }
        String[] path = head.path().substring(PATH.length()).split("/", -1);
        try {
            LogAccess log = LogAccess.of(node);
            ProviderRequests.Row row = log.fresh().get(ProviderRequests.TABLE).get(path[0]);
            if (row == null || path.length != 2 || !MessageDigest.isEqual(bytes(path[1]), bytes(row.secret()))) {
                return Reply.text(403, "The ResponseURL is not valid.");
            }
            byte[] response = body.readNBytes(MAX_RESPONSE_BYTES + 1);
            // An oversized response fails the resource now, not at its timeout.
            boolean fits = response.length <= MAX_RESPONSE_BYTES;
            if (row.response() == null) {
                Content stored = documents.writeText(
                        fits
                                ? new String(response, StandardCharsets.UTF_8)
                                : "{\"Status\":\"FAILED\",\"Reason\":\"Response object is too long.\"}");
                if (log.commitUnconditionally(new ProviderRequests.Respond(row.id(), stored))
                        instanceof Rejected rejected) {
                    return Reply.text(503, rejected.message());
                }
            }
            return fits ? Reply.text(200, "") : Reply.text(413, "A response has at most 4096 bytes.");
        } catch (IOException failure) {
            return failure(head, failure);
        } catch (AwsServiceException unavailable) {
            return Reply.text(503, unavailable.awsErrorDetails().errorMessage());
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isAwsApi() {
        return true;
    }
}
