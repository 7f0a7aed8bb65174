import type { Task } from "@aws-sdk/client-ecs";
import type { TargetHealthDescription } from "@aws-sdk/client-elastic-load-balancing-v2";
import { Pagination, SegmentedControl, Text } from "@mantine/core";
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { StopTask } from "../../actions";
import { allPages, call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { DataTable } from "../../components/DataTable";
import { path, shortIds, shortName } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Section, To } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { useParam } from "../../components/useParam";
import { DefinitionLink } from "../definitions/DefinitionLink";
import { useNamedWorkers } from "../workers/names";

const PAGE_SIZE = 10;
/** ListTasks gives the oldest first, so the latest stopped tasks are at the end of the list. */
const MAX_STOPPED = 1_000;

interface Filter {
    cluster: string;
    serviceName?: string;
    containerInstance?: string;
}

export const privateIp = (task: Wire<Task>) =>
    task.attachments?.flatMap((each) => each.details ?? []).find((each) => each.name === "privateIPv4Address")?.value;

/** Lists ARNs as far as a page needs, and describes only that page. */
export function useTasks(filter: Filter, desiredStatus: "RUNNING" | "STOPPED", page = 1, enabled = true) {
    return useQuery({
        queryKey: ["ecs", "tasks", filter, desiredStatus, page],
        enabled,
        queryFn: async () => {
            const stopped = desiredStatus === "STOPPED";
            const arns = await allPages(
                (nextToken) =>
                    call("ecs", "listTasks", { ...filter, desiredStatus, nextToken }).then((reply) => [
                        reply.taskArns,
                        reply.nextToken,
                    ]),
                stopped ? MAX_STOPPED : page * PAGE_SIZE + 1,
            );
            const pages = Math.ceil(arns.length / PAGE_SIZE);
            const start = (Math.min(page, pages) - 1) * PAGE_SIZE;
            const visible = (stopped ? arns.reverse() : arns).slice(start, start + PAGE_SIZE);
            if (visible.length === 0) return { tasks: [], pages };
            const { tasks = [] } = await call("ecs", "describeTasks", { cluster: filter.cluster, tasks: visible });
            return { tasks, pages };
        },
    });
}

function TargetHealth({ task, targets = [] }: { task: Wire<Task>; targets?: TargetHealthDescription[] }) {
    const ports = task.containers?.flatMap((each) => each.networkBindings ?? []).map((each) => each.hostPort);
    const own = targets.filter(
        ({ Target }) =>
            Target?.Id === privateIp(task) ||
            (Target?.Id === shortName(task.containerInstanceArn) && ports?.includes(Target.Port)),
    );
    return own.map(({ TargetHealth: health }, i) => (
        <div key={i}>
            <Status of={health?.State} />
            {health?.State === "unhealthy" && <Text size="xs">{health.Description}</Text>}
        </div>
    ));
}

interface Props {
    filter: Filter;
    targets?: UseQueryResult<TargetHealthDescription[]>;
    actions?: ReactNode;
    title?: string;
}

export function TaskTable({ filter, targets, actions, title = "Tasks" }: Props) {
    const [tab, setTab] = useParam("tasks", "running");
    const [chosen, setPage] = useParam(`${tab}-page`, "1");
    const page = Math.max(parseInt(chosen) || 1, 1);
    const stopped = tab === "stopped";
    const query = useTasks(filter, stopped ? "STOPPED" : "RUNNING", page);
    const named = useNamedWorkers(query.data?.tasks.map((task) => task.stoppedReason) ?? []);
    const columns: Record<string, (task: Wire<Task>) => ReactNode> = {
        Task: (task) => (
            <To href={path`/tasks/${filter.cluster}/${shortName(task.taskArn)}`}>
                <span className="id nowrap" title={task.taskArn}>
                    {shortIds(shortName(task.taskArn))}
                </span>
            </To>
        ),
        Status: (task) => <Status of={task.lastStatus} />,
        Revision: (task) => <DefinitionLink to={task.taskDefinitionArn} />,
    };
    if (!filter.serviceName) columns.Group = (task) => task.group;
    if (stopped) {
        columns.Reason = (task) => (
            <Text size="sm" miw={240} className="break">
                {named(task.stoppedReason)}
            </Text>
        );
        columns["Exit codes"] = (task) => task.containers?.flatMap((each) => each.exitCode ?? []).join(", ");
        columns.Stopped = (task) => <Time at={task.stoppedAt} />;
    } else {
        columns.Health = (task) => (task.healthStatus === "UNKNOWN" ? "–" : <Status of={task.healthStatus} />);
        if (targets) {
            columns.Target = (task) =>
                targets.error ? "Not available" : <TargetHealth task={task} targets={targets.data} />;
        }
        columns.Address = (task) => privateIp(task) ?? "–";
        columns.Zone = (task) => <span className="nowrap">{task.availabilityZone ?? "–"}</span>;
        columns.Started = (task) => <Time at={task.startedAt} />;
        columns.Actions = (task) => <StopTask task={task} compact />;
    }
    const tabs = [
        { value: "running", label: "Running" },
        { value: "stopped", label: "Stopped" },
    ];
    return (
        <Section
            title={title}
            actions={
                <>
                    <SegmentedControl size="xs" aria-label="Task status" data={tabs} value={tab} onChange={setTab} />
                    {actions}
                </>
            }
        >
            <Loaded query={query}>
                {({ tasks, pages }) => (
                    <>
                        <DataTable
                            label="tasks"
                            rows={tasks}
                            id={(task) => task.taskArn}
                            empty={stopped ? "No task has stopped recently." : "No task is running."}
                            columns={columns}
                        />
                        <Pagination
                            mt="xs"
                            size="sm"
                            hideWithOnePage
                            total={pages}
                            value={Math.min(page, pages)}
                            onChange={(next) => setPage(String(next))}
                            getControlProps={(control) => ({ "aria-label": `${control} page of tasks` })}
                        />
                    </>
                )}
            </Loaded>
        </Section>
    );
}
