import type { Task } from "@aws-sdk/client-ecs";
import { Text, TextInput } from "@mantine/core";
import { Search } from "lucide-react";
import { useEffect, useMemo, useState } from "react";
import type { Wire } from "../../api/models";
import { Section } from "../../components/Page";
import { useParam } from "../../components/useParam";
import { follow } from "./follow";
import { merge, type LogLine } from "./lines";
import { LogView } from "./LogView";

const MAX_CONTAINERS = 12;
const RENDER_MILLIS = 200;

/** The merged output of the containers that have started. Lines stay when their task leaves the list. */
function useOutput(tasks: Wire<Task>[]) {
    const [lines, setLines] = useState<LogLine[]>([]);
    const [errors, setErrors] = useState<Record<string, string>>({});
    const [followed] = useState(() => new Map<string, AbortController>());
    const [received] = useState<LogLine[][]>([]);
    const started = tasks.flatMap((task) =>
        (task.containers ?? [])
            .filter((container) => container.runtimeId)
            .map(({ name = "" }) => ({ task, name, key: `${task.taskArn} ${name}` })),
    );
    const wanted = started.slice(0, MAX_CONTAINERS);
    useEffect(() => {
        for (const [key, stop] of followed) if (!wanted.some((each) => each.key === key)) stop.abort();
        for (const { task, name, key } of wanted.filter((each) => !followed.has(each.key))) {
            const stop = new AbortController();
            followed.set(key, stop);
            follow(task, name, (more) => received.push(more), stop.signal).catch((error: Error) =>
                setErrors((before) => ({ ...before, [key]: error.message })),
            );
        }
    });
    useEffect(() => {
        const timer = setInterval(() => {
            const more = received.splice(0).flat();
            if (more.length > 0) setLines((before) => merge(before, more));
        }, RENDER_MILLIS);
        return () => {
            clearInterval(timer);
            followed.forEach((stop) => stop.abort());
        };
    }, [followed, received]);
    return { lines, containers: wanted.length, error: wanted.map(({ key }) => errors[key]).find(Boolean) };
}

export function TaskLogs({ tasks }: { tasks: Wire<Task>[] }) {
    const { lines, containers, error } = useOutput(tasks);
    const [filter, setFilter] = useParam("logs");
    const matching = useMemo(() => {
        const text = filter.toLowerCase();
        return text ? lines.filter((line) => `${line.source} ${line.text}`.toLowerCase().includes(text)) : lines;
    }, [lines, filter]);
    const silent = containers > 0 ? "No output yet." : "No container has started.";
    return (
        <Section
            title="Logs"
            actions={
                <>
                    <Text size="xs" c="dimmed">
                        Following {containers} {containers === 1 ? "container" : "containers"}
                    </Text>
                    <TextInput
                        size="xs"
                        aria-label="Filter log lines"
                        placeholder="Filter lines"
                        leftSection={<Search />}
                        value={filter}
                        onChange={(event) => setFilter(event.target.value)}
                    />
                </>
            }
        >
            <LogView lines={matching} live height={272} empty={lines.length > 0 ? "No line matches." : silent} />
            {error && (
                <Text size="xs" c="dimmed" mt="xs" className="break">
                    Some output is not available. {error}
                </Text>
            )}
        </Section>
    );
}
