package io.gantry.control.services.tagging;

import static io.gantry.control.services.tagging.TaggingModule.INVALID;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagCalls;
import io.gantry.control.aws.api.TagRules;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.FailureInfo;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.TagResourcesRequest;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.TagResourcesResponse;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.UntagResourcesRequest;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.UntagResourcesResponse;

/** Changes tags by calling each resource's own service as the caller. */
record TagChanges(List<TagCalls<?>> types) {
    private static final TagRules TAGS = new TagRules("tag:TagResources", INVALID);

    void declare(ServiceApi service) {
        service.write(TagResourcesRequest.class, this::tag);
        service.write(UntagResourcesRequest.class, this::untag);
    }

    private SdkPojo tag(RequestContext context, TagResourcesRequest request) {
        Map<String, String> tags = TAGS.validate(request, "Tags");
        var failures =
                change(context, request.resourceARNList(), (type, arn) -> type.tagRequest(context.scope(), arn, tags));
        return TagResourcesResponse.builder().failedResourcesMap(failures).build();
    }

    private SdkPojo untag(RequestContext context, UntagResourcesRequest request) {
        List<String> keys = request.tagKeys();
        var failures = change(
                context, request.resourceARNList(), (type, arn) -> type.untagRequest(context.scope(), arn, keys));
        return UntagResourcesResponse.builder().failedResourcesMap(failures).build();
    }

    private Map<String, FailureInfo> change(
            RequestContext context, List<String> arns, BiFunction<TagCalls<?>, String, SdkPojo> request) {
        arns.forEach(arn -> INVALID.unless(Arn.parse(arn) != null, arn + " is not a valid ARN."));
        var failures = new TreeMap<String, FailureInfo>();
        for (String arn : arns) {
            try {
                context.forward(arn, request.apply(typeOf(context.scope(), arn), arn));
            } catch (AwsServiceException error) {
                if (NodeCalls.isRetryable(error)) {
                    throw error;
                }
                var details = error.awsErrorDetails();
                failures.put(
                        arn,
                        FailureInfo.builder()
                                .statusCode(error.statusCode())
                                .errorCode(details.errorCode())
                                .errorMessage(details.errorMessage())
                                .build());
            }
        }
        return failures;
    }

    private TagCalls<?> typeOf(Scope scope, String arn) {
        return types.stream()
                .filter(each -> each.resource().isArn(arn) && each.resource().find(scope, arn) != null)
                .findFirst()
                .orElseThrow(() -> INVALID.apply(arn + " names no resource that can be tagged here."));
    }
}
