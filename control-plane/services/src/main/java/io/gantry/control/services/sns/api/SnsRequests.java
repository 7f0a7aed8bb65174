package io.gantry.control.services.sns.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.sns.model.Tag;

/** Resolves ARNs, and creates the errors and pages of SNS. */
final class SnsRequests {
    private static final int PAGE_SIZE = 100;

    private SnsRequests() {}

    /** The id of a topic or subscription in the caller's account. */
    static String id(RequestContext context, @Nullable String text) {
        Arn arn = arn(text);
        require(arn.region().equals(context.region().region()), "TopicArn is in another region");
        if (!arn.account().equals(context.region().account())
                && !ForeignAccounts.isForeign(context, arn.account())) {
            throw AwsErrors.of(
                    403, "AuthorizationError", "The topics of another account cannot be used.");
        }
        return arn.resource();
    }

    static Arn arn(@Nullable String text) {
        Arn arn = text == null ? null : Arn.parse(text);
        if (arn == null
                || !arn.service().equals("sns")
                || !AccountRegion.isRegion(arn.region())
                || !AccountRegion.isAccount(arn.account())) {
            throw invalid("expected the ARN of a topic or subscription, not " + text);
        }
        return arn;
    }

    static <M> Resource<M> get(RequestContext context, ResourceType<M> type, @Nullable String arn) {
        String id = id(context, arn);
        Resource<M> row = type.find(context.state(), id);
        if (row == null) {
            throw AwsErrors.of(404, "NotFound", type.notFound(id).message());
        }
        return row;
    }

    static <M> Pages.Page<Resource<M>> page(
            RequestContext context, ResourceType<M> type, String prefix, @Nullable String token) {
        Pages pages =
                Pages.of(
                        SnsRequests::invalid,
                        PAGE_SIZE,
                        PAGE_SIZE,
                        null,
                        token,
                        List.of(type.name(), prefix));
        String last = pages.last(id -> id);
        return pages.cut(
                type.list(context.state(), prefix)
                        .filter(row -> last == null || row.id().compareTo(last) > 0),
                Resource::id);
    }

    /** Skips incomplete tags, as permissions are derived before validation. */
    static Map<String, String> tags(List<Tag> tags) {
        var byKey = new TreeMap<String, String>();
        tags.stream()
                .filter(tag -> tag != null && tag.key() != null)
                .forEach(tag -> byKey.put(tag.key(), Objects.requireNonNullElse(tag.value(), "")));
        return byKey;
    }

    static void require(boolean holds, String reason) {
        if (!holds) {
            throw invalid(reason);
        }
    }

    static AwsServiceException invalid(String reason) {
        return AwsErrors.of("InvalidParameter", "Invalid parameter: " + reason);
    }
}
