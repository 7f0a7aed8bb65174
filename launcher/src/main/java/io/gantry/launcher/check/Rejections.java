package io.gantry.launcher.check;

import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Decides what an error of the {@link OfflineNode} says about a real installation. */
final class Rejections {
    /** Gantry names itself where it differs from AWS. */
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "Gantry|\\((Unsupported\\w*|NotImplemented|SSLPolicyNotFound)\\)|is not supported|:aws:policy/|ECS_CLUSTER");

    /** What an installation may have, and the offline node lacks. */
    private static final Pattern ENVIRONMENT = Pattern.compile(
            "AlreadyExists|NotFound|NoSuch|(?i:not (be )?found|(not|n't) exist|Invalid availability zone|get mapping for| (this|the|another|same|Invalid) (account|region)\\b| webhook | a worker |cannot be assumed|setting )");

    private Rejections() {}

    /**
     * Reports a failed call.
     *
     * @param exact whether the request was the one that a deployment makes; otherwise only an unsupported feature
     *     counts
     * @param literal whether it had no stand-in, so that the error is worth showing
     */
    static void report(RuntimeException failure, boolean exact, boolean literal, Finding.Resource resource) {
        String text = failure instanceof AwsServiceException error
                ? "%s (%s)"
                        .formatted(
                                error.awsErrorDetails().errorMessage(),
                                error.awsErrorDetails().errorCode())
                : String.valueOf(failure.getMessage());
        if (resource.hasMissing()) {
            return;
        }
        if (UNSUPPORTED.matcher(text).find()
                || (exact && !ENVIRONMENT.matcher(text).find())) {
            resource.missing(text, Advice.CORRECT);
        } else if (exact || literal) {
            resource.partlyChecked("a new installation answers: " + text);
        } else {
            resource.partlyChecked();
        }
    }
}
