import type { Container, Task } from "@aws-sdk/client-ecs";
import { Alert, Text, Timeline } from "@mantine/core";
import { useParams } from "wouter";
import { StopTask } from "../../actions";
import type { Wire } from "../../api/models";
import { useCall } from "../../api/queries";
import { DataTable, Empty } from "../../components/DataTable";
import { duration, path, shortName } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { memory, vcpus } from "../../components/Meter";
import { Facts, Page, Section, To } from "../../components/Page";
import { Status } from "../../components/Status";
import { Tags } from "../../components/Tags";
import { DefinitionLink } from "../definitions/DefinitionLink";
import { TaskLogs } from "../logs/TaskLogs";
import { useNamedWorkers, WorkerLink } from "../workers/names";
import { TaskTerminal } from "./TaskTerminal";
import { privateIp } from "./TaskTable";

function History({ task }: { task: Wire<Task> }) {
    const steps = Object.entries({
        Created: task.createdAt,
        "Pull started": task.pullStartedAt,
        "Pull ended": task.pullStoppedAt,
        Started: task.startedAt,
        Stopping: task.stoppingAt,
        "Essential container exited": task.executionStoppedAt,
        Stopped: task.stoppedAt,
    })
        .flatMap(([label, at]) => (at ? [{ label, at }] : []))
        .sort((a, b) => a.at - b.at);
    const elapsed = (seconds: number) => (seconds < 10 ? `${seconds.toFixed(1)} s` : duration(seconds));
    return (
        <Section title="Timeline">
            <Timeline active={steps.length - 1} bulletSize={12} lineWidth={2}>
                {steps.map(({ label, at }, i) => (
                    <Timeline.Item key={label} mt={i > 0 ? "sm" : 0}>
                        <Text size="sm" lh={1}>
                            {label}{" "}
                            <Text span size="xs" c="dimmed">
                                {i === 0 ? new Date(at * 1000).toLocaleString() : `+${elapsed(at - steps[0]!.at)}`}
                            </Text>
                        </Text>
                    </Timeline.Item>
                ))}
            </Timeline>
        </Section>
    );
}

function Network({ task }: { task: Wire<Task> }) {
    const details = task.attachments?.flatMap((each) => each.details ?? []) ?? [];
    const detail = (name: string) => details.find((each) => each.name === name)?.value;
    const id = detail("networkInterfaceId");
    const found = useCall(
        "ec2",
        "describeNetworkInterfaces",
        id && task.lastStatus !== "STOPPED" ? { NetworkInterfaceIds: [id] } : undefined,
    ).data?.NetworkInterfaces?.[0];
    if (!id) return null;
    return (
        <Section title="Network">
            <Facts
                of={{
                    "Private address": privateIp(task),
                    "Public address": found?.Association?.PublicIp,
                    Interface: id,
                    Subnet: detail("subnetId"),
                    VPC: found?.VpcId,
                    "Security groups": found?.Groups?.map((each) => each.GroupName ?? each.GroupId).join(", "),
                }}
            />
        </Section>
    );
}

const ports = (container: Wire<Container>) =>
    container.networkBindings?.map((each) => `${each.hostPort} → ${each.containerPort}/${each.protocol}`).join(", ");

function Body({ task, cluster }: { task: Wire<Task>; cluster: string }) {
    const service = /^service:(.*)/.exec(task.group ?? "")?.[1];
    const worker = shortName(task.containerInstanceArn);
    const named = useNamedWorkers([task.stoppedReason]);
    const failed = /Failed|Exited/.test(task.stopCode ?? "") || /failed/.test(task.stoppedReason ?? "");
    return (
        <>
            {task.stoppedReason && (
                <Alert
                    role="status"
                    color={failed ? "red" : "gray"}
                    title={`Stop reason: ${task.stopCode ?? "unknown"}`}
                    className="break"
                    styles={{ title: { color: "var(--mantine-color-text)" } }}
                >
                    {named(task.stoppedReason)}
                </Alert>
            )}
            <div className="split">
                <History task={task} />
                <Section title="Details">
                    <Facts
                        of={{
                            "Task definition": <DefinitionLink to={task.taskDefinitionArn} />,
                            Service: service && <To href={path`/services/${cluster}/${service}`}>{service}</To>,
                            Capacity: task.capacityProviderName ?? task.launchType,
                            Zone: task.availabilityZone,
                            CPU: Number(task.cpu) ? vcpus(Number(task.cpu)) : undefined,
                            Memory: Number(task.memory) ? memory(Number(task.memory)) : undefined,
                            Worker: worker ? <WorkerLink id={worker} /> : undefined,
                            "Started by": task.startedBy,
                        }}
                    />
                    <Tags of={task.tags} />
                </Section>
            </div>
            <Section title="Containers">
                <DataTable
                    label="containers"
                    rows={task.containers}
                    id={(container) => container.name}
                    empty="The task has no containers yet."
                    columns={{
                        Name: (container) => container.name,
                        Image: (container) => <span title={container.imageDigest}>{container.image}</span>,
                        Status: (container) => <Status of={container.lastStatus} />,
                        Health: ({ healthStatus }) => (healthStatus === "UNKNOWN" ? "–" : <Status of={healthStatus} />),
                        Ports: (container) => ports(container) || "–",
                        "Exit code": (container) => container.exitCode ?? "–",
                        Reason: (container) => container.reason ?? "–",
                    }}
                />
            </Section>
            <Network task={task} />
            <TaskLogs tasks={[task]} />
            {task.lastStatus === "RUNNING" && <TaskTerminal task={task} />}
        </>
    );
}

export default function TaskPage() {
    const { cluster = "", task: id = "" } = useParams();
    const query = useCall("ecs", "describeTasks", { cluster, tasks: [id], include: ["TAGS"] });
    const task = query.data?.tasks?.[0];
    return (
        <Page
            title={`Task ${id}`}
            parents={[
                ["Clusters", "/clusters"],
                [cluster, path`/clusters/${cluster}`],
            ]}
            status={<Status of={task?.lastStatus} />}
            actions={task?.desiredStatus === "RUNNING" && <StopTask task={task} />}
        >
            <Loaded query={query}>
                {() =>
                    task ? (
                        <Body key={id} task={task} cluster={cluster} />
                    ) : (
                        <Empty>The cluster has no such task. Stopped tasks are kept for a limited time.</Empty>
                    )
                }
            </Loaded>
        </Page>
    );
}
