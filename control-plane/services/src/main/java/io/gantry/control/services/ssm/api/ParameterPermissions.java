package io.gantry.control.services.ssm.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ssm.core.SsmState;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ssm.model.AddTagsToResourceRequest;
import software.amazon.awssdk.services.ssm.model.DeleteParameterRequest;
import software.amazon.awssdk.services.ssm.model.DeleteParametersRequest;
import software.amazon.awssdk.services.ssm.model.DescribeParametersRequest;
import software.amazon.awssdk.services.ssm.model.GetParameterHistoryRequest;
import software.amazon.awssdk.services.ssm.model.GetParameterRequest;
import software.amazon.awssdk.services.ssm.model.GetParametersByPathRequest;
import software.amazon.awssdk.services.ssm.model.GetParametersRequest;
import software.amazon.awssdk.services.ssm.model.LabelParameterVersionRequest;
import software.amazon.awssdk.services.ssm.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;
import software.amazon.awssdk.services.ssm.model.RemoveTagsFromResourceRequest;
import software.amazon.awssdk.services.ssm.model.UnlabelParameterVersionRequest;

/** Declares the actions and resources of Parameter Store. */
public final class ParameterPermissions {
    private ParameterPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(DescribeParametersRequest.class)
                        .all(PutParameterRequest.class, ParameterPermissions::put)
                        .one(GetParametersByPathRequest.class, ParameterPermissions::path);
        List.<Class<? extends SdkPojo>>of(
                        GetParameterRequest.class,
                        GetParametersRequest.class,
                        GetParameterHistoryRequest.class,
                        DeleteParameterRequest.class,
                        DeleteParametersRequest.class,
                        LabelParameterVersionRequest.class,
                        UnlabelParameterVersionRequest.class,
                        AddTagsToResourceRequest.class,
                        RemoveTagsFromResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(type -> all.all(type, ParameterPermissions::named));
        return all;
    }

    private static List<Permission> named(Scope scope, SdkPojo request) {
        return RequestMembers.texts(request, "Name", "Names", "ResourceId").stream()
                .map(name -> RequestMembers.withTagsOf(request, parameter(scope, name)))
                .toList();
    }

    private static List<Permission> put(Scope scope, PutParameterRequest request) {
        Permission put =
                parameter(scope, RequestMembers.text(request, "Name"))
                        .with(
                                "ssm:Overwrite",
                                String.valueOf(Boolean.TRUE.equals(request.overwrite())));
        return RequestMembers.creating(request, put, "ssm:AddTagsToResource");
    }

    /** As in AWS, the permission on a path covers every parameter below it. */
    private static Permission path(Scope scope, GetParametersByPathRequest request) {
        return parameter(scope, RequestMembers.text(request, "Path"))
                .with("ssm:Recursive", String.valueOf(Boolean.TRUE.equals(request.recursive())));
    }

    private static Permission parameter(Scope scope, String name) {
        String id = ParameterReference.parse(name).id();
        var row = SsmState.PARAMETERS.find(scope.state(), id);
        return scope.on(scope.arn("ssm", "parameter" + id))
                .withResourceTags(row == null ? Map.of() : row.tags());
    }
}
