package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.CreateBucketRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketCorsRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketLifecycleRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketOwnershipControlsRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.PutBucketAclRequest;
import software.amazon.awssdk.services.s3.model.PutBucketCorsRequest;
import software.amazon.awssdk.services.s3.model.PutBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.PutBucketLifecycleConfigurationRequest;
import software.amazon.awssdk.services.s3.model.PutBucketOwnershipControlsRequest;
import software.amazon.awssdk.services.s3.model.PutBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.PutBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.PutBucketVersioningRequest;
import software.amazon.awssdk.services.s3.model.PutPublicAccessBlockRequest;
import software.amazon.awssdk.services.s3.model.Tagging;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The resource types of S3. */
final class S3Types {
    static final String NO_BUCKET = "NoSuchBucket";

    private static final Map<String, Boolean> BLOCK_ALL = Map.of(
            "BlockPublicAcls",
            true,
            "BlockPublicPolicy",
            true,
            "IgnorePublicAcls",
            true,
            "RestrictPublicBuckets",
            true);
    private static final String[] FILTERS = {"Prefix", "Tags", "ObjectSizeGreaterThan", "ObjectSizeLessThan"};

    private S3Types() {}

    static List<ResourceHandler> all() {
        return List.of(bucket(), bucketPolicy());
    }

    private static ResourceHandler bucket() {
        return ResourceHandler.of("AWS::S3::Bucket")
                .model(PutBucketVersioningRequest::builder)
                .model(PutPublicAccessBlockRequest::builder)
                .model(PutBucketOwnershipControlsRequest::builder)
                .model(PutBucketEncryptionRequest::builder)
                .model(PutBucketLifecycleConfigurationRequest::builder)
                .model(PutBucketCorsRequest::builder)
                .lowerCaseName("BucketName", 63)
                .tags("Tags")
                .properties("AccessControl", "BucketEncryption", "ObjectLockEnabled")
                .withoutEffect(
                        "AccelerateConfiguration",
                        "AnalyticsConfigurations",
                        "IntelligentTieringConfigurations",
                        "MetricsConfigurations")
                .normalize(S3Types::normalizeBucket)
                .notReplacedBy("ObjectLockEnabled")
                .create(S3Types::createBucket)
                .configure(S3Types::configureBucket)
                .delete(context -> context.call(DeleteBucketRequest.builder().bucket(context.id())), NO_BUCKET)
                .build();
    }

    private static Properties normalizeBucket(Properties bucket) {
        return bucket.change("BucketEncryption", S3Types::normalizeEncryption)
                .renamed("BucketEncryption", "ServerSideEncryptionConfiguration")
                .change("CorsConfiguration", cors -> cors.change("CorsRules", S3Types::corsRule))
                .change("LifecycleConfiguration", S3Types::normalizeLifecycle);
    }

    private static Properties normalizeEncryption(Properties encryption) {
        return encryption
                .change(
                        "ServerSideEncryptionConfiguration",
                        rule -> rule.renamed("ServerSideEncryptionByDefault", "ApplyServerSideEncryptionByDefault"))
                .renamed("ServerSideEncryptionConfiguration", "Rules");
    }

    private static Properties normalizeLifecycle(Properties lifecycle) {
        return lifecycle.without("TransitionDefaultMinimumObjectSize").change("Rules", S3Types::lifecycleRule);
    }

    private static Properties corsRule(Properties rule) {
        return rule.renamed("ExposedHeaders", "ExposeHeaders").renamed("MaxAge", "MaxAgeSeconds");
    }

    /** Groups a rule's flat properties as the API does. */
    private static Properties lifecycleRule(Properties given) {
        Properties rule = given.renamed("TagFilters", "Tags");
        Properties filter = rule.only(FILTERS);
        Properties expiration = rule.only("ExpirationDate", "ExpirationInDays", "ExpiredObjectDeleteMarker")
                .renamed("ExpirationDate", "Date")
                .renamed("ExpirationInDays", "Days");
        rule = rule.without(FILTERS)
                .without("ExpirationDate", "ExpirationInDays", "ExpiredObjectDeleteMarker")
                .with(
                        "Filter",
                        filter.without("Prefix").equals(Properties.EMPTY)
                                ? filter
                                : Properties.EMPTY.with("And", filter));
        if (!expiration.equals(Properties.EMPTY)) {
            rule = rule.with("Expiration", expiration);
        }
        if (rule.has("NoncurrentVersionExpirationInDays")) {
            rule = rule.with(
                    "NoncurrentVersionExpiration",
                    Properties.EMPTY.with("NoncurrentDays", rule.integer("NoncurrentVersionExpirationInDays")));
        }
        for (String single : List.of("Transition", "NoncurrentVersionTransition")) {
            if (rule.has(single)) {
                rule = rule.with(single + 's', List.of(rule.object(single)));
            }
        }
        return rule.without("NoncurrentVersionExpirationInDays", "Transition", "NoncurrentVersionTransition")
                .change(
                        "Transitions",
                        each -> each.renamed("TransitionDate", "Date").renamed("TransitionInDays", "Days"))
                .change("NoncurrentVersionTransitions", each -> each.renamed("TransitionInDays", "NoncurrentDays"));
    }

