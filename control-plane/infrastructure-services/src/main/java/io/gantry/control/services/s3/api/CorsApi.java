package io.gantry.control.services.s3.api;

import java.util.List;
import java.util.Set;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.CORSConfiguration;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.DeleteBucketCorsRequest;
import software.amazon.awssdk.services.s3.model.GetBucketCorsRequest;
import software.amazon.awssdk.services.s3.model.GetBucketCorsResponse;
import software.amazon.awssdk.services.s3.model.PutBucketCorsRequest;

/** Validates and stores a bucket's CORS rules. */
final class CorsApi {

    private static final int MAX_RULES = 100;
    private static final int MAX_JSON_LENGTH = 64 << 10;
    private static final Set<String> METHODS = Set.of("GET", "PUT", "HEAD", "POST", "DELETE");
    private static final String INVALID = "InvalidRequest";

    private CorsApi() {}

    static void declare(S3Operations s3) {
        s3.read(GetBucketCorsRequest.class, CorsApi::get).action("s3:GetBucketCORS");
        s3.writeVoid(PutBucketCorsRequest.class, CorsApi::put).action("s3:PutBucketCORS");
        s3.writeVoid(DeleteBucketCorsRequest.class, (call, _) -> Setting.CORS.put(call, null))
                .action("s3:PutBucketCORS");
    }

    private static SdkPojo get(BucketCall call, GetBucketCorsRequest request) {
        CORSConfiguration stored = Setting.CORS
                .of(call.bucket())
                .orElseThrow(() -> BucketSettings.missing("NoSuchCORSConfiguration", "CORS configuration"));
        return GetBucketCorsResponse.builder().corsRules(stored.corsRules()).build();
    }

    private static void put(BucketCall call, PutBucketCorsRequest request) {
        List<CORSRule> rules = request.corsConfiguration().corsRules();
        Errors.require(
                !rules.isEmpty() && rules.size() <= MAX_RULES,
                "MalformedXML",
                "A CORS configuration has 1 to 100 rules.");
        String json = Setting.CORS.encode(request.corsConfiguration());
        Errors.require(
                json.length() <= MAX_JSON_LENGTH,
                "MaxMessageLengthExceeded",
                "The CORS configuration is larger than 64 KiB.");
        rules.forEach(CorsApi::validate);
        call.configure(Setting.CORS.name(), json);
    }

    private static void validate(CORSRule rule) {
        Errors.require(
                !rule.allowedMethods().isEmpty() && !rule.allowedOrigins().isEmpty(),
                "MalformedXML",
                "A CORS rule needs an AllowedMethod and an AllowedOrigin.");
        for (String method : rule.allowedMethods()) {
            Errors.require(
                    METHODS.contains(method),
                    INVALID,
                    "The AllowedMethod " + method + " is not GET, PUT, HEAD, POST or DELETE.");
        }
        rule.allowedOrigins().forEach(origin -> validatePattern("AllowedOrigin", origin));
        rule.allowedHeaders().forEach(header -> validatePattern("AllowedHeader", header));
        for (String header : rule.exposeHeaders()) {
            Errors.require(
                    !Attributes.headerValue(header).contains("*"),
                    INVALID,
                    "The ExposeHeader " + header + " cannot have a wildcard.");
        }
    }

    private static void validatePattern(String element, String pattern) {
        Errors.require(
                pattern.indexOf('*') == pattern.lastIndexOf('*'),
                INVALID,
                "The " + element + " " + pattern + " has more than one wildcard.");
    }
}
