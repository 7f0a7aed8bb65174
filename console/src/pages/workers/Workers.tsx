import { Group, Pagination, Paper, Stack, Text, TextInput, Title } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { Search } from "lucide-react";
import { Link } from "wouter";
import { DrainWorker } from "../../actions";
import { Empty } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { memory, Meter, vcpus } from "../../components/Meter";
import { Page, Section } from "../../components/Page";
import { Status } from "../../components/Status";
import { useParam } from "../../components/useParam";
import { describeInstances, useSummary, workerState, type Summary, type WorkerSummary } from "../overview/summary";
import { DrainProgress } from "./DrainProgress";

/** Workers of each zone on one page. */
const PAGE_SIZE = 6;
const MAX_GROUPS = 12;
const MAX_SQUARES = 20;

/** A hue in degrees that is the same for equal names. */
const hue = (name: string) => [...name].reduce((hash, letter) => ((hash + letter.charCodeAt(0)) * 137) % 359, 0);

function TaskGroups({ worker, services }: { worker: WorkerSummary; services: Summary["services"] }) {
    const groups = Object.entries(worker.groups).sort((a, b) => b[1] - a[1] || a[0].localeCompare(b[0]));
    const link = (group: string) => {
        // A worker of the Fargate pool runs services of any cluster, whose names may be equal.
        const [only, other] = services.filter((service) => `service:${service.name}` === group);
        if (!only) return path`/clusters/${worker.cluster}`;
        return other ? path`/services?services-filter=${only.name}` : path`/services/${only.cluster}/${only.name}`;
    };
    return (
        <Group gap={6}>
            {groups.slice(0, MAX_GROUPS).map(([group, count]) => (
                <Link key={group} href={link(group)} className="group break">
                    {group.replace(/^service:/, "")} × {count}
                    <span aria-hidden>
                        {Array.from({ length: Math.min(count, MAX_SQUARES) }, (_, i) => (
                            <i key={i} style={{ background: `hsl(${hue(group)} 60% 55%)` }} />
                        ))}
                    </span>
                </Link>
            ))}
            {groups.length > MAX_GROUPS && <Text size="xs">and {groups.length - MAX_GROUPS} more</Text>}
        </Group>
    );
}

function Worker({ worker, services }: { worker: WorkerSummary; services: Summary["services"] }) {
    const { cluster, id } = worker;
    const instance = useQuery({
        queryKey: ["ecs", "instance", id, worker.status],
        queryFn: () => describeInstances(cluster, [id]),
        placeholderData: keepPreviousData,
        refetchInterval: false,
    }).data?.[0];
    return (
        <Paper withBorder p="sm">
            <Stack gap="xs">
                <Group justify="space-between" gap="xs">
                    <Group gap="xs">
                        <Title order={3} className="break" title={id}>
                            {worker.name}
                        </Title>
                        <Status of={workerState(worker)} />
                    </Group>
                    {instance && <DrainWorker cluster={cluster} instance={instance} />}
                </Group>
                <Text size="xs" c="dimmed" className="break">
                    Cluster {cluster} · {worker.tasks} {worker.tasks === 1 ? "task" : "tasks"}
                </Text>
                <Meter label="CPU" free={worker.freeCpu} total={worker.cpu} format={vcpus} />
                <Meter label="Memory" free={worker.freeMemory} total={worker.memory} format={memory} />
                <TaskGroups worker={worker} services={services} />
                {worker.status === "DRAINING" && <DrainProgress worker={id} />}
            </Stack>
        </Paper>
    );
}

function Zones({ workers, services }: Summary) {
    const [filter, setFilter] = useParam("filter");
    const [chosen, setPage] = useParam("page", "1");
    if (workers.length === 0) return <Empty>No worker has joined. Add one with gantry join.</Empty>;
    const text = (it: WorkerSummary) => [
        it.name,
        it.id,
        it.cluster,
        it.zone,
        workerState(it),
        ...Object.keys(it.groups),
    ];
    const matching = workers
        .filter((worker) => text(worker).join(" ").toLowerCase().includes(filter.trim().toLowerCase()))
        .sort((a, b) => a.name.localeCompare(b.name));
    const zones = [...new Set(matching.map((worker) => worker.zone))]
        .sort()
        .map((zone) => ({ zone, own: matching.filter((worker) => worker.zone === zone) }));
    const pages = Math.ceil(Math.max(0, ...zones.map(({ own }) => own.length)) / PAGE_SIZE);
    const page = Math.min(Math.max(parseInt(chosen) || 1, 1), pages);
    return (
        <>
            <TextInput
                aria-label="Filter workers"
                placeholder="Filter by name, cluster, state or service"
                leftSection={<Search />}
                maw={360}
                value={filter}
                onChange={(event) => setFilter(event.target.value)}
            />
            {zones.length === 0 && <Empty>Nothing matches the filter.</Empty>}
            <div className="cards">
                {zones.map(({ zone, own }) => (
                    <Section
                        key={zone}
                        title={zone || "No zone"}
                        actions={
                            <Text size="xs" c="dimmed">
                                Workers: {own.length} · Tasks: {own.reduce((sum, worker) => sum + worker.tasks, 0)}
                            </Text>
                        }
                    >
                        <div className="cards">
                            {own.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((worker) => (
                                <Worker key={worker.id} worker={worker} services={services} />
                            ))}
                        </div>
                    </Section>
                ))}
            </div>
            <Pagination
                size="sm"
                hideWithOnePage
                total={pages}
                value={page}
                onChange={(next) => setPage(String(next))}
                getControlProps={(control) => ({ "aria-label": `${control} page` })}
            />
        </>
    );
}

export default function Workers() {
    return (
        <Page title="Workers">
            <Loaded query={useSummary()}>{(summary) => <Zones {...summary} />}</Loaded>
        </Page>
    );
}
