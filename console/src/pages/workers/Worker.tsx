import { Stack, Text } from "@mantine/core";
import { useParams } from "wouter";
import { DrainWorker } from "../../actions";
import { useCall } from "../../api/queries";
import { DataTable, Empty } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { memory, Meter, vcpus } from "../../components/Meter";
import { Facts, Page, Section, To } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { HostFindings, useFindings } from "../overview/HostFindings";
import { useSummary, workerState, type Summary, type WorkerSummary } from "../overview/summary";
import { TaskTable } from "../tasks/TaskTable";
import { DrainProgress } from "./DrainProgress";
import { TaskGroups } from "./TaskGroups";

function useInstance(worker: WorkerSummary | undefined) {
    const input = worker && { cluster: worker.cluster, containerInstances: [worker.id] };
    return useCall("ecs", "describeContainerInstances", input).data?.containerInstances?.[0];
}

function Body({ worker, summary }: { worker: WorkerSummary; summary: Summary }) {
    const { id, cluster } = worker;
    const instance = useInstance(worker);
    const findings = useFindings().filter((entry) => entry.machines.includes(`worker ${worker.name}`));
    return (
        <>
            {worker.status === "DRAINING" && (
                <Section title="Drain">
                    <DrainProgress worker={id} />
                </Section>
            )}
            <div className="split">
                <Section title="Details">
                    <Facts
                        of={{
                            Cluster: <To href={path`/clusters/${cluster}`}>{cluster}</To>,
                            Zone: worker.zone || undefined,
                            "Container instance": id,
                            "EC2 instance": instance?.ec2InstanceId,
                            Agent: instance?.versionInfo?.agentVersion,
                            "Container engine": instance?.versionInfo?.dockerVersion,
                            Registered: instance && <Time at={instance.registeredAt} />,
                            "Reason for its state": instance?.statusReason,
                        }}
                    />
                </Section>
                <Section title="Load">
                    <Stack gap="xs">
                        <Meter label="CPU" free={worker.freeCpu} total={worker.cpu} format={vcpus} />
                        <Meter label="Memory" free={worker.freeMemory} total={worker.memory} format={memory} />
                        <Text size="xs" c="dimmed">
                            Tasks of all clusters: {worker.tasks}
                        </Text>
                        <TaskGroups worker={worker} summary={summary} all />
                    </Stack>
                </Section>
            </div>
            <HostFindings findings={findings} />
            <TaskTable title={`Tasks of the cluster ${cluster}`} filter={{ cluster, containerInstance: id }} />
            <Section title="Attributes">
                <DataTable
                    label="attributes"
                    rows={instance?.attributes?.filter((each) => each.value !== undefined)}
                    id={(attribute) => attribute.name}
                    empty="It has no attributes."
                    columns={{
                        Name: (attribute) => attribute.name,
                        Value: (attribute) => <span className="break">{attribute.value}</span>,
                    }}
                />
            </Section>
        </>
    );
}

export default function WorkerPage() {
    const { id = "" } = useParams();
    const query = useSummary();
    const worker = query.data?.workers.find((each) => each.id === id || each.name === id);
    const instance = useInstance(worker);
    return (
        <Page
            title={worker?.name ?? "Worker"}
            parents={[["Workers", "/workers"]]}
            status={worker && <Status of={workerState(worker)} />}
            actions={
                worker && instance && <DrainWorker cluster={worker.cluster} name={worker.name} instance={instance} />
            }
        >
            <Loaded query={query}>
                {(summary) =>
                    worker ? <Body worker={worker} summary={summary} /> : <Empty>This region has no such worker.</Empty>
                }
            </Loaded>
        </Page>
    );
}
