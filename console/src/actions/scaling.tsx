import type { ScalingPolicy } from "@aws-sdk/client-application-auto-scaling";
import type { Service } from "@aws-sdk/client-ecs";
import { NativeSelect, NumberInput, SimpleGrid, Text } from "@mantine/core";
import { isInRange, useForm, type UseFormReturnType } from "@mantine/form";
import type { Wire } from "../api/models";
import { useCall } from "../api/queries";
import { shortName } from "../components/format";
import { Loaded } from "../components/Loaded";
import { Action, ActionForm, Confirm } from "./Action";
import { step, type Step } from "./steps";

const METRICS = {
    cpu: "ECSServiceAverageCPUUtilization",
    memory: "ECSServiceAverageMemoryUtilization",
    requests: "ALBRequestCountPerTarget",
} as const;
const LABELS = { cpu: "CPU (%)", memory: "Memory (%)", requests: "Requests a minute for each task" };
const DIMENSION = { ServiceNamespace: "ecs", ScalableDimension: "ecs:service:DesiredCount" } as const;

export interface Scaling {
    min: number;
    max: number;
    metric: keyof typeof METRICS;
    target: number;
}

export const INITIAL_SCALING: Scaling = { min: 1, max: 4, metric: "cpu", target: 60 };
export const validCount = isInRange({ min: 0, max: 5_000 }, "Enter a number from 0 to 5,000.");
export const scalingRules = {
    min: validCount,
    max: (max: number, { min }: Scaling) => validCount(max) ?? (max < min ? "The maximum is below the minimum." : null),
    target: (target: number) => (target > 0 ? null : "Enter a positive number."),
};

const resourceId = (cluster: string, service: string) => `service/${cluster}/${service}`;

export function scalingSteps(
    cluster: string,
    service: string,
    { min, max, metric, target }: Scaling,
    label?: string,
): Step[] {
    const scalable = { ...DIMENSION, ResourceId: resourceId(cluster, service) };
    return [
        step("application-autoscaling", "registerScalableTarget", { ...scalable, MinCapacity: min, MaxCapacity: max }),
        step("application-autoscaling", "putScalingPolicy", {
            ...scalable,
            PolicyName: metric,
            PolicyType: "TargetTrackingScaling",
            TargetTrackingScalingPolicyConfiguration: {
                TargetValue: target,
                PredefinedMetricSpecification: {
                    PredefinedMetricType: METRICS[metric],
                    ResourceLabel: metric === "requests" ? label : undefined,
                },
            },
        }),
    ];
}

export function ScalingFields<V extends Scaling>({
    form,
    requests,
}: {
    form: UseFormReturnType<V>;
    requests?: boolean;
}) {
    const metrics = Object.entries(LABELS)
        .filter(([value]) => requests || value !== "requests")
        .map(([value, label]) => ({ value, label }));
    return (
        <SimpleGrid cols={{ base: 2, sm: 4 }}>
            <NativeSelect label="Metric" data={metrics} {...form.getInputProps("metric")} />
            <NumberInput label="Target value" hideControls {...form.getInputProps("target")} />
            <NumberInput label="Minimum tasks" allowDecimal={false} hideControls {...form.getInputProps("min")} />
            <NumberInput label="Maximum tasks" allowDecimal={false} hideControls {...form.getInputProps("max")} />
        </SimpleGrid>
    );
}

function PolicyForm({ service, initial }: { service: Wire<Service>; initial: Scaling }) {
    const form = useForm({ initialValues: initial, validate: scalingRules });
    const group = service.loadBalancers?.[0]?.targetGroupArn;
    const balancer = useCall(
        "elasticloadbalancing",
        "describeTargetGroups",
        group ? { TargetGroupArns: [group] } : undefined,
    ).data?.TargetGroups?.[0]?.LoadBalancerArns?.[0];
    const label = balancer?.includes("/app/")
        ? `${balancer.split(":loadbalancer/")[1]}/${group?.split(":").at(-1)}`
        : undefined;
    return (
        <ActionForm
            steps={scalingSteps(shortName(service.clusterArn), service.serviceName ?? "", form.values, label)}
            submit="Add"
            validate={() => !form.validate().hasErrors}
        >
            <Text size="sm">Tasks are added and removed to keep the metric near its target value.</Text>
            <ScalingFields form={form} requests={label !== undefined} />
        </ActionForm>
    );
}

/** Starts from the service's present bounds, so that adding a policy does not change them. */
function PolicyWithBounds({ service }: { service: Wire<Service> }) {
    const targets = useCall("application-autoscaling", "describeScalableTargets", {
        ...DIMENSION,
        ResourceIds: [resourceId(shortName(service.clusterArn), service.serviceName ?? "")],
    });
    const count = Math.max(service.desiredCount ?? 1, 1);
    return (
        <Loaded query={targets}>
            {({ ScalableTargets: present }) => (
                <PolicyForm
                    service={service}
                    initial={{
                        ...INITIAL_SCALING,
                        min: present?.[0]?.MinCapacity ?? count,
                        max: present?.[0]?.MaxCapacity ?? Math.min(count * 4, 5_000),
                    }}
                />
            )}
        </Loaded>
    );
}

export function AddScalingPolicy({ service }: { service: Wire<Service> }) {
    return (
        <Action label="Add scaling policy" size="compact-sm" wide>
            <PolicyWithBounds service={service} />
        </Action>
    );
}

export function DeleteScalingPolicy({ policy: { PolicyName, ResourceId } }: { policy: Wire<ScalingPolicy> }) {
    return (
        <Confirm
            label="Delete"
            size="compact-sm"
            title={`Delete the scaling policy ${PolicyName}?`}
            steps={[step("application-autoscaling", "deleteScalingPolicy", { ...DIMENSION, ResourceId, PolicyName })]}
        >
            The service keeps its present number of tasks, its bounds and its other policies.
        </Confirm>
    );
}
