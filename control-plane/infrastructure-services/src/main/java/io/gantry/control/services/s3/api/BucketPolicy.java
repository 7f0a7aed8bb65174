package io.gantry.control.services.s3.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.PublicAccess;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyDocument;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A parsed bucket policy.
 *
 * @param isPublic whether it allows anyone, without a condition that fixes who or from where
 */
record BucketPolicy(PolicyDocument document, boolean isPublic) {
    private static final int MAX_BYTES = 20 << 10;
    private static final String MALFORMED = "MalformedPolicy";

    /** Parses a policy that is being saved. */
    static BucketPolicy validate(String bucket, String text) {
        try {
            var _ = PolicyDocument.validate(text, PolicyDocument.Kind.RESOURCE);
        } catch (MalformedPolicyException malformed) {
            throw AwsErrors.of(MALFORMED, String.valueOf(malformed.getMessage()));
        }

        JsonNode json = JsonMapper.shared().readTree(text.replaceFirst("^\uFEFF", ""));
        Errors.require(
                JsonMapper.shared().writeValueAsBytes(json).length <= MAX_BYTES && text.length() <= 4 * MAX_BYTES,
                MALFORMED,
                "The policy is larger than 20 KB.");
        String arn = BucketAccess.arn(bucket, "");
        for (JsonNode statement : PublicAccess.each(json.path("Statement")).toList()) {
            Errors.require(
                    statement.has("Resource") || statement.has("NotResource"),
                    MALFORMED,
                    "Missing required field Resource");
            PublicAccess.each(statement.path("Resource"))
                    .map(JsonNode::asString)
                    .forEach(resource -> Errors.require(
                            resource.equals(arn) || resource.startsWith(arn + '/'),
                            MALFORMED,
                            "Policy has invalid resource: " + resource));
        }
        return parse(text);
    }

    static BucketPolicy parse(String text) {
        return new BucketPolicy(
                PolicyDocument.parse("bucket policy", text, PolicyDocument.Kind.RESOURCE),
                PublicAccess.isGrantedBy(text));
    }
}
