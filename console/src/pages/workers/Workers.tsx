import { Anchor, Group, Pagination, Paper, Stack, Text, TextInput, Title } from "@mantine/core";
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
import { TaskGroups } from "./TaskGroups";

/** Workers of each zone on one page. */
const PAGE_SIZE = 6;

function Worker({ worker, summary }: { worker: WorkerSummary; summary: Summary }) {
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
                            <Anchor component={Link} href={path`/workers/${id}`} inherit>
                                {worker.name}
                            </Anchor>
                        </Title>
                        <Status of={workerState(worker)} />
                    </Group>
                    {instance && <DrainWorker cluster={cluster} name={worker.name} instance={instance} />}
                </Group>
                <Text size="xs" c="dimmed" className="break">
                    Cluster {cluster} · {worker.tasks} {worker.tasks === 1 ? "task" : "tasks"}
                </Text>
                <Meter label="CPU" free={worker.freeCpu} total={worker.cpu} format={vcpus} />
                <Meter label="Memory" free={worker.freeMemory} total={worker.memory} format={memory} />
                <TaskGroups worker={worker} summary={summary} />
                {worker.status === "DRAINING" && <DrainProgress worker={id} />}
            </Stack>
        </Paper>
    );
}

function Zones({ summary }: { summary: Summary }) {
    const { workers } = summary;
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
                                <Worker key={worker.id} worker={worker} summary={summary} />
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
            <Loaded query={useSummary()}>{(summary) => <Zones summary={summary} />}</Loaded>
        </Page>
    );
}
