import type { Service } from "@aws-sdk/client-ecs";
import { Text } from "@mantine/core";
import { useDeploymentHistory } from "../../actions/history";
import type { Wire } from "../../api/models";
import { shortName } from "../../components/format";
import { MetricCharts } from "./MetricCharts";
import { chartsOf } from "./metrics";
import { useRouting } from "./routing";
import { useScalingActivities } from "./Scaling";

const MARKERS = { Deployment: "#be4bdb", Scaling: "#fd7e14" };

export function Charts({ service }: { service: Wire<Service> }) {
    const pairs = useRouting(service).data?.pairs ?? [];
    const specs = chartsOf(shortName(service.clusterArn), service.serviceName ?? "", pairs);
    const markers = [
        ...(useDeploymentHistory(service).data ?? []).map((each) => ({
            at: each.createdAt ?? 0,
            color: MARKERS.Deployment,
        })),
        ...useScalingActivities(service).map((each) => ({ at: each.StartTime ?? 0, color: MARKERS.Scaling })),
    ];
    const legend = Object.entries(MARKERS).map(([label, color]) => (
        <Text key={label} size="xs" c="dimmed" pl={6} style={{ borderLeft: `2px dashed ${color}` }}>
            {label}
        </Text>
    ));
    return <MetricCharts specs={specs} markers={markers} legend={legend} />;
}
