package io.gantry.control.services.ssm.api;

import io.gantry.control.aws.RequestContext;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueResponse;
import software.amazon.awssdk.services.ssm.model.Parameter;
import software.amazon.awssdk.services.ssm.model.ParameterType;

/** Serves secrets as the parameters under {@code /aws/reference/secretsmanager}. */
final class SecretParameters {
    private static final Pattern NAME = Pattern.compile(
            "(?:arn:[^/]*:parameter)?(?<name>/aws/reference/secretsmanager/(?<secret>[^:]+))(?::(?<selector>[^:]+))?");
    private static final Pattern VERSION_ID = Pattern.compile("[0-9a-fA-F-]{32,64}");

    private SecretParameters() {}

    /** Reads with the caller's rights; null for any other name, and if there is no such secret. */
    static @Nullable Parameter find(RequestContext context, String name, boolean decrypt) {
        Matcher parts = NAME.matcher(name.strip());
        if (!parts.matches()) {
            return null;
        }
        if (!decrypt) {
            throw ParameterValidator.invalid(
                    "WithDecryption flag must be True for retrieving a Secret Manager secret.");
        }
        String selector = parts.group("selector");
        var request = GetSecretValueRequest.builder().secretId(parts.group("secret"));
        if (selector != null && VERSION_ID.matcher(selector).matches()) {
            request.versionId(selector);
        } else {
            request.versionStage(selector);
        }
        try {
            var secret = (GetSecretValueResponse) context.forward(name, request.build());
            return Parameter.builder()
                    .name(parts.group("name"))
                    .selector(selector == null ? null : ':' + selector)
                    .arn(secret.arn())
                    .type(ParameterType.SECURE_STRING)
                    .version(0L)
                    .lastModifiedDate(secret.createdDate())
                    .value(secret.secretString())
                    .build();
        } catch (AwsServiceException error) {
            String code = error.awsErrorDetails().errorCode();
            // The second is for a secret that is scheduled for deletion.
            if (code.equals("ResourceNotFoundException") || code.equals("InvalidRequestException")) {
                return null;
            }
            throw error;
        }
    }
}
