import { Group, Text } from "@mantine/core";
import { Link } from "wouter";
import { path } from "../../components/format";
import type { Summary, WorkerSummary } from "../overview/summary";

const MAX_GROUPS = 12;
const MAX_SQUARES = 20;

/** A hue in degrees that is the same for equal names. */
const hue = (name: string) => [...name].reduce((hash, letter) => ((hash + letter.charCodeAt(0)) * 137) % 359, 0);

/** The label and the page of each of a worker's task groups. The managed services count as one. */
function describe(worker: WorkerSummary, { services, managed = [] }: Summary) {
    const link = (group: string) => {
        if (group.startsWith("function:")) return path`/functions/${group.split(":")[1]}`;
        // A worker of the Fargate pool runs services of any cluster, whose names may be equal.
        const [only, other] = services.filter((service) => `service:${service.name}` === group);
        if (!only) return path`/clusters/${worker.cluster}`;
        return other ? path`/services?services-filter=${only.name}` : path`/services/${only.cluster}/${only.name}`;
    };
    const engines = managed.reduce((sum, group) => sum + (worker.groups[group] ?? 0), 0);
    return [
        ...Object.entries(worker.groups)
            .filter(([group]) => !managed.includes(group))
            .sort((a, b) => b[1] - a[1] || a[0].localeCompare(b[0]))
            .map(([group, count]) => ({ group, count, href: link(group) })),
        ...(engines > 0 ? [{ group: "Databases, caches and queues", count: engines, href: "/databases" }] : []),
    ];
}

export function TaskGroups({ worker, summary, all }: { worker: WorkerSummary; summary: Summary; all?: boolean }) {
    const groups = describe(worker, summary);
    const shown = all ? groups : groups.slice(0, MAX_GROUPS);
    return (
        <Group gap={6}>
            {shown.map(({ group, count, href }) => (
                <Link key={group} href={href} className="group break">
                    {group.replace(/^service:/, "")} × {count}
                    <span aria-hidden>
                        {Array.from({ length: Math.min(count, MAX_SQUARES) }, (_, i) => (
                            <i key={i} style={{ background: `hsl(${hue(group)} 60% 55%)` }} />
                        ))}
                    </span>
                </Link>
            ))}
            {groups.length > shown.length && <Text size="xs">and {groups.length - shown.length} more</Text>}
        </Group>
    );
}
