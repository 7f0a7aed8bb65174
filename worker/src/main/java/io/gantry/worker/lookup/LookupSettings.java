package io.gantry.worker.lookup;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints and directories for lookups. Without an endpoint, secrets come from the worker's own control plane and
 * the rest from AWS's public endpoint of the region.
 *
 * @param region of whatever does not name its own
 * @param environmentFiles directories whose files containers may take their variables from
 * @param sharesAwsCredentials whether lookups for tasks may use the AWS credentials of the worker's machine
 */
public record LookupSettings(
        String region,
        @Nullable URI secretsManager,
        @Nullable URI s3,
        @Nullable URI ecr,
        List<Path> environmentFiles,
        boolean sharesAwsCredentials) {
    public LookupSettings {
        environmentFiles = List.copyOf(environmentFiles);
    }

    URI secretsManager(String ofRegion) {
        return secretsManager == null ? amazon("secretsmanager", ofRegion) : secretsManager;
    }

    URI s3(String ofRegion) {
        return s3 == null ? amazon("s3", ofRegion) : s3;
    }

    URI ecr(String ofRegion) {
        return ecr == null ? amazon("api.ecr", ofRegion) : ecr;
    }

    static boolean isAmazon(URI endpoint) {
        return String.valueOf(endpoint.getHost()).matches("(?i).*\\.(amazonaws\\.com(\\.cn)?|api\\.aws)");
    }

    static URI amazon(String service, String region) {
        String suffix = region.startsWith("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
        return URI.create("https://%s.%s.%s".formatted(service, region, suffix));
    }
}
