import type { Service } from "@aws-sdk/client-ecs";
import { Alert, List, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Info, TriangleAlert } from "lucide-react";
import { operate } from "../../api/calls";
import type { Wire } from "../../api/models";
import { useNamedWorkers } from "../workers/names";
import { concise } from "./messages";
import { needsAttention, summarize } from "./state";

const MAX_REASONS = 5;
const PORT_FAILURE = /connection refused|ELB health check|unhealthy/i;

interface Explanation {
    /** What the rollout waits for, and why tasks failed. */
    causes?: string[];
    /** A worker of rank 0 cannot take the next task. */
    workers?: { rank: number; against: string[] }[];
}

/** Why no worker can take the next task, with one example of each kind of reason; nothing if one can. */
function placement({ workers }: Explanation): string[] {
    if (!workers || workers.some((worker) => worker.rank > 0)) return [];
    if (workers.length === 0) return ["The next task fits on no worker: none serves this cluster."];
    const kinds = new Map<string, string[]>();
    for (const reason of workers.flatMap((worker) => worker.against)) {
        const kind = reason.replace(/\d+/g, "");
        kinds
            .set(kind, kinds.get(kind) ?? [])
            .get(kind)
            ?.push(reason);
    }
    const reasons = [...kinds.values()]
        .sort((a, b) => b.length - a.length)
        .slice(0, MAX_REASONS)
        .map(({ 0: example, length }) => `One ${example}${length > 1 ? `; likewise ${length - 1} more` : ""}.`);
    return [["The next task fits on no worker.", ...reasons].join(" ")];
}

/** The explanation of `gantry why`, or the latest event if there is none. */
export function Why({ service, unhealthy }: { service: Wire<Service>; unhealthy: boolean }) {
    const summary = summarize(service);
    const { cluster, name } = summary;
    const { data, error, isPending } = useQuery({
        queryKey: ["ecs", "why", cluster, name],
        queryFn: () => operate<Explanation>("why", { cluster, subject: name }),
    });
    const missing = summary.running + summary.pending < summary.desired;
    const causes = data ? [...(missing ? placement(data) : []), ...(data.causes ?? [])] : [];
    const named = useNamedWorkers([...causes, summary.event]);
    const bad = needsAttention(summary) || unhealthy;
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
                    <List.Item key={cause}>{concise(named(cause))}</List.Item>
                ))}
            </List>
            {causes.some((cause) => PORT_FAILURE.test(cause)) &&
                (service.deploymentController?.type ?? "ECS") === "ECS" && (
                    <Text size="sm" mt="xs">
                        If the container port or the health check path is wrong, correct it under Deploy.
                    </Text>
                )}
            {error && (
                <Text size="xs" mt="xs">
                    The full explanation is not available: {error.message}
                </Text>
            )}
        </Alert>
    );
}
