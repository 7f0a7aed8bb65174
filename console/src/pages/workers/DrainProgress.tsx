import { List, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { operate } from "../../api/calls";
import { useNamedWorkers } from "./names";

interface Report {
    leftCount: number;
    left: { name: string; count: number; status: string; blocked: boolean }[];
}

/** What is left on a draining worker; nothing for a principal that is not an operator. */
export function DrainProgress({ worker }: { worker: string }) {
    const { data, isError } = useQuery({
        queryKey: ["drain-status", worker],
        queryFn: () => operate<Report>("drain-status", { worker }),
    });
    const named = useNamedWorkers(data?.left.map((each) => each.status) ?? []);
    if (!data || isError) return null;
    if (data.leftCount === 0) return <Text size="sm">It is drained, and can be switched off.</Text>;
    return (
        <List size="sm" aria-label="Left on the worker">
            {data.left.map(({ name, count, status, blocked }) => (
                <List.Item key={name + status} className="break" fw={blocked ? 600 : undefined}>
                    {name}
                    {count > 1 && ` (${count} tasks)`} {named(status)}
                </List.Item>
            ))}
        </List>
    );
}
