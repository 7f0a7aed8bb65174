import type { Service } from "@aws-sdk/client-ecs";
import { Alert, List, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Info, TriangleAlert } from "lucide-react";
import { operate } from "../../api/calls";
import type { Wire } from "../../api/models";
import { needsAttention, summarize } from "./state";

const MAX_REASONS = 5;

interface Explanation {
    /** What the rollout waits for, and why tasks failed. */
    causes?: string[];
    /** A worker of rank 0 cannot take the next task. */
    workers?: { rank: number; against: string[] }[];
}

/** Why no worker can take the next task, most frequent reason first; nothing if one can. */
function placement({ workers }: Explanation): string[] {
    if (!workers || workers.some((worker) => worker.rank > 0)) return [];
    if (workers.length === 0) return ["The next task fits nowhere: no worker serves this cluster."];
    const counts = new Map<string, number>();
    for (const reason of workers.flatMap((worker) => worker.against)) counts.set(reason, (counts.get(reason) ?? 0) + 1);
    return [...counts]
        .sort((a, b) => b[1] - a[1])
        .slice(0, MAX_REASONS)
        .map(([reason, count]) => {
            const subject = count === 1 ? "1 worker" : `each of ${count} workers`;
            return `The next task fits nowhere: ${subject} ${reason}.`;
        });
}

/** The explanation of `gantry why`, or the latest event if there is none. */
export function Why({ service }: { service: Wire<Service> }) {
    const summary = summarize(service);
    const { cluster, name } = summary;
    const { data, error, isPending } = useQuery({
        queryKey: ["ecs", "why", cluster, name],
        queryFn: () => operate<Explanation>("why", { cluster, subject: name }),
    });
    const missing = summary.running + summary.pending < summary.desired;
    const causes = data ? [...(missing ? placement(data) : []), ...(data.causes ?? [])] : [];
    const bad = needsAttention(summary);
    if (isPending || (!bad && causes.length === 0)) return null;
    return (
        <Alert
            role="status"
            color={bad ? "red" : "blue"}
            icon={bad ? <TriangleAlert /> : <Info />}
            title="Why this service is not steady"
            className="break"
            styles={{ title: { color: "var(--mantine-color-text)" } }}
        >
            <List size="sm" spacing={4}>
                {(causes.length > 0 ? causes : [summary.event]).map((cause) => (
                    <List.Item key={cause}>{cause}</List.Item>
                ))}
            </List>
            {error && (
                <Text size="xs" mt="xs">
                    The full explanation is not available: {error.message}
                </Text>
            )}
        </Alert>
    );
}
