package io.gantry.control.services.s3.api;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.s3.core.BucketCommands;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.S3State;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CreateBucketConfiguration;
import software.amazon.awssdk.services.s3.model.CreateBucketRequest;
import software.amazon.awssdk.services.s3.model.CreateBucketResponse;
import software.amazon.awssdk.services.s3.model.DeleteBucketRequest;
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
            Pattern.compile("(?!.*\\.\\.)(?!\\d+(\\.\\d+){3}$)(?!xn--)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    private static final Paging PAGING = new Paging(10_000, new ErrorType("InvalidArgument"));

    /** A bucket of the caller's account and region. Requests to S3 itself reach others too. */
    static final ApiResource<BucketRow> BUCKET = new ApiResource<>(
                    "s3:bucket",
                    "",
                    Buckets::find,
                    scope -> owned(scope, scope.root().get(S3State.BUCKETS).values()),
                    _ -> Errors.of(S3State.NO_BUCKET))
            .arnWithoutRegion()
            .arnWithoutAccount()
            .namedBy("Bucket")
            .tags(TaggingApi.RULES);

    private Buckets() {}

    static void declare(S3Operations s3) {
        s3.withoutBucket(CreateBucketRequest.class, Operation.Level.WRITE, Buckets::create)
                .creates(BUCKET)
                .tagsIn("CreateBucketConfiguration.Tags")
                .rejects("CreateBucketConfiguration.Bucket")
                .withoutEffect("BucketNamespace");
        s3.withoutBucket(ListBucketsRequest.class, Operation.Level.READ, Buckets::list)
                .action("s3:ListAllMyBuckets");
        s3.read(HeadBucketRequest.class, Buckets::head).action("s3:ListBucket");
        s3.read(GetBucketLocationRequest.class, Buckets::getLocation);
        s3.writeVoid(
                DeleteBucketRequest.class,
                (call, _) -> call.commit(new BucketCommands.Delete(call.bucket().ref())));
    }

    private static SdkPojo head(BucketCall call, HeadBucketRequest request) {
        return HeadBucketResponse.builder()
                .bucketArn(BucketAccess.arn(call.bucket().name(), ""))
                .accessPointAlias(false)
                .bucketRegion(call.bucket().region())
                .build();
    }

    private static SdkPojo getLocation(BucketCall call, GetBucketLocationRequest request) {
        return GetBucketLocationResponse.builder()
                .locationConstraint(
                        call.bucket().region().equals(DEFAULT_REGION)
                                ? ""
                                : call.bucket().region())
                .build();
    }

    private static CreateBucketResponse create(RequestContext context, CreateBucketRequest request) {
        String name = request.bucket();
        Errors.require(NAME.matcher(name).matches(), "InvalidBucketName", "The specified bucket is not valid.");

        CreateBucketConfiguration configuration = Objects.requireNonNullElse(
                request.createBucketConfiguration(),
                CreateBucketConfiguration.builder().build());

        String region = Objects.requireNonNullElse(
                configuration.locationConstraintAsString(), context.region().region());
        Errors.require(
                AccountRegion.isRegion(region),
                "InvalidLocationConstraint",
                "The specified location-constraint is not valid",
                Map.of("LocationConstraint", region));

        var settings = new HashMap<String, String>();
        settings.put(
                Setting.PUBLIC_ACCESS.name(),
                Setting.PUBLIC_ACCESS.encode(PublicAccessBlockConfiguration.builder()
                        .blockPublicAcls(true)
                        .ignorePublicAcls(true)
                        .blockPublicPolicy(true)
                        .restrictPublicBuckets(true)
                        .build()));
        settings.put(
                Setting.OWNERSHIP.name(),
                Setting.OWNERSHIP.encode(OwnershipControls.builder()
                        .rules(OwnershipControlsRule.builder()
                                .objectOwnership(Objects.requireNonNullElse(
                                        request.objectOwnership(), ObjectOwnership.BUCKET_OWNER_ENFORCED))
                                .build())
                        .build()));
        if (!configuration.tags().isEmpty()) {
            settings.put(Setting.TAGS.name(), Setting.TAGS.encode(TaggingApi.ofBucket(configuration.tags(), Map.of())));
        }
        var bucket = new BucketRow(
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

    private static SdkPojo list(RequestContext context, ListBucketsRequest request) {
        String account = context.region().account();
        String prefix = Objects.toString(request.prefix(), "");
        String region = request.bucketRegion();
        Stream<BucketRow> rows = context.state()
                .get(S3State.BUCKETS)
                .values()
                .filter(row -> row.account().equals(account) && row.name().startsWith(prefix))
                .filter(row -> region == null || row.region().equals(region));
        var page = PAGING.page(request, rows, BucketRow::name);
        return ListBucketsResponse.builder()
                .owner(owner -> owner.id(BucketCall.canonicalId(account)))
                .prefix(request.prefix())
                .continuationToken(page.nextToken())
                .buckets(page.map(Buckets::describe))
                .build();
    }

    private static Bucket describe(BucketRow row) {
        return Bucket.builder()
                .name(row.name())
                .bucketRegion(row.region())
                .bucketArn(BucketAccess.arn(row.name(), ""))
                .creationDate(Instant.ofEpochSecond(row.createdMillis() / 1000))
                .build();
    }

    private static @Nullable Resource<BucketRow> find(Scope scope, String name) {
        BucketRow row = scope.root().get(S3State.BUCKETS).get(name);
        return owned(scope, Stream.ofNullable(row)).findAny().orElse(null);
    }

    private static Stream<Resource<BucketRow>> owned(Scope scope, Stream<BucketRow> rows) {
        return rows.filter(row -> row.owner().equals(scope.region()))
                .map(row -> Resource.of(row.name(), row).withTags(TaggingApi.tagsOf(row)));
    }
}
