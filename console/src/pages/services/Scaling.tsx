import type { ScalingPolicy } from "@aws-sdk/client-application-auto-scaling";
import type { Service } from "@aws-sdk/client-ecs";
import { Divider, Text } from "@mantine/core";
import { AddScalingPolicy, DeleteScalingPolicy } from "../../actions";
import type { Wire } from "../../api/models";
import { useCall } from "../../api/queries";
import { DataTable } from "../../components/DataTable";
import { shortName } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Section } from "../../components/Page";
import { Time } from "../../components/Status";

const MAX_ACTIVITIES = 4;

const target = (service: Wire<Service>) => ({
    ServiceNamespace: "ecs" as const,
    ResourceId: `service/${shortName(service.clusterArn)}/${service.serviceName}`,
});

export function useScalingActivities(service: Wire<Service>) {
    return (
        useCall("application-autoscaling", "describeScalingActivities", target(service)).data?.ScalingActivities ?? []
    );
}

function rule(policy: Wire<ScalingPolicy>): string {
    const tracking = policy.TargetTrackingScalingPolicyConfiguration;
    if (!tracking) {
        const kind = policy.PolicyType === "StepScaling" ? "Step scaling" : "Predictive scaling";
        return [kind, ...(policy.Alarms ?? []).map((alarm) => alarm.AlarmName)].join(", ");
    }
    const metric =
        tracking.PredefinedMetricSpecification?.PredefinedMetricType ??
        tracking.CustomizedMetricSpecification?.MetricName ??
        "a metric expression";
    return `Keep ${metric} at ${tracking.TargetValue}`;
}

export function Scaling({ service }: { service: Wire<Service> }) {
    const { ServiceNamespace, ResourceId } = target(service);
    const policies = useCall("application-autoscaling", "describeScalingPolicies", target(service));
    const limits = useCall("application-autoscaling", "describeScalableTargets", {
        ServiceNamespace,
        ResourceIds: [ResourceId],
    }).data?.ScalableTargets?.[0];
    const activities = useScalingActivities(service).slice(0, MAX_ACTIVITIES);
    return (
        <Section title="Auto scaling" actions={<AddScalingPolicy service={service} />}>
            {limits && (
                <Text size="sm" c="dimmed">
                    Between {limits.MinCapacity} and {limits.MaxCapacity} tasks
                </Text>
            )}
            <Loaded query={policies}>
                {({ ScalingPolicies }) => (
                    <DataTable
                        label="policies"
                        rows={ScalingPolicies}
                        id={(policy) => policy.PolicyName}
                        empty="Add a policy to scale with CPU, memory or requests."
                        columns={{
                            Policy: (policy) => policy.PolicyName,
                            Rule: (policy) => <span className="break">{rule(policy)}</span>,
                            Actions: (policy) => <DeleteScalingPolicy policy={policy} />,
                        }}
                    />
                )}
            </Loaded>
            {activities.length > 0 && <Divider my={8} label="Activities" labelPosition="left" />}
            {activities.map((each) => (
                <Text key={each.ActivityId} size="sm" className="break" title={each.Cause}>
                    <Text span c="dimmed" inherit>
                        <Time at={each.StartTime} />
                    </Text>{" "}
                    {each.Description} {each.StatusCode === "Failed" && each.StatusMessage}
                </Text>
            ))}
        </Section>
    );
}
