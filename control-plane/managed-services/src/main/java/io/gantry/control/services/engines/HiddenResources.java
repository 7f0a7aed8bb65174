package io.gantry.control.services.engines;

import io.gantry.common.model.ManagedTasks;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.engines.core.EngineState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;

/** Finds the names of what databases, caches, queues and functions run on, in one account and region; pure. */
record HiddenResources(State state) {
    /** Also matches within a text, such as a tag that lists volumes, or the input of a schedule. */
    private static final Pattern EC2_ID = Pattern.compile("(sgr?|vol|snap|vpc|subnet|eni)-[0-9a-f]{17}");

    private static final Pattern ELB_ARN =
            Pattern.compile("arn:aws:elasticloadbalancing:[^/]*(?::targetgroup|/net)/([^/]+)/");

    /** Starts the id of a scalable target of Application Auto Scaling. */
    private static final String SCALABLE_SERVICE = "service/" + ManagedTasks.CLUSTER + '/';

    /** A server's security group, balancer and target group have its id as their name, which these services take. */
    private static final Set<String> TAKING_NAMES = Set.of("autoscaling", "codedeploy", "ec2", "elasticloadbalancing");

    /** The hidden resources that any member of a request names. */
    List<String> namedIn(String service, SdkPojo request) {
        var names = new ArrayList<String>();
        RequestMembers.forEachText(request, (member, text) -> {
            if (isOfEcs(member, text) || isOfElb(member, text) || (TAKING_NAMES.contains(service) && isServer(text))) {
                names.add(text);
            }
            EC2_ID.matcher(text).results().filter(this::isOfEc2).forEach(id -> names.add(id.group()));
        });
        return names;
    }

    /** Whether a permission concerns one. This finds what a request names indirectly, such as a task by its id. */
    static boolean concerns(Permission needed) {
        return ManagedTasks.owns(needed.resource())
                || needed.valuesOf("ecs:cluster").stream().anyMatch(ManagedTasks::owns)
                || !needed.valuesOf("aws:resourcetag/" + Managed.TAG).isEmpty();
    }

    private static boolean isOfEcs(String member, String text) {
        return ManagedTasks.hides(text)
                || text.startsWith(SCALABLE_SERVICE)
                || (text.equals(ManagedTasks.CLUSTER)
                        && member.toLowerCase(Locale.ROOT).contains("cluster"));
    }

    private boolean isOfEc2(MatchResult id) {
        ResourceType<?> type = Ec2State.TYPES.get(id.group(1));
        Resource<?> row = type == null ? null : type.find(state, id.group());
        return row != null && !Managed.isVisible(row);
    }

    private boolean isOfElb(String member, String text) {
        if (member.equals("DNSName")) {
            String name = text.toLowerCase(Locale.ROOT).replaceAll("^dualstack\\.|\\.$", "");
            return ElbState.BALANCERS
                    .list(state, "")
                    .anyMatch(row -> !Managed.isVisible(row)
                            && name.equalsIgnoreCase(row.model().balancer().dnsName()));
        }
        Matcher arn = ELB_ARN.matcher(text);
        return arn.lookingAt() && isServer(arn.group(1));
    }

    private boolean isServer(String name) {
        return EngineState.SERVERS.find(state, name) != null;
    }
}
