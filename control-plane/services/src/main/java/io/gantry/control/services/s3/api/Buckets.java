package io.gantry.control.services.s3.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.s3.core.BucketCommands;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.S3State;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Objects;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CreateBucketConfiguration;
import software.amazon.awssdk.services.s3.model.CreateBucketRequest;
import software.amazon.awssdk.services.s3.model.CreateBucketResponse;
import software.amazon.awssdk.services.s3.model.DeleteBucketRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketResponse;
import software.amazon.awssdk.services.s3.model.GetBucketLocationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLocationResponse;
import software.amazon.awssdk.services.s3.model.HeadBucketRequest;
import software.amazon.awssdk.services.s3.model.HeadBucketResponse;
import software.amazon.awssdk.services.s3.model.ListBucketsRequest;
import software.amazon.awssdk.services.s3.model.ListBucketsResponse;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.OwnershipControls;
import software.amazon.awssdk.services.s3.model.OwnershipControlsRule;
import software.amazon.awssdk.services.s3.model.PublicAccessBlockConfiguration;

/** Creates, finds, lists and deletes buckets. */
final class Buckets {
    private static final String DEFAULT_REGION = "us-east-1";
    private static final Pattern NAME =
            Pattern.compile(
                    "(?!.*\\.\\.)(?!\\d+(\\.\\d+){3}$)(?!xn--)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    private Buckets() {}

    static void serve(S3Operations s3) {
        s3.withoutBucket(
                CreateBucketRequest.class,
                request ->
                        BucketCall.permission(
                                "CreateBucket", Members.target(request, "Bucket"), "", null),
                Buckets::create);
        s3.withoutBucket(
                ListBucketsRequest.class,
                _ -> Permission.of("s3:ListAllMyBuckets", Permission.ANY_RESOURCE),
                Buckets::list);
        s3.on(
                HeadBucketRequest.class,
                "ListBucket",
                (call, _) ->
                        HeadBucketResponse.builder()
                                .bucketArn(BucketAccess.arn(call.bucket().name(), ""))
                                .accessPointAlias(false)
                                .bucketRegion(call.bucket().region())
                                .build());
        s3.on(
                GetBucketLocationRequest.class,
                "GetBucketLocation",
                (call, _) ->
                        GetBucketLocationResponse.builder()
                                .locationConstraint(
                                        call.bucket().region().equals(DEFAULT_REGION)
                                                ? ""
                                                : call.bucket().region())
                                .build());
        s3.on(
                DeleteBucketRequest.class,
                "DeleteBucket",
                (call, _) -> {
                    call.commit(new BucketCommands.Delete(call.bucket().ref()));
                    return DeleteBucketResponse.builder().build();
                });
    }

    private static CreateBucketResponse create(
            RequestContext context, CreateBucketRequest request) {
        String name = request.bucket();
        Errors.require(
                NAME.matcher(name).matches(),
                "InvalidBucketName",
                "The specified bucket is not valid.");
        Errors.requireSupported(
                !Boolean.TRUE.equals(request.objectLockEnabledForBucket()), "Object Lock");
        CreateBucketConfiguration configuration =
                Objects.requireNonNullElse(
                        request.createBucketConfiguration(),
                        CreateBucketConfiguration.builder().build());
        Errors.requireSupported(configuration.bucket() == null, "A directory bucket");
        String region =
                Objects.requireNonNullElse(
                        configuration.locationConstraintAsString(), context.region().region());
        Errors.require(
                AccountRegion.isRegion(region),
                "InvalidLocationConstraint",
                "The specified location-constraint is not valid");

        var settings = new HashMap<String, String>();
        settings.put(
                Setting.PUBLIC_ACCESS.name(),
                Setting.PUBLIC_ACCESS.encode(
                        PublicAccessBlockConfiguration.builder()
                                .blockPublicAcls(true)
                                .ignorePublicAcls(true)
                                .blockPublicPolicy(true)
                                .restrictPublicBuckets(true)
                                .build()));
        settings.put(
                Setting.OWNERSHIP.name(),
                Setting.OWNERSHIP.encode(
                        OwnershipControls.builder()
                                .rules(
                                        OwnershipControlsRule.builder()
                                                .objectOwnership(
                                                        Objects.requireNonNullElse(
                                                                request.objectOwnership(),
                                                                ObjectOwnership
                                                                        .BUCKET_OWNER_ENFORCED))
                                                .build())
                                .build()));
        if (!configuration.tags().isEmpty()) {
            settings.put(
                    Setting.TAGS.name(), Setting.TAGS.encode(Tags.ofBucket(configuration.tags())));
        }
        var bucket =
                new BucketRow(
                        name,
                        context.node().ids().uuid().toString(),
                        context.region().account(),
                        region,
                        context.node().clock().nowMillis(),
                        settings);
        BucketDefaults.validateAcl(bucket, request.aclAsString());

        Reply reply = context.log().commit(new BucketCommands.Create(bucket));
        // In us-east-1 S3 lets a client create its own bucket again. A stack must not adopt one
        // that way.
        if (!(Transfer.isHttp()
                && region.equals(DEFAULT_REGION)
                && reply instanceof Reply.Rejected rejected
                && rejected.code().equals(BucketCommands.ALREADY_OWNED))) {
            BucketCall.accept(reply);
        }
        return CreateBucketResponse.builder()
                .location('/' + name)
                .bucketArn(BucketAccess.arn(name, ""))
                .build();
    }

    private static ListBucketsResponse list(RequestContext context, ListBucketsRequest request) {
        String account = context.region().account();
        String prefix = Objects.toString(request.prefix(), "");
        Pages pages =
                Pages.of(
                        message -> AwsErrors.of("InvalidArgument", message),
                        10_000,
                        10_000,
                        request.maxBuckets(),
                        request.continuationToken(),
                        Arrays.asList(prefix, request.bucketRegion()));
        String last = Objects.toString(pages.<String>last(name -> name), "");
        Pages.Page<BucketRow> page =
                pages.cut(
                        context.state()
                                .get(S3State.BUCKETS)
                                .values()
                                .filter(
                                        row ->
                                                row.account().equals(account)
                                                        && row.name().compareTo(last) > 0
                                                        && row.name().startsWith(prefix))
                                .filter(
                                        row ->
                                                request.bucketRegion() == null
                                                        || row.region()
                                                                .equals(request.bucketRegion())),
                        BucketRow::name);
        return ListBucketsResponse.builder()
                .owner(owner -> owner.id(BucketCall.canonicalId(account)))
                .prefix(request.prefix())
                .continuationToken(page.nextToken())
                .buckets(
                        page.rows().stream()
                                .map(
                                        row ->
                                                Bucket.builder()
                                                        .name(row.name())
                                                        .bucketRegion(row.region())
                                                        .bucketArn(BucketAccess.arn(row.name(), ""))
                                                        .creationDate(
                                                                Instant.ofEpochSecond(
                                                                        row.createdMillis() / 1000))
                                                        .build())
                                .toList())
                .build();
    }
}
