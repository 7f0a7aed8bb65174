import { Group, List, Paper, SimpleGrid, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { CreateCluster, CreateService, RegisterDefinition } from "../../actions";
import { operate } from "../../api/calls";
import { useCall } from "../../api/queries";
import { DataTable } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { memory, Meter, vcpus } from "../../components/Meter";
import { Page, Section, To } from "../../components/Page";
import { Status } from "../../components/Status";
import { concise } from "../services/messages";
import { ServiceTable } from "../services/ServiceTable";
import { needsAttention, serviceState } from "../services/state";
import { useNamedWorkers } from "../workers/names";
import { HostFindings, machines, useFindings } from "./HostFindings";
import { useSummary, workerState, type WorkerSummary } from "./summary";
import { Waivers } from "./Waivers";

const MAX_PROBLEMS = 8;

interface Members {
    nodes: { id: string; address: string; up: boolean; role: string; behind: number }[];
}

interface Problem {
    state: string;
    name: string;
    href: string;
    detail?: string;
}

function Attention({ problems }: { problems: Problem[] }) {
    if (problems.length === 0) return null;
    return (
        <Section title="Needs attention">
            <Stack gap="xs">
                {problems.slice(0, MAX_PROBLEMS).map(({ state, name, href, detail }) => (
                    <div key={href + name + detail} className="problem break">
                        <Status of={state} />
                        <To href={href}>{name}</To>
                        <Text size="sm" c="dimmed" lineClamp={2}>
                            {detail}
                        </Text>
                    </div>
                ))}
                {problems.length > MAX_PROBLEMS && <Text size="sm">And {problems.length - MAX_PROBLEMS} more.</Text>}
            </Stack>
        </Section>
    );
}

function Figure({ label, href, value, of }: { label: string; href: string; value?: ReactNode; of?: number }) {
    return (
        <Paper withBorder p="md">
            <To href={href}>{label}</To>
            <Text fz={26} fw={600}>
                {value ?? "–"}{" "}
                <Text span size="sm" c="dimmed">
                    {of !== undefined && `of ${of}`}
                </Text>
            </Text>
        </Paper>
    );
}

const sum = <T,>(rows: T[] | undefined, amount: (row: T) => number) =>
    rows?.reduce((total, row) => total + amount(row), 0);

function Capacity({ workers }: { workers: WorkerSummary[] }) {
    const total = (name: "cpu" | "memory" | "freeCpu" | "freeMemory") => sum(workers, (worker) => worker[name]) ?? 0;
    if (workers.length === 0) {
        return <Text size="sm">This region has no active worker of its own. Fargate tasks use the shared pool.</Text>;
    }
    return (
        <Stack gap="sm">
            <Meter label="CPU" free={total("freeCpu")} total={total("cpu")} format={vcpus} />
            <Meter label="Memory" free={total("freeMemory")} total={total("memory")} format={memory} />
        </Stack>
    );
}

function GetStarted() {
    const steps: [string, ReactNode][] = [
        ["A cluster groups services and tasks.", <CreateCluster />],
        ["A task definition says which containers to run.", <RegisterDefinition />],
        ["A service keeps tasks running, behind a load balancer if you like.", <CreateService />],
    ];
    return (
        <Section title="Run your first service">
            <List type="ordered" size="sm" spacing="sm">
                {steps.map(([text, action]) => (
                    <List.Item key={text}>
                        <Group gap="sm">
                            {action} {text}
                        </Group>
                    </List.Item>
                ))}
            </List>
        </Section>
    );
}

export default function Overview() {
    const summary = useSummary();
    const members = useQuery({ queryKey: ["members"], queryFn: () => operate<Members>("status") });
    const findings = useFindings();
    const alarms = useCall("monitoring", "describeAlarms", {
        StateValue: "ALARM",
        AlarmTypes: ["MetricAlarm", "CompositeAlarm"],
    }).data;
    const { services, workers } = summary.data ?? {};
    // Target tracking keeps its scale-in alarm in ALARM while a service is idle.
    const firing =
        alarms &&
        [...(alarms.MetricAlarms ?? []), ...(alarms.CompositeAlarms ?? [])].filter(
            (alarm) => !alarm.AlarmName?.startsWith("TargetTracking-"),
        );
    const active = workers?.filter((worker) => workerState(worker) === "ACTIVE");
    const troubled = (services ?? []).filter(needsAttention);
    const named = useNamedWorkers(troubled.map((service) => service.failure || service.event));
    const problems: Problem[] = [
        ...(members.data?.nodes ?? [])
            .filter((node) => !node.up)
            .map((node) => ({ state: "unreachable", name: `Node ${node.id}`, href: "/", detail: node.address })),
        ...findings
            .filter(({ finding }) => finding.severity === "ERROR")
            .map((entry) => ({
                state: "error",
                name: `${machines(entry)}: ${entry.finding.check}`,
                href: "/",
                detail: entry.finding.message,
            })),
        ...troubled.map((service) => ({
            state: serviceState(service),
            name: `${service.cluster}/${service.name}`,
            href: path`/services/${service.cluster}/${service.name}`,
            detail: concise(named(service.failure || service.event)),
        })),
        ...(workers ?? [])
            .filter((worker) => !worker.connected)
            .map((worker) => ({
                state: workerState(worker),
                name: `Worker ${worker.name}`,
                href: path`/workers/${worker.id}`,
                detail: `Tasks on it: ${worker.tasks}`,
            })),
        ...(firing ?? []).map((alarm) => ({
            state: "alarm",
            name: alarm.AlarmName ?? "",
            href: path`/alarms/${alarm.AlarmName}`,
            detail: alarm.StateReason,
        })),
    ];
    return (
        <Page title="Overview" actions={!!services?.length && <CreateService />}>
            <Attention problems={problems} />
            {services?.length === 0 && <GetStarted />}
            <SimpleGrid cols={{ base: 2, md: 4 }}>
                <Figure
                    label="Steady services"
                    href="/services"
                    value={sum(services, (service) => +(serviceState(service) === "steady"))}
                    of={services?.length}
                />
                <Figure
                    label="Running service tasks"
                    href="/clusters"
                    value={sum(services, (service) => service.running)}
                    of={sum(services, (service) => service.desired)}
                />
                <Figure label="Active workers" href="/workers" value={active?.length} of={workers?.length} />
                <Figure
                    label="Alarms firing"
                    href="/alarms"
                    value={firing && `${firing.length}${alarms.NextToken ? "+" : ""}`}
                />
            </SimpleGrid>
            <SimpleGrid cols={{ base: 1, md: 2 }}>
                <Section title="Capacity of active workers">
                    <Loaded query={summary}>{() => <Capacity workers={active ?? []} />}</Loaded>
                </Section>
                <Section title="Control plane">
                    <Loaded query={members}>
                        {({ nodes }) => (
                            <DataTable
                                label="nodes"
                                rows={nodes}
                                id={(node) => node.id}
                                empty="No node is known."
                                columns={{
                                    Node: (node) => node.id,
                                    Role: (node) => <Status of={node.up ? node.role : "unreachable"} />,
                                    Address: (node) => node.address,
                                    "Entries behind": (node) => (node.up ? node.behind : "–"),
                                }}
                            />
                        )}
                    </Loaded>
                </Section>
            </SimpleGrid>
            <HostFindings findings={findings} />
            <Waivers />
            {!!services?.length && (
                <Section title="Services">
                    <ServiceTable />
                </Section>
            )}
        </Page>
    );
}
