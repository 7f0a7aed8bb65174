import type { Service } from "@aws-sdk/client-ecs";
import { SegmentedControl, Text, Title } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { Wire } from "../../api/models";
import { Chart } from "../../components/Chart";
import { shortName } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Section } from "../../components/Page";
import { useParam } from "../../components/useParam";
import { useDeploymentHistory } from "./Deployments";
import { chartsOf, RANGES, readCharts } from "./metrics";
import { useRouting } from "./routing";
import { useScalingActivities } from "./Scaling";

const REFRESH_MILLIS = 10_000;
const MARKERS = { Deployment: "#be4bdb", Scaling: "#fd7e14" };

export function Charts({ service }: { service: Wire<Service> }) {
    const [chosen, setRange] = useParam("range", "15m");
    const range = Object.hasOwn(RANGES, chosen) ? chosen : "15m";
    const pairs = useRouting(service).data?.pairs ?? [];
    const specs = chartsOf(shortName(service.clusterArn), service.serviceName ?? "", pairs);
    const charts = useQuery({
        queryKey: ["monitoring", "charts", specs, range],
        queryFn: () => readCharts(specs, RANGES[range]!),
        placeholderData: keepPreviousData,
        refetchInterval: REFRESH_MILLIS,
    });
    const markers = [
        ...useDeploymentHistory(service).map((each) => ({ at: each.createdAt ?? 0, color: MARKERS.Deployment })),
        ...useScalingActivities(service).map((each) => ({ at: each.StartTime ?? 0, color: MARKERS.Scaling })),
    ];
    const actions = (
        <>
            {Object.entries(MARKERS).map(([label, color]) => (
                <Text key={label} size="xs" c="dimmed" pl={6} style={{ borderLeft: `2px dashed ${color}` }}>
                    {label}
                </Text>
            ))}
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
