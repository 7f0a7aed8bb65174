package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.core.AwsBackupState.PLANS;
import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.backup.model.ListTagsRequest;
import software.amazon.awssdk.services.backup.model.ListTagsResponse;
import software.amazon.awssdk.services.backup.model.TagResourceRequest;
import software.amazon.awssdk.services.backup.model.TagResourceResponse;
import software.amazon.awssdk.services.backup.model.UntagResourceRequest;
import software.amazon.awssdk.services.backup.model.UntagResourceResponse;

/** Serves the tags of vaults, plans and recovery points. */
public final class TagApi {
    private TagApi() {}

    public static void serve(Operations operations) {
        operations
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            Map<String, String> added = BackupRequests.tags(request.tags());
                            update(
                                    context,
                                    typeOf(request.resourceArn()),
                                    request.resourceArn(),
                                    added,
                                    List.of());
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    typeOf(request.resourceArn()),
                                    request.resourceArn(),
                                    Map.of(),
                                    request.tagKeyList());
                            return UntagResourceResponse.builder().build();
                        })
                .reads(
                        ListTagsRequest.class,
                        (context, request) -> {
                            String arn = request.resourceArn();
                            Resource<?> row =
                                    context.resources(typeOf(arn)).get(idOf(context.region(), arn));
                            return ListTagsResponse.builder().tags(row.tags()).build();
                        });
    }

    /** The tags of a resource; none if it does not exist. */
    static Map<String, String> tagsOf(View state, AccountRegion region, String arn) {
        Resource<?> row = typeOf(arn).find(state, idOf(region, arn));
        return row == null ? Map.of() : row.tags();
    }

    private static <M> void update(
            RequestContext context,
            ResourceType<M> type,
            String arn,
            Map<String, String> added,
            List<String> removed) {
        context.resources(type)
                .update(idOf(context.region(), arn), row -> row.plusTags(added).minusTags(removed));
    }

    private static ResourceType<?> typeOf(String arn) {
        if (arn.contains(":backup-vault:")) {
            return VAULTS;
        }
        return arn.contains(":backup-plan:") ? PLANS : RECOVERY_POINTS;
    }

    /** The last part of a vault's or plan's ARN in this region; any other ARN is its own id. */
    private static String idOf(AccountRegion region, String arn) {
        String head = arn.substring(0, arn.lastIndexOf(':') + 1);
        String prefix = new Arn("backup", region.region(), region.account(), "backup-").toString();
        return head.equals(prefix + "vault:") || head.equals(prefix + "plan:")
                ? arn.substring(head.length())
                : arn;
    }
}
