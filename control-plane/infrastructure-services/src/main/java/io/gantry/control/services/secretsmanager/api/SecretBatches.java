package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.secretsmanager.model.APIErrorType;
import software.amazon.awssdk.services.secretsmanager.model.BatchGetSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.BatchGetSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretsRequest;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretsResponse;
import software.amazon.awssdk.services.secretsmanager.model.SecretListEntry;
import software.amazon.awssdk.services.secretsmanager.model.SecretValueEntry;

/** Reads several secrets by calling the operations for one, so each is authorized on its own. */
public final class SecretBatches {
    private static final int MAX_SECRETS = 20;

    private SecretBatches() {}

    public static void declare(ServiceApi service) {
        service.read(BatchGetSecretValueRequest.class, SecretBatches::get)
                .level(Operation.Level.RESTRICTED_READ)
                .readsSecretIf(_ -> true);
    }

    private static SdkPojo get(RequestContext context, BatchGetSecretValueRequest request) {
        List<String> ids = request.secretIdList();
        INVALID.unless(
                ids.isEmpty() != request.filters().isEmpty(),
                "Either 'SecretIdList' or 'Filters' must be provided, but not both.");
        if (!ids.isEmpty()) {
            INVALID.unless(
                    request.maxResults() == null && request.nextToken() == null,
                    "'MaxResults' and 'NextToken' can be used only with 'Filters'.");
            return values(context, ids.stream().distinct().toList()).build();
        }
        var list = ListSecretsRequest.builder()
                .filters(request.filters())
                .maxResults(Objects.requireNonNullElse(request.maxResults(), MAX_SECRETS))
                .nextToken(request.nextToken());
        var page = (ListSecretsResponse) context.forward("list", list.build());
        List<String> arns = page.secretList().stream().map(SecretListEntry::arn).toList();
        return values(context, arns).nextToken(page.nextToken()).build();
    }

    private static BatchGetSecretValueResponse.Builder values(RequestContext context, List<String> ids) {
        var values = new ArrayList<SecretValueEntry>();
        var errors = new ArrayList<APIErrorType>();
        for (String id : ids) {
            try {
                SdkPojo value = context.forward(
                        id, GetSecretValueRequest.builder().secretId(id).build());
                values.add(ModelCopy.into(SecretValueEntry.builder(), value).build());
            } catch (AwsServiceException error) {
                if (NodeCalls.isRetryable(error)) {
                    throw error;
                }
                var details = error.awsErrorDetails();
                errors.add(APIErrorType.builder()
                        .secretId(id)
                        .errorCode(details.errorCode())
                        .message(details.errorMessage())
                        .build());
            }
        }
        return BatchGetSecretValueResponse.builder().secretValues(values).errors(errors);
    }
}
