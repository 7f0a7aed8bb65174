package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.PAGING;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.api.ServiceApi;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Cipher;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeSslPoliciesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeSslPoliciesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SslPolicy;

/**
 * Serves the security policies of listeners. They have the names of AWS, and are described as the data plane applies
 * them.
 */
final class SslPolicies {
    private static final String DEFAULT = "ELBSecurityPolicy-2016-08";
    private static final List<String> NAMES = Stream.of(
                    "2015-05",
                    "2016-08",
                    "TLS-1-0-2015-04",
                    "TLS-1-1-2017-01",
                    "TLS-1-2-2017-01",
                    "TLS-1-2-Ext-2018-06",
                    "FS-2018-06",
                    "FS-1-1-2019-08",
                    "FS-1-2-2019-08",
                    "FS-1-2-Res-2019-08",
                    "FS-1-2-Res-2020-10",
                    "TLS13-1-0-2021-06",
                    "TLS13-1-1-2021-06",
                    "TLS13-1-2-2021-06",
                    "TLS13-1-2-Res-2021-06",
                    "TLS13-1-2-Ext1-2021-06",
                    "TLS13-1-2-Ext2-2021-06",
                    "TLS13-1-3-2021-06",
                    "TLS13-1-0-PQ-2025-09",
                    "TLS13-1-2-PQ-2025-09",
                    "TLS13-1-2-Res-PQ-2025-09",
                    "TLS13-1-2-Ext1-PQ-2025-09",
                    "TLS13-1-2-Ext2-PQ-2025-09",
                    "TLS13-1-3-PQ-2025-09")
            .map(suffix -> "ELBSecurityPolicy-" + suffix)
            .toList();
    private static final List<String> TLS13_CIPHERS =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
    private static final List<String> TLS12_CIPHERS = List.of(
            "ECDHE-ECDSA-AES128-GCM-SHA256",
            "ECDHE-RSA-AES128-GCM-SHA256",
            "ECDHE-ECDSA-AES256-GCM-SHA384",
            "ECDHE-RSA-AES256-GCM-SHA384",
            "ECDHE-ECDSA-CHACHA20-POLY1305",
            "ECDHE-RSA-CHACHA20-POLY1305");

    private SslPolicies() {}

    static void declare(ServiceApi service) {
        service.read(DescribeSslPoliciesRequest.class, (_, request) -> describe(request))
                .action("elasticloadbalancing:DescribeSSLPolicies")
                .withoutEffect("LoadBalancerType");
    }

    /** The name of a policy that exists; that of the default policy for null. */
    static String resolve(@Nullable String name) {
        if (name != null && !NAMES.contains(name)) {
            throw AwsErrors.of(
                    "SSLPolicyNotFound",
                    "SSL policy '%s' not found; DescribeSSLPolicies lists those that Gantry supports".formatted(name));
        }
        return name == null ? DEFAULT : name;
    }

    private static DescribeSslPoliciesResponse describe(DescribeSslPoliciesRequest request) {
        List<String> names = request.names().isEmpty() ? NAMES : request.names();
        var page = PAGING.page(request, names.stream().distinct().map(SslPolicies::resolve), name -> name);
        return DescribeSslPoliciesResponse.builder()
                .sslPolicies(page.map(SslPolicies::policy))
                .nextMarker(page.nextToken())
                .build();
    }

    private static SslPolicy policy(String name) {
        boolean onlyTls13 = name.contains("TLS13-1-3");
        List<String> ciphers = onlyTls13
                ? TLS13_CIPHERS
                : Stream.concat(TLS13_CIPHERS.stream(), TLS12_CIPHERS.stream()).toList();
        return SslPolicy.builder()
                .name(name)
                .sslProtocols(onlyTls13 ? List.of("TLSv1.3") : List.of("TLSv1.2", "TLSv1.3"))
                .ciphers(IntStream.range(0, ciphers.size())
                        .mapToObj(i -> Cipher.builder()
                                .name(ciphers.get(i))
                                .priority(i + 1)
                                .build())
                        .toList())
                .supportedLoadBalancerTypes("application", "network")
                .build();
    }
}
