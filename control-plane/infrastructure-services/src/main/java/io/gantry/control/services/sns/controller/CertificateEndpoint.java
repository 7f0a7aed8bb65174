package io.gantry.control.services.sns.controller;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.sns.core.SigningCertificate;
import java.io.InputStream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Serves the SigningCertURL of messages, to anyone. */
public record CertificateEndpoint(NodeContext node) implements TransferEndpoint {
    private static final String PREFIX = "/_sns/SimpleNotificationService-";

    static String url(String apiUrl, String id) {
        return apiUrl + PREFIX.substring(1) + id + ".pem";
    }

    @Override
    public boolean serves(HttpRequest head) {
        return head.path().startsWith(PREFIX);
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        String id = head.path().substring(PREFIX.length()).replace(".pem", "");
        var row = SigningCertificate.TYPE.find(node.replica().state(), id);
        try {
            row = row == null ? SigningCertificate.TYPE.find(LogAccess.of(node).fresh(), id) : row;
        } catch (AwsServiceException unavailable) {
            return Reply.text(503, unavailable.awsErrorDetails().errorMessage());
        }
        return row == null
                ? Reply.text(404, "There is no such certificate.")
                : Reply.text(200, row.model().pem());
    }

    @Override
    public boolean isAwsApi() {
        return true;
    }
}
