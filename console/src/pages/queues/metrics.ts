import { call } from "../../api/calls";
import { metric, type ChartSpec } from "../services/metrics";

const AGE = "ApproximateAgeOfOldestMessage";
const AGE_PERIOD_SECONDS = 10;
const MAX_SAMPLE_AGE_SECONDS = 60;

export function chartsOf(QueueName: string): ChartSpec[] {
    const line = (label: string, color: string, stat: string, name: string) => ({
        label,
        color,
        stat,
        metrics: [metric("AWS/SQS", name, { QueueName })],
    });
    return [
        {
            title: "Messages",
            unit: "",
            lines: [
                line("Waiting", "#5c7cfa", "Maximum", "ApproximateNumberOfMessagesVisible"),
                line("In flight", "#12b886", "Maximum", "ApproximateNumberOfMessagesNotVisible"),
            ],
        },
        { title: "Age of the oldest message", unit: " s", lines: [line("Max", "#f59f00", "Maximum", AGE)] },
        {
            title: "Messages per minute",
            unit: "",
            perMinute: true,
            lines: [
                line("Sent", "#5c7cfa", "Sum", "NumberOfMessagesSent"),
                line("Deleted", "#12b886", "Sum", "NumberOfMessagesDeleted"),
            ],
        },
    ];
}

/** The latest age of the oldest message in seconds; null without a recent sample. */
export async function readAge(QueueName: string): Promise<number | null> {
    const now = Math.ceil(Date.now() / 1000);
    const { MetricDataResults } = await call("monitoring", "getMetricData", {
        StartTime: now - MAX_SAMPLE_AGE_SECONDS,
        EndTime: now + AGE_PERIOD_SECONDS,
        ScanBy: "TimestampDescending",
        MetricDataQueries: [
            {
                Id: "age",
                MetricStat: {
                    Metric: metric("AWS/SQS", AGE, { QueueName }),
                    Period: AGE_PERIOD_SECONDS,
                    Stat: "Maximum",
                },
            },
        ],
    });
    return MetricDataResults?.[0]?.Values?.[0] ?? null;
}
