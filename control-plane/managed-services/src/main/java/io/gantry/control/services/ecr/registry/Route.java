package io.gantry.control.services.ecr.registry;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a request of the distribution API asks for.
 *
 * @param repository as the path names it
 * @param reference the digest, tag or upload id at the end of the path; may be empty
 */
record Route(Operation operation, String repository, String reference) {
    private static final Pattern PATH =
            Pattern.compile("/v2/([a-z0-9._/-]{1,320}?)/(blobs/uploads|blobs|manifests|tags)(?:/([^/]{0,320}))?");

    /** The operations, with the ECR action that each one needs. */
    enum Operation {
        GET_MANIFEST("BatchGetImage"),
        PUT_MANIFEST("PutImage"),
        DELETE_MANIFEST("BatchDeleteImage"),
        LIST_TAGS("ListImages"),
        CHECK_BLOB("BatchCheckLayerAvailability"),
        GET_BLOB("GetDownloadUrlForLayer"),
        START_UPLOAD("InitiateLayerUpload"),
        GET_UPLOAD("UploadLayerPart"),
        APPEND_UPLOAD("UploadLayerPart"),
        CANCEL_UPLOAD("UploadLayerPart"),
        COMPLETE_UPLOAD("CompleteLayerUpload");

        final String action;

        Operation(String action) {
            this.action = action;
        }
    }

    /** Null if the registry has no such operation. */
    static @Nullable Route parse(String method, String path) {
        Matcher parts = PATH.matcher(path);
        if (!parts.matches()) {
            return null;
        }
        String reference = Objects.requireNonNullElse(parts.group(3), "").replaceAll("%3[aA]", ":");
        Operation operation = switch (method + ' ' + parts.group(2)) {
            case "GET manifests", "HEAD manifests" -> Operation.GET_MANIFEST;
            case "PUT manifests" -> Operation.PUT_MANIFEST;
            case "DELETE manifests" -> Operation.DELETE_MANIFEST;
            case "GET tags" -> reference.equals("list") ? Operation.LIST_TAGS : null;
            case "HEAD blobs" -> Operation.CHECK_BLOB;
            case "GET blobs" -> Operation.GET_BLOB;
            case "POST blobs/uploads" -> Operation.START_UPLOAD;
            case "GET blobs/uploads" -> Operation.GET_UPLOAD;
            case "PATCH blobs/uploads" -> Operation.APPEND_UPLOAD;
            case "PUT blobs/uploads" -> Operation.COMPLETE_UPLOAD;
            case "DELETE blobs/uploads" -> Operation.CANCEL_UPLOAD;
            default -> null;
        };
        return operation == null || reference.isEmpty() != (operation == Operation.START_UPLOAD)
                ? null
                : new Route(operation, parts.group(1), reference);
    }

    /** The path of something else in the same repository. */
    String sibling(String rest) {
        return "/v2/" + repository + '/' + rest;
    }
}
