import type { MetricDataQuery } from "@aws-sdk/client-cloudwatch";
import { call } from "../../api/calls";
import type { Routing } from "./routing";

/** The length and the period of each time range, in seconds. */
export const RANGES: Record<string, [length: number, period: number]> = {
    "15m": [900, 10],
    "1h": [3_600, 30],
    "6h": [21_600, 180],
    "1d": [86_400, 720],
    "1w": [604_800, 3_600],
};

/** The latest period is incomplete until its samples have arrived. */
const DELAY_SECONDS = 8;

export interface ChartSpec {
    title: string;
    unit: string;
    /** Counts are shown as a rate, and are 0 where there is no sample. */
    perMinute?: boolean;
    /** Rounds a rate that stands for a number of things. */
    whole?: boolean;
    /** How many of the metric's units make one of the chart's. */
    divisor?: number;
    /** Each line is the sum of its metrics. */
    lines: { label: string; color: string; stat: string; metrics: Metric[] }[];
}

type Metric = NonNullable<MetricDataQuery["MetricStat"]>["Metric"];

export const metric = (Namespace: string, MetricName: string, dimensions: Record<string, string>): Metric => ({
    Namespace,
    MetricName,
    Dimensions: Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value })),
});

export function chartsOf(ClusterName: string, ServiceName: string, pairs: Routing["pairs"]): ChartSpec[] {
    const ecs = (name: string) => [metric("AWS/ECS", name, { ClusterName, ServiceName })];
    const utilization = (title: string, name: string): ChartSpec => ({
        title,
        unit: "%",
        lines: [
            { label: "Avg", color: "#5c7cfa", stat: "Average", metrics: ecs(name) },
            { label: "Max", color: "#909aa5", stat: "Maximum", metrics: ecs(name) },
        ],
    });
    const count = (label: string, color: string, name: string) => ({
        label,
        color,
        stat: "Sum",
        metrics: pairs
            .filter(([, balancer]) => balancer.includes(":loadbalancer/app/"))
            .map(([group, balancer]) =>
                metric("AWS/ApplicationELB", name, {
                    TargetGroup: group.slice(group.lastIndexOf(":") + 1),
                    LoadBalancer: balancer.replace(/.*:loadbalancer\//, ""),
                }),
            ),
    });
    const errors = [
        count("5xx", "#fa5252", "HTTPCode_Target_5XX_Count"),
        count("4xx", "#f59f00", "HTTPCode_Target_4XX_Count"),
    ];
    // Each task adds one sample a minute, also without Container Insights.
    const tasks = { label: "Running", color: "#12b886", stat: "SampleCount", metrics: ecs("MemoryUtilization") };
    return [
        utilization("CPU", "CPUUtilization"),
        utilization("Memory", "MemoryUtilization"),
        { title: "Task count", unit: "", perMinute: true, whole: true, lines: [tasks] },
        { title: "Requests per minute", unit: "", perMinute: true, lines: [count("All", "#5c7cfa", "RequestCount")] },
        { title: "Errors per minute", unit: "", perMinute: true, lines: errors },
    ].filter((chart) => chart.lines[0]?.metrics.length);
}

/** Reads all charts with one call. */
export async function readCharts(charts: ChartSpec[], [length, Period]: [number, number]) {
    const EndTime = Math.floor((Date.now() / 1000 - DELAY_SECONDS) / Period) * Period;
    const times = Array.from({ length: length / Period }, (_, i) => EndTime - length + i * Period);
    const { MetricDataResults = [] } = await call("monitoring", "getMetricData", {
        StartTime: EndTime - length,
        EndTime,
        MetricDataQueries: charts.flatMap((chart, c) =>
            chart.lines.flatMap((line, l) =>
                line.metrics.map((Metric, m) => ({
                    Id: `m${c}_${l}_${m}`,
                    MetricStat: { Metric, Period, Stat: line.stat },
                })),
            ),
        ),
    });
    const rate = (sum: number, steps: number) => Math.round((sum * 60 * steps) / Period) / steps;
    const values = (prefix: string, { perMinute, whole, divisor = 1 }: ChartSpec) => {
        const sums = new Map<number, number>();
        for (const result of MetricDataResults.filter((each) => each.Id?.startsWith(prefix))) {
            result.Timestamps?.forEach((at, i) =>
                sums.set(at, (sums.get(at) ?? 0) + (result.Values?.[i] ?? 0) / divisor),
            );
        }
        return times.map((at) => (perMinute ? rate(sums.get(at) ?? 0, whole ? 1 : 10) : (sums.get(at) ?? null)));
    };
    return charts.map((chart, c) => ({
        label: chart.title,
        unit: chart.unit,
        times,
        lines: chart.lines.map(({ label, color }, l) => ({ label, color, values: values(`m${c}_${l}_`, chart) })),
    }));
}

/** Gives a function that makes a chart of one metric of a resource. */
export function singleCharts(namespace: string, dimensions: Record<string, string>) {
    return (title: string, name: string, unit = "", stat = "Average"): ChartSpec => ({
        title,
        unit,
        perMinute: stat === "Sum",
        lines: [{ label: stat, color: "#5c7cfa", stat, metrics: [metric(namespace, name, dimensions)] }],
    });
}
