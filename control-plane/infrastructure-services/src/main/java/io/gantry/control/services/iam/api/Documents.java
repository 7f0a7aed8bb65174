package io.gantry.control.services.iam.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.aws.policy.Statement;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Validates, measures and encodes policy documents. */
final class Documents {
    /** Limits stored text with its white space, which AWS's quotas do not count. */
    static final int MAX_STORED_CHARACTERS = 131_072;

    private static final String MALFORMED = "MalformedPolicyDocument";

    private Documents() {}

    static void validate(String json, Kind kind) {
        List<Statement> statements;
        try {
            statements = PolicyDocument.validate(json, kind).statements();
        } catch (MalformedPolicyException malformed) {
            throw AwsErrors.of(MALFORMED, String.valueOf(malformed.getMessage()));
        }
        if (statements.stream().map(Statement::id).distinct().count() < statements.size()) {
            throw AwsErrors.of(MALFORMED, "Statement IDs (SID) in a single policy must be unique.");
        }
    }

    /** The size that quotas count: the characters other than white space. */
    static long size(String json) {
        return json.chars().filter(c -> c > ' ').count();
    }

    /** As IAM returns documents: percent-encoded by RFC 3986. */
    static String encode(String json) {
        return URLEncoder.encode(json, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }
}
