import type { Action, Listener, RuleCondition, TargetGroup } from "@aws-sdk/client-elastic-load-balancing-v2";
import { useParams } from "wouter";
import { allPages, call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { useCall } from "../../api/queries";
import { Listing } from "../../components/Listing";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";

const groupName = (arn: string | undefined) => arn?.split("/")[1];

function conditionText(condition: Wire<RuleCondition>): string {
    const config = condition.HostHeaderConfig ?? condition.PathPatternConfig ?? condition.HttpHeaderConfig;
    const values = [
        ...((config ?? condition.HttpRequestMethodConfig ?? condition.SourceIpConfig ?? condition).Values ?? []),
        ...((config ?? condition).RegexValues ?? []),
        ...(condition.QueryStringConfig?.Values?.map(({ Key, Value }) => `${Key ?? "*"}=${Value}`) ?? []),
    ];
    return `${condition.HttpHeaderConfig?.HttpHeaderName ?? condition.Field} is ${values.join(" or ")}`;
}

function actionText({
    Type,
    TargetGroupArn,
    ForwardConfig,
    RedirectConfig: to,
    FixedResponseConfig,
}: Wire<Action>): string {
    if (to) return `redirect to ${to.Protocol}://${to.Host}:${to.Port}${to.Path}`;
    if (FixedResponseConfig) return `answer ${FixedResponseConfig.StatusCode}`;
    const groups = ForwardConfig?.TargetGroups ?? [{ TargetGroupArn }];
    const total = groups.reduce((sum, { Weight = 1 }) => sum + Weight, 0) || 1;
    return `${Type} to ${groups.map(({ TargetGroupArn, Weight = 1 }) => `${groupName(TargetGroupArn)} (${+((Weight * 100) / total).toFixed(1)} %)`).join(", ")}`;
}

function Rules({ listener: { ListenerArn, Protocol, Port } }: { listener: Wire<Listener> }) {
    return (
        <Listing
            title={`Listener ${Protocol}:${Port}`}
            label={`rules of port ${Port}`}
            source={["elasticloadbalancing", "rules", ListenerArn]}
            id={(rule) => rule.Priority}
            empty="It has no rules."
            load={() =>
                allPages((Marker) =>
                    call("elasticloadbalancing", "describeRules", { ListenerArn, Marker }).then((page) => [
                        page.Rules,
                        page.NextMarker,
                    ]),
                )
            }
            columns={{
                Priority: (rule) => rule.Priority,
                If: (rule) => rule.Conditions?.map(conditionText).join(", and ") || "no other rule matches",
                Then: (rule) => rule.Actions?.map(actionText).join(", "),
            }}
        />
    );
}

function Targets({ group: { TargetGroupArn, TargetGroupName } }: { group: Wire<TargetGroup> }) {
    return (
        <Listing
            title={`Target group ${TargetGroupName}`}
            label={`targets of ${TargetGroupName}`}
            source={["elasticloadbalancing", "targets", TargetGroupArn]}
            id={({ Target }) => `${Target?.Id}:${Target?.Port}`}
            empty="No target is registered."
            load={async () =>
                (await call("elasticloadbalancing", "describeTargetHealth", { TargetGroupArn }))
                    .TargetHealthDescriptions
            }
            columns={{
                Target: ({ Target }) => `${Target?.Id}:${Target?.Port}`,
                Health: ({ TargetHealth }) => <Status of={TargetHealth?.State} />,
                Reason: ({ TargetHealth }) => TargetHealth?.Description,
            }}
        />
    );
}

export default function Balancer() {
    const { name = "" } = useParams<{ name: string }>();
    const query = useCall("elasticloadbalancing", "describeLoadBalancers", { Names: [name] });
    const balancer = query.data?.LoadBalancers?.[0];
    const own = balancer && { LoadBalancerArn: balancer.LoadBalancerArn };
    const listeners = useCall("elasticloadbalancing", "describeListeners", own);
    const groups = useCall("elasticloadbalancing", "describeTargetGroups", own);
    return (
        <Page title={name} parents={[["Load balancers", "/balancers"]]} status={<Status of={balancer?.State?.Code} />}>
            <Loaded query={query}>
                {() => (
                    <>
                        <Section>
                            <Facts
                                of={{
                                    Address: balancer?.DNSName,
                                    Type: balancer?.Type,
                                    Scheme: balancer?.Scheme,
                                    Created: <Time at={balancer?.CreatedTime} />,
                                    VPC: balancer?.VpcId,
                                    Zones: balancer?.AvailabilityZones?.map((zone) => zone.ZoneName).join(", "),
                                    "Security groups": balancer?.SecurityGroups?.join(", "),
                                    "Reason for its state": balancer?.State?.Reason,
                                }}
                            />
                        </Section>
                        <Loaded query={listeners}>
                            {({ Listeners }) =>
                                Listeners?.map((listener) => <Rules key={listener.ListenerArn} listener={listener} />)
                            }
                        </Loaded>
                        <Loaded query={groups}>
                            {({ TargetGroups }) =>
                                TargetGroups?.map((group) => <Targets key={group.TargetGroupArn} group={group} />)
                            }
                        </Loaded>
                    </>
                )}
            </Loaded>
        </Page>
    );
}
