package io.gantry.launcher.lab;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.QueryReply;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.text.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.Service;

/** Finds the URL of the load balancer in front of a service. */
final class BalancerUrl {
    private static final Map<String, String> SCHEMES =
            Map.of("HTTP", "http", "TCP", "http", "TCP_UDP", "http", "HTTPS", "https", "TLS", "https");

    private BalancerUrl() {}

    /** Without a path. Of the listeners that forward to the service, it takes the lowest port. */
    static String of(Environment environment, String name) {
        ApiClient api = environment.remote().api();
        Service service = environment.remote().reader().service(environment.cluster(), name);
        for (LoadBalancer binding : service == null ? List.<LoadBalancer>of() : service.loadBalancers()) {
            // After a blue/green deployment either group may have the traffic.
            List<String> groups = Stream.of(
                            binding.targetGroupArn(),
                            binding.advancedConfiguration() == null
                                    ? null
                                    : binding.advancedConfiguration().alternateTargetGroupArn())
                    .filter(Objects::nonNull)
                    .toList();
            for (String group : groups) {
                QueryReply described = api.callElb("DescribeTargetGroups", Map.of("TargetGroupArns.member.1", group));
                String balancer = described.first("LoadBalancerArns").strip();
                String url = balancer.isEmpty() ? null : url(api, balancer, group);
                if (url != null) {
                    return url;
                }
            }
        }
        throw new Failure("No load balancer forwards to service %s. Set url in the experiment.".formatted(name));
    }

    private static @Nullable String url(ApiClient api, String balancer, String group) {
        String host = api.callElb("DescribeLoadBalancers", Map.of("LoadBalancerArns.member.1", balancer))
                .first("DNSName");
        var urls = new TreeMap<Integer, String>();
        NodeList listeners = api.callElb("DescribeListeners", Map.of("LoadBalancerArn", balancer))
                .document()
                .getElementsByTagName("ListenerArn");
        for (int i = 0; i < listeners.getLength(); i++) {
            Node listener = listeners.item(i).getParentNode();
            String scheme = SCHEMES.get(child(listener, "Protocol"));
            if (scheme != null && forwards(api, listener, group)) {
                int port = Integer.parseInt(child(listener, "Port"));
                boolean standard = port == (scheme.equals("http") ? 80 : 443);
                urls.put(port, scheme + "://" + host + (standard ? "" : ":" + port));
            }
        }
        return urls.isEmpty() ? null : urls.firstEntry().getValue();
    }

    private static boolean forwards(ApiClient api, Node listener, String group) {
        return child(listener, "DefaultActions").contains(group)
                || api.callElb("DescribeRules", Map.of("ListenerArn", child(listener, "ListenerArn")))
                        .all("TargetGroupArn")
                        .contains(group);
    }

    /** Only a direct child: a redirect action has a port and a protocol too. */
    private static String child(Node parent, String name) {
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeName().equals(name)) {
                return child.getTextContent();
            }
        }
        return "";
    }
}
