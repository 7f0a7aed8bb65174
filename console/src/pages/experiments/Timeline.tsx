import { Text, Title } from "@mantine/core";
import { Chart, PLOT_MARGINS } from "../../components/Chart";
import { Empty } from "../../components/DataTable";
import { Section } from "../../components/Page";
import type { Report } from "./reports";

const FAULT_COLOR = "#f08c00";
const COLORS = new Map([
    ["PRIMARY", "#5c7cfa"],
    ["SECONDARY", "#15aabf"],
    ["ERROR", "#fa5252"],
]);

/** One lane for each fault, on the time axis of the charts. */
function Faults({ report }: { report: Report }) {
    const percent = (second: number) => Math.min((100 * second) / Math.max(report.seconds, 1), 100);
    return report.faults.map((fault, index) => {
        const [from, to] = [percent(fault.from), percent(fault.to)];
        const align = from > 50 ? ({ ta: "right", pr: `${100 - to}%` } as const) : { pl: `${from}%` };
        const bar = { marginLeft: `${from}%`, width: `${to - from}%`, minWidth: 3, height: 8, borderRadius: 2 };
        return (
            <div key={index} style={{ margin: `0 ${PLOT_MARGINS.right}px 4px ${PLOT_MARGINS.left}px` }}>
                <Text size="xs" truncate {...align}>
                    {fault.label}
                </Text>
                <div style={{ ...bar, background: FAULT_COLOR }} />
            </div>
        );
    });
}

function Plot({ report, chart }: { report: Report; chart: Report["charts"][number] }) {
    if (chart.lines.every((line) => line.values.every((value) => value === null))) return <Empty>No samples.</Empty>;
    const count = Math.max(...chart.lines.map((line) => line.values.length));
    // One more point ends the last step.
    const times = Array.from({ length: count + 1 }, (_, index) => index * report.step);
    const lines = chart.lines.map(({ label, style, values }) => ({
        label,
        color: COLORS.get(style) ?? "#909aa5",
        dashed: style === "TARGET",
        values: times.map((_, index) => values[Math.min(index, count - 1)] ?? null),
    }));
    return (
        <Chart
            label={chart.title}
            unit={chart.unit}
            times={times}
            lines={lines}
            markers={report.faults.map((fault) => ({ at: fault.from, until: fault.to, color: FAULT_COLOR }))}
            duration={Math.max(report.seconds, 1)}
        />
    );
}

export function Timeline({ report }: { report: Report }) {
    return (
        <Section title="Timeline">
            <Faults report={report} />
            {report.charts.map((chart, index) => (
                <div key={index}>
                    <Title order={3}>{chart.title}</Title>
                    <Plot report={report} chart={chart} />
                </div>
            ))}
            <Text size="xs" c="dimmed">
                Minutes and seconds since the start. Faults are shaded.
                {report.step > 1 &&
                    ` Each step shows the highest value, or the fewest running tasks, of ${report.step} seconds.`}
            </Text>
        </Section>
    );
}
