package io.gantry.control.services.ecr.registry;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.TransferEndpoint.Reply;
import io.gantry.control.aws.content.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** An error with a code of the distribution specification. */
final class RegistryError extends RuntimeException {
    private static final long serialVersionUID = 1;

    final int status;
    final String code;

    RegistryError(int status, String code, @Nullable String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    /** Translates an error of the ECR API. */
    static RegistryError of(AwsServiceException error) {
        var details = error.awsErrorDetails();
        String message = details == null ? error.getMessage() : details.errorMessage();
        return switch (details == null ? "" : String.valueOf(details.errorCode())) {
            case "RepositoryNotFoundException" -> new RegistryError(404, "NAME_UNKNOWN", message);
            case "UploadNotFoundException" -> new RegistryError(404, "BLOB_UPLOAD_UNKNOWN", message);
            case "InvalidLayerPartException" -> new RegistryError(416, "BLOB_UPLOAD_INVALID", message);
            case "LayersNotFoundException", "ReferencedImagesNotFoundException" ->
                new RegistryError(400, "MANIFEST_BLOB_UNKNOWN", message);
            case "ImageDigestDoesNotMatchException" -> new RegistryError(400, "DIGEST_INVALID", message);
            case "ImageTagAlreadyExistsException" -> new RegistryError(400, "TAG_INVALID", message);
            case "InvalidParameterException" -> new RegistryError(error.statusCode(), "MANIFEST_INVALID", message);
            case "LimitExceededException" -> new RegistryError(403, "DENIED", message);
            default -> new RegistryError(503, "UNAVAILABLE", message);
        };
    }

    static RegistryError of(WireException error) {
        return error.kind() == WireException.Kind.DENIED
                ? new RegistryError(403, "DENIED", error.getMessage())
                : new RegistryError(401, "UNAUTHORIZED", error.getMessage());
    }

    /** Translates a failure of the store, or of the request's body. */
    static RegistryError of(IOException failure) {
        if (!(failure instanceof StoreException store)) {
            return new RegistryError(400, "BLOB_UPLOAD_INVALID", "The upload was interrupted: " + failure.getMessage());
        }
        // Clients show the message of a 4xx response, and retry after a 5xx.
        return switch (store.kind()) {
            case FULL -> new RegistryError(403, "DENIED", store.getMessage());
            case BUSY, UNAVAILABLE -> new RegistryError(503, "UNAVAILABLE", store.getMessage());
            // Docker retries a download for a minute after BLOB_UNKNOWN, but not after this code.
            case LOST -> new RegistryError(410, "UNSUPPORTED", store.getMessage());
            case CORRUPT -> new RegistryError(500, "UNKNOWN", store.getMessage());
        };
    }

    Reply reply() {
        return Replies.json(
                status,
                status == 401 ? Map.of("www-authenticate", "Basic realm=\"ecr\"") : Map.of(),
                Map.of("errors", List.of(Map.of("code", code, "message", String.valueOf(getMessage())))));
    }
}
