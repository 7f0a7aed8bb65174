import { call, listAll } from "../../api/calls";
import { queries } from "../../api/queries";
import { loadAlarms } from "../alarms/conditions";

/** A browser opens six connections to a host, and the page's other queries need some. */
const MAX_CONCURRENT_CALLS = 4;

interface Metric {
    Namespace?: string;
    Dimensions?: { Name?: string; Value?: string }[];
}

/** An alarm, or the metric of a target tracking policy: one metric, or the terms of an expression. */
type MetricSource = Metric & { Metrics?: { MetricStat?: { Metric?: Metric } }[] };

function watches(source: MetricSource | undefined, queue: string): boolean {
    return [source, ...(source?.Metrics ?? []).map((query) => query.MetricStat?.Metric)].some(
        (metric) =>
            metric?.Namespace === "AWS/SQS" &&
            metric.Dimensions?.some(({ Name, Value }) => Name === "QueueName" && Value === queue),
    );
}

/** The services with a scaling policy on a metric of the queue, each as `service/CLUSTER/NAME`. */
export async function servicesScalingOn(queue: string): Promise<string[]> {
    const [alarms, policies] = await Promise.all([
        loadAlarms(),
        listAll(
            "application-autoscaling",
            "describeScalingPolicies",
            { ServiceNamespace: "ecs" },
            "ScalingPolicies",
            "NextToken",
        ),
    ]);
    const actions = new Set(alarms.filter((alarm) => watches(alarm, queue)).flatMap((alarm) => alarm.AlarmActions));
    return policies
        .filter(
            (policy) =>
                actions.has(policy.PolicyARN) ||
                watches(policy.TargetTrackingScalingPolicyConfiguration?.CustomizedMetricSpecification, queue),
        )
        .flatMap((policy) => policy.ResourceId ?? []);
}

/** A revision never changes, so it is read once. */
function variablesOf(taskDefinition: string): Promise<string[]> {
    return queries.fetchQuery({
        queryKey: ["ecs", "variables", taskDefinition],
        staleTime: "static",
        gcTime: Infinity,
        queryFn: async () => {
            const described = await call("ecs", "describeTaskDefinition", { taskDefinition });
            return (described.taskDefinition?.containerDefinitions ?? [])
                .flatMap((container) => container.environment ?? [])
                .flatMap((variable) => variable.value ?? []);
        },
    });
}

/** Those of the task definitions in which a variable is the queue's name, URL or ARN. */
export async function definitionsNaming(arn: string, definitions: string[]): Promise<string[]> {
    const [account, name] = arn.split(":").slice(-2);
    const names = (value: string) => value === name || value === arn || value.endsWith(`/${account}/${name}`);
    const unread = definitions.values();
    const found: string[] = [];
    const read = async () => {
        for (const definition of unread) if ((await variablesOf(definition)).some(names)) found.push(definition);
    };
    await Promise.all(Array.from({ length: MAX_CONCURRENT_CALLS }, read));
    return found;
}
