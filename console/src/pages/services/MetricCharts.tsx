import { SegmentedControl, Title } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Chart, type Marker } from "../../components/Chart";
import { Loaded } from "../../components/Loaded";
import { Section } from "../../components/Page";
import { useParam } from "../../components/useParam";
import { RANGES, readCharts, type ChartSpec } from "./metrics";

const REFRESH_MILLIS = 10_000;

interface Props {
    specs: ChartSpec[];
    markers?: Marker[];
    legend?: ReactNode;
}

/** A section with live charts of CloudWatch metrics, and a choice of their time range. */
export function MetricCharts({ specs, markers = [], legend }: Props) {
    const [chosen, setRange] = useParam("range", "15m");
    const range = Object.hasOwn(RANGES, chosen) ? chosen : "15m";
    const charts = useQuery({
        queryKey: ["monitoring", "charts", specs, range],
        queryFn: () => readCharts(specs, RANGES[range]!),
        placeholderData: keepPreviousData,
        refetchInterval: REFRESH_MILLIS,
    });
    const actions = (
        <>
            {legend}
            <SegmentedControl
                size="xs"
                aria-label="Time range"
                data={Object.keys(RANGES)}
                value={range}
                onChange={setRange}
            />
        </>
    );
    return (
        <Section title="Metrics" actions={actions}>
            <Loaded query={charts}>
                {(all) => (
                    <div className="charts">
                        {all.map((chart) => (
                            <div key={chart.label}>
                                <Title order={3}>{chart.label}</Title>
                                <Chart {...chart} markers={markers} />
                            </div>
                        ))}
                    </div>
                )}
            </Loaded>
        </Section>
    );
}
