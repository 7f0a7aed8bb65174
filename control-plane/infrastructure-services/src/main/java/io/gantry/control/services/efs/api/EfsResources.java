package io.gantry.control.services.efs.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.StoredFileSystem;
import software.amazon.awssdk.services.efs.model.AccessPointDescription;
import software.amazon.awssdk.services.efs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.efs.model.TagResourceRequest;
import software.amazon.awssdk.services.efs.model.UntagResourceRequest;

/** Declares the resources of EFS and their tags. */
public final class EfsResources {
    static final ErrorType BAD_REQUEST = new ErrorType("BadRequest");
    static final Paging PAGING = new Paging(100, 1_000, BAD_REQUEST, null);
    private static final TagRules TAGS = new TagRules("elasticfilesystem:TagResource", BAD_REQUEST).paged(PAGING);
    static final ApiResource<StoredFileSystem> FILE_SYSTEM = ApiResource.of(
                    EfsState.FILE_SYSTEMS, "elasticfilesystem:file-system", "file-system/")
            .namedBy("FileSystemId")
            .policy(
                    row -> ResourcePolicies.read("the file system policy", row.policy()),
                    "elasticfilesystem:DescribeFileSystemPolicy",
                    "elasticfilesystem:PutFileSystemPolicy",
                    "elasticfilesystem:DeleteFileSystemPolicy")
            .notFound(EfsResources::notFound)
            .tags(TAGS);
    static final ApiResource<AccessPointDescription> ACCESS_POINT = ApiResource.of(
                    EfsState.ACCESS_POINTS, "elasticfilesystem:access-point", "access-point/")
            .namedBy("AccessPointId")
            .tags(TAGS);

    private EfsResources() {}

    public static void declare(ServiceApi service) {
        service.rejectsWith(BAD_REQUEST);
        service.tagOperations(
                TagResourceRequest.class,
                UntagResourceRequest.class,
                ListTagsForResourceRequest.class,
                FILE_SYSTEM,
                ACCESS_POINT);
    }

    /** The tag operations take any id that they do not find for that of a file system. */
    private static RuntimeException notFound(String id) {
        return AwsErrors.of((id.startsWith("fsap-") ? EfsState.ACCESS_POINTS : EfsState.FILE_SYSTEMS).notFound(id));
    }

    static String newId(RequestContext context, String prefix) {
        return Ec2Ids.of(prefix, context.node().random().nextLong());
    }
}
