import type { CompositeAlarm, MetricAlarm } from "@aws-sdk/client-cloudwatch";
import { allPages, call } from "../../api/calls";
import type { Wire } from "../../api/models";

export type Alarm = Wire<MetricAlarm> & Wire<CompositeAlarm>;

const SIGNS: Record<string, string> = {
    GreaterThanThreshold: ">",
    GreaterThanOrEqualToThreshold: "≥",
    LessThanThreshold: "<",
    LessThanOrEqualToThreshold: "≤",
};

/** Metric and composite alarms, those in ALARM first. */
export async function loadAlarms(AlarmNames?: string[]): Promise<Alarm[]> {
    const alarms = await allPages<Alarm>(async (NextToken) => {
        const page = await call("monitoring", "describeAlarms", {
            AlarmNames,
            AlarmTypes: ["MetricAlarm", "CompositeAlarm"],
            MaxRecords: 100,
            NextToken,
        });
        return [[...(page.MetricAlarms ?? []), ...(page.CompositeAlarms ?? [])], page.NextToken];
    });
    return alarms.toSorted((a, b) => (a.StateValue ?? "").localeCompare(b.StateValue ?? ""));
}

export function condition(alarm: Alarm): string {
    if (alarm.AlarmRule) return alarm.AlarmRule;
    const query = alarm.Metrics?.find((each) => each.ReturnData !== false);
    const subject = query
        ? (query.Expression ?? query.MetricStat?.Metric?.MetricName)
        : `${alarm.Statistic ?? alarm.ExtendedStatistic} of ${alarm.MetricName}`;
    return `${subject} ${SIGNS[alarm.ComparisonOperator ?? ""] ?? alarm.ComparisonOperator} ${alarm.Threshold} in ${alarm.DatapointsToAlarm ?? alarm.EvaluationPeriods} of ${alarm.EvaluationPeriods} periods`;
}