    private static String createBucket(ResourceContext context) {
        String name = context.properties().required("BucketName");
        context.call(CreateBucketRequest.builder()
                .bucket(name)
                .objectLockEnabledForBucket(context.properties().flag("ObjectLockEnabled", false)));
        context.attributes().setAll(attributes(name, context.stack().region().region()));
        return name;
    }

    static ObjectNode attributes(String name, String region) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("Arn", "arn:aws:s3:::" + name)
                .put("DomainName", name + ".s3.amazonaws.com")
                .put("DualStackDomainName", name + ".s3.dualstack." + region + ".amazonaws.com")
                .put("RegionalDomainName", name + ".s3." + region + ".amazonaws.com")
                .put("WebsiteURL", "http://" + name + ".s3-website-" + region + ".amazonaws.com");
    }

    private static void configureBucket(ResourceContext context) {
        String name = context.id();
        Properties bucket = context.properties();
        if (context.isUpdate() && bucket.flag("ObjectLockEnabled", false)) {
            throw new ResourceException("Object Lock is not supported by Gantry.");
        }
        context.putOrDelete(
                "VersioningConfiguration",
                PutBucketVersioningRequest.builder().bucket(name),
                PutBucketVersioningRequest.builder()
                        .bucket(name)
                        .versioningConfiguration(each -> each.status(BucketVersioningStatus.SUSPENDED)));
        context.putOrDelete(
                "PublicAccessBlockConfiguration",
                PutPublicAccessBlockRequest.builder().bucket(name),
                Properties.EMPTY
                        .with("PublicAccessBlockConfiguration", BLOCK_ALL)
                        .into(PutPublicAccessBlockRequest.builder().bucket(name)));
        context.putOrDelete(
                "OwnershipControls",
                PutBucketOwnershipControlsRequest.builder().bucket(name),
                DeleteBucketOwnershipControlsRequest.builder().bucket(name));
        context.putOrDelete(
                "ServerSideEncryptionConfiguration",
                PutBucketEncryptionRequest.builder().bucket(name),
                DeleteBucketEncryptionRequest.builder().bucket(name));
        context.putOrDelete(
                "LifecycleConfiguration",
                PutBucketLifecycleConfigurationRequest.builder().bucket(name),
                DeleteBucketLifecycleRequest.builder().bucket(name));
        context.putOrDelete(
                "CorsConfiguration",
                PutBucketCorsRequest.builder().bucket(name),
                DeleteBucketCorsRequest.builder().bucket(name));
        if (context.changed("AccessControl")
                && !bucket.text("AccessControl", "Private").equals("Private")) {
            String acl = bucket.required("AccessControl")
                    .replaceAll("(?<=.)(?=[A-Z])", "-")
                    .toLowerCase(Locale.ROOT);
            context.call(PutBucketAclRequest.builder().bucket(name).acl(acl));
        }
        if (context.changed("Tags")) {
            context.call(
                    bucket.has("Tags")
                            ? PutBucketTaggingRequest.builder()
                                    .bucket(name)
                                    .tagging(bucket.renamed("Tags", "TagSet")
                                            .into(Tagging.builder())
                                            .build())
                            : DeleteBucketTaggingRequest.builder().bucket(name));
        }
    }

    private static ResourceHandler bucketPolicy() {
        return ResourceHandler.of("AWS::S3::BucketPolicy")
                .properties("Bucket", "PolicyDocument")
                .create(context -> {
                    String bucket = context.properties().required("Bucket");
                    if (context.callIgnoring(
                            GetBucketPolicyRequest.builder().bucket(bucket), "NoSuchBucketPolicy", "AccessDenied")) {
                        throw new ResourceException("The bucket policy already exists on bucket %s.".formatted(bucket));
                    }
                    return bucket;
                })
                .configure(context -> context.call(PutBucketPolicyRequest.builder()
                        .bucket(context.id())
                        .policy(context.properties().document("PolicyDocument"))))
                .delete(
                        context ->
                                context.call(DeleteBucketPolicyRequest.builder().bucket(context.id())),
                        NO_BUCKET)
                .build();
    }
}
