import { Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { operate } from "../../api/calls";
import { ApiError } from "../../api/transport";
import { Section } from "../../components/Page";
import { Status } from "../../components/Status";

/** Each call asks all nodes, and workers report no more often. */
const POLL_MILLIS = 15_000;

interface Entry {
    machines: string[];
    count: number;
    finding: { check: string; severity: "ERROR" | "WARNING"; message: string; remedy: string };
}

/** The findings of the host checks; none for a principal that is not an operator. */
export function useFindings(): Entry[] {
    return (
        useQuery({
            queryKey: ["findings"],
            queryFn: () => operate<{ findings: Entry[] }>("findings"),
            refetchInterval: ({ state }) => (state.error instanceof ApiError && state.error.denied ? false : POLL_MILLIS),
        }).data?.findings ?? []
    );
}

export const machines = ({ machines, count }: Entry) =>
    machines.join(", ") + (count > machines.length ? ` and ${count - machines.length} more` : "");

export function HostFindings({ findings }: { findings: Entry[] }) {
    if (findings.length === 0) return null;
    return (
        <Section title="Host checks">
            <Stack gap="sm">
                {findings.map((entry) => (
                    <div key={machines(entry) + entry.finding.message} className="break">
                        <Status of={entry.finding.severity.toLowerCase()} />{" "}
                        <Text span size="sm" fw={600}>
                            {machines(entry)}:
                        </Text>{" "}
                        <Text span size="sm">
                            {entry.finding.message}
                        </Text>
                        <Text size="sm" c="dimmed">
                            Fix: {entry.finding.remedy}
                        </Text>
                    </div>
                ))}
            </Stack>
        </Section>
    );
}
