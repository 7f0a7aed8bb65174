import type { Service } from "@aws-sdk/client-ecs";
import type { Listener, LoadBalancer, Rule } from "@aws-sdk/client-elastic-load-balancing-v2";
import { useQuery } from "@tanstack/react-query";
import { allPages, call } from "../../api/calls";
import type { Wire } from "../../api/models";

/** How requests reach a service. */
export interface Routing {
    balancers: Wire<LoadBalancer>[];
    /** URLs, or `host:port` for listeners that are not HTTP. */
    addresses: string[];
    /** The ARNs of each target group and its balancer. */
    pairs: [group: string, balancer: string][];
    /** Each target group's percentage in the first rule that forwards to the service. */
    weights: Record<string, number>;
}

export function targetGroupsOf(service: Wire<Service>): string[] {
    const arns = [service, ...(service.taskSets ?? [])]
        .flatMap((each) => each.loadBalancers ?? [])
        .flatMap((each) => [each.targetGroupArn ?? [], each.advancedConfiguration?.alternateTargetGroupArn ?? []]);
    return [...new Set(arns.flat())];
}

function forwards(rule: Rule): [group: string, percent: number][] {
    const action = rule.Actions?.find((each) => each.Type === "forward");
    const groups = action?.ForwardConfig?.TargetGroups ?? [{ TargetGroupArn: action?.TargetGroupArn }];
    const total = groups.reduce((sum, each) => sum + (each.Weight ?? 1), 0) || 1;
    return groups.map((each) => [each.TargetGroupArn ?? "", (100 * (each.Weight ?? 1)) / total]);
}

function address(balancer: Wire<LoadBalancer>, listener: Listener, rule: Rule): string {
    const values = (field: string) =>
        rule.Conditions?.filter((each) => each.Field === field).flatMap(
            (each) => (each.HostHeaderConfig ?? each.PathPatternConfig ?? each).Values ?? [],
        );
    const host = values("host-header")?.find((each) => !/[*?]/.test(each)) ?? balancer.DNSName;
    const scheme = listener.Protocol?.toLowerCase();
    if (scheme !== "http" && scheme !== "https") return `${host}:${listener.Port}`;
    const port = listener.Port === (scheme === "http" ? 80 : 443) ? "" : `:${listener.Port}`;
    const prefix = /^\/[^*?]+/.exec(values("path-pattern")?.[0] ?? "")?.[0] ?? "";
    return `${scheme}://${host}${port}${prefix}`;
}

async function rulesOf(balancer: Wire<LoadBalancer>) {
    const { Listeners = [] } = await call("elasticloadbalancing", "describeListeners", {
        LoadBalancerArn: balancer.LoadBalancerArn,
    });
    const rules = Listeners.map(async (listener) => {
        const all: Rule[] =
            balancer.Type === "application"
                ? await allPages((Marker) =>
                      call("elasticloadbalancing", "describeRules", { ListenerArn: listener.ListenerArn, Marker }).then(
                          (page) => [page.Rules, page.NextMarker],
                      ),
                  )
                : [{ Actions: listener.DefaultActions }];
        return all.map((rule) => ({ address: address(balancer, listener, rule), groups: forwards(rule) }));
    });
    return (await Promise.all(rules)).flat();
}

async function routing(groups: string[]): Promise<Routing> {
    const none = { balancers: [], addresses: [], pairs: [], weights: {} };
    if (groups.length === 0) return none;
    const { TargetGroups = [] } = await call("elasticloadbalancing", "describeTargetGroups", {
        TargetGroupArns: groups,
    });
    const pairs = TargetGroups.flatMap((group) =>
        (group.LoadBalancerArns ?? []).map((arn): [string, string] => [group.TargetGroupArn ?? "", arn]),
    );
    if (pairs.length === 0) return none;
    const { LoadBalancers: balancers = [] } = await call("elasticloadbalancing", "describeLoadBalancers", {
        LoadBalancerArns: [...new Set(pairs.map(([, arn]) => arn))],
    });
    const rules = (await Promise.all(balancers.map(rulesOf)))
        .flat()
        .filter((rule) => rule.groups.some(([arn]) => groups.includes(arn)));
    const addresses = [...new Set(rules.map((rule) => rule.address))];
    return { balancers, addresses, pairs, weights: Object.fromEntries(rules[0]?.groups ?? []) };
}

export function useRouting(service: Wire<Service>) {
    const groups = targetGroupsOf(service);
    return useQuery({ queryKey: ["elasticloadbalancing", "routing", groups], queryFn: () => routing(groups) });
}

/** The health of all targets in some target groups. */
export function useTargets(groups: string[]) {
    return useQuery({
        queryKey: ["elasticloadbalancing", "targets", groups],
        queryFn: async () => {
            const replies = await Promise.all(
                groups.map((TargetGroupArn) =>
                    call("elasticloadbalancing", "describeTargetHealth", { TargetGroupArn }),
                ),
            );
            return replies.flatMap((reply) => reply.TargetHealthDescriptions ?? []);
        },
    });
}
