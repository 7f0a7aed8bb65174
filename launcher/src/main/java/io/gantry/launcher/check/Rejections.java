package io.gantry.launcher.check;

import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Decides what an error of the {@link OfflineNode} says about a real installation. */
final class Rejections {
    /** Gantry names itself where it differs from AWS. */
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "Gantry|\\((Unsupported\\w*|NotImplemented|SSLPolicyNotFound)\\)|is not supported|:aws:policy/|ECS_CLUSTER");

    /** An error about how two resources suit each other, of which one may be a stand-in. */
    private static final Pattern MISMATCH = Pattern.compile("stand-in|\\(UnsupportedProtocol\\)");

    /** What an installation may have, and the offline node lacks. */
    private static final Pattern ENVIRONMENT = Pattern.compile(
            "AlreadyExists|NotFound|NoSuch|LimitExceeded|TooMany|(?i:not (be )?found|(not|n't) exist(?! in the task definition)|Invalid availability zone|get mapping for| (this|the|another|same|Invalid) (account|region)\\b| webhook | a worker |cannot be assumed|setting |associated load balancer|not associated with the cluster)");

    /** A member that the request lacks, which the check may have left out itself. */
    private static final Pattern ABSENT = Pattern.compile("must not be null|\\((MissingParameter|MalformedXML)\\)");

    /** An error about a number that the check takes from the plan, and never guesses. */
    private static final Pattern PLANNED_NUMBER = Pattern.compile("(maximum|minimumHealthy)Percent");

    private Rejections() {}

    /**
     * Reports a failed call.
     *
     * @param exact whether the request was the one that a deployment makes; otherwise only an unsupported feature
     *     counts as missing
     */
    static void report(RuntimeException failure, boolean exact, Finding.Resource resource) {
        String text = failure instanceof AwsServiceException error
                ? "%s (%s)"
                        .formatted(
                                error.awsErrorDetails().errorMessage(),
                                error.awsErrorDetails().errorCode())
                : String.valueOf(failure.getMessage());
        if (resource.hasMissing()) {
            return;
        }
        boolean unsupported = UNSUPPORTED.matcher(text).find()
                && (exact || !MISMATCH.matcher(text).find());
        if (unsupported
                || PLANNED_NUMBER.matcher(text).find()
                || (exact && !ENVIRONMENT.matcher(text).find())) {
            resource.missing(text, Advice.CORRECT);
        } else if (ENVIRONMENT.matcher(text).find()) {
            resource.undecided("a new installation answers: " + text, Advice.PROVIDE);
        } else if (ABSENT.matcher(text).find()) {
            resource.incomplete();
        } else {
            resource.undecided("a request like the deployment's gets: " + text, Advice.COMPARE);
        }
    }
}
