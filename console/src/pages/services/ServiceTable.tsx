import { Group, Progress, Text } from "@mantine/core";
import { DataTable } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { To } from "../../components/Page";
import { Status } from "../../components/Status";
import { DefinitionLink } from "../definitions/DefinitionLink";
import { useSummary } from "../overview/summary";
import { needsAttention, serviceState, type ServiceSummary } from "./state";

export function TaskProgress({ running = 0, pending = 0, desired = 0 }) {
    const share = (count: number) => (100 * count) / Math.max(desired, running + pending, 1);
    return (
        <Group gap="xs" wrap="nowrap">
            <Progress.Root w={96} flex="none" visibleFrom="sm">
                <Progress.Section value={share(running)} color="teal.7" aria-label="Running" />
                <Progress.Section value={share(pending)} color="blue.5" animated aria-label="Pending" />
            </Progress.Root>
            <Text span size="sm" style={{ whiteSpace: "nowrap" }}>
                {running} of {desired}
                {pending > 0 && `, ${pending} pending`}
            </Text>
        </Group>
    );
}

/** The services of a cluster or of all clusters, those that need attention first. */
export function ServiceTable({ cluster }: { cluster?: string }) {
    return (
        <Loaded query={useSummary()}>
            {({ services }) => (
                <DataTable
                    label="services"
                    rows={services
                        .filter((service) => !cluster || service.cluster === cluster)
                        .sort((a, b) => +needsAttention(b) - +needsAttention(a))}
                    id={(service) => `${service.cluster}/${service.name}`}
                    empty="A service keeps a number of tasks running and deploys new revisions. Create one to begin."
                    columns={{
                        Name: (service) => (
                            <To href={path`/services/${service.cluster}/${service.name}`}>{service.name}</To>
                        ),
                        State: (service) => <Status of={serviceState(service)} />,
                        "Running tasks": (service) => <TaskProgress {...service} />,
                        "Task definition": (service) => <DefinitionLink to={service.definition} />,
                        ...(!cluster && {
                            Cluster: (service: ServiceSummary) => (
                                <To href={path`/clusters/${service.cluster}`}>{service.cluster}</To>
                            ),
                        }),
                    }}
                />
            )}
        </Loaded>
    );
}
