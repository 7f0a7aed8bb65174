import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { operate } from "../api/calls";
import { DataTable } from "../components/DataTable";
import { Loaded } from "../components/Loaded";

interface Round {
    afterSeconds: number;
    started: { definition: string }[];
    stopped: { definition: string }[];
    events: string[];
}

function counts(tasks: { definition: string }[]): string {
    const byDefinition = new Map<string, number>();
    tasks.forEach(({ definition }) => byDefinition.set(definition, (byDefinition.get(definition) ?? 0) + 1));
    return [...byDefinition].map(([definition, count]) => `${count} × ${definition}`).join(", ");
}

/** What the scheduler would do for an UpdateService, worked out on a copy of the cluster. */
export function Plan({ update }: { update: object }) {
    // Not under "ecs": a plan is too costly to be made again at each event.
    const plan = useQuery({
        queryKey: ["plan", update],
        staleTime: "static",
        gcTime: 0,
        refetchInterval: false,
        queryFn: () => operate<{ settled: boolean; steps: Round[] }>("plan", { action: "update-service", ...update }),
    });
    return (
        <div>
            <Text size="sm" fw={500}>
                Plan
            </Text>
            <Loaded query={plan}>
                {({ settled, steps }) => (
                    <>
                        <DataTable
                            label="rounds of the plan"
                            rows={steps.filter((round) => round.started.length + round.stopped.length > 0)}
                            id={(round) => `${steps.indexOf(round)}`}
                            empty="No task would start or stop."
                            columns={{
                                After: (round) => `${round.afterSeconds} s`,
                                Starts: (round) => counts(round.started),
                                Stops: (round) => counts(round.stopped),
                            }}
                        />
                        {!settled && (
                            <Text size="sm" fw={500}>
                                The service would not become steady. {steps.flatMap((round) => round.events).at(-1)}
                            </Text>
                        )}
                    </>
                )}
            </Loaded>
        </div>
    );
}
