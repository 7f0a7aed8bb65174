package io.gantry.control.services.ssm.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagCalls;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ssm.core.SsmState;
import io.gantry.control.services.ssm.core.StoredParameter;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ssm.model.AddTagsToResourceRequest;
import software.amazon.awssdk.services.ssm.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ssm.model.RemoveTagsFromResourceRequest;

/** Declares the parameter as a resource. Requests name one as {@code name[:selector]}, or by ARN. */
public final class Parameters {
    private static final TagRules TAGS = new TagRules("ssm:AddTagsToResource", ErrorType.VALIDATION)
            .tooMany(new ErrorType("TooManyTagsError"))
            .notFound(new ErrorType("InvalidResourceId"));
    static final ApiResource<StoredParameter> PARAMETER = ApiResource.of(
                    SsmState.PARAMETERS, "ssm:parameter", "parameter")
            .namedBy("Name", "Names")
            .normalizedBy(Parameters::idOf)
            .tags(TAGS);

    private Parameters() {}

    public static void declareTags(ServiceApi service) {
        var add = AddTagsToResourceRequest.class;
        var remove = RemoveTagsFromResourceRequest.class;
        for (Operation<?> each : service.tagOperations(add, remove, ListTagsForResourceRequest.class, PARAMETER)) {
            each.restricts("ResourceType", "`Parameter`").validates(Parameters::validateType);
        }
        service.taggedWith(TagCalls.of(PARAMETER, add, remove, Map.of("ResourceType", "Parameter")));
    }

    private static void validateType(SdkPojo request) {
        if (!RequestMembers.text(request, "ResourceType").equals("Parameter")) {
            throw AwsErrors.of("InvalidResourceType", "Only the resource type Parameter is supported.");
        }
    }

    static Map<String, String> encryptionContext(Scope scope, Resource<StoredParameter> row) {
        return Map.of("PARAMETER_ARN", PARAMETER.arn(scope, row));
    }

    static String idOf(String name) {
        if (Arn.parse(name) != null) {
            throw ParameterValidator.invalid(name + " is not the ARN of a parameter.");
        }
        return StoredParameter.idOf(name.strip().split(":", 2)[0]);
    }

    /** The version number or label after a name; null for the latest version. */
    static @Nullable String selectorOf(String nameOrArn) {
        String text = nameOrArn.strip();
        Arn arn = Arn.parse(text);
        String[] parts = (arn == null ? text : arn.resource()).split(":", 2);
        return parts.length == 1 ? null : parts[1];
    }
}
