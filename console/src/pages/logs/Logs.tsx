import { Autocomplete, Button, Group, SegmentedControl, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useState } from "react";
import { useCall } from "../../api/queries";
import { Empty } from "../../components/DataTable";
import { Failure } from "../../components/Loaded";
import { Page, Section } from "../../components/Page";
import { useParam } from "../../components/useParam";
import { MAX_LINES } from "./lines";
import { LogView } from "./LogView";
import { useSearch, type Search } from "./useSearch";

const MINUTES: Record<string, number> = { "15m": 15, "1h": 60, "1d": 1_440, "1w": 10_080 };
const TYPING_MILLIS = 400;

export function Results({ search, title }: { search: Search; title?: string }) {
    const { lines, error, state, loadAll } = useSearch(search);
    const status = {
        reading: "reading…",
        live: "live",
        done: "complete",
        partial: "more are available",
        full: "narrow the search to see later ones",
    }[state];
    return (
        <Section title={title}>
            {error && <Failure error={error} />}
            {!error && (
                <Group justify="space-between" mb="xs" h={30}>
                    <Text size="sm" c="dimmed">
                        {lines.length.toLocaleString()} lines, {status}
                    </Text>
                    {state === "partial" && (
                        <Button size="xs" variant="default" onClick={loadAll}>
                            Load up to {MAX_LINES.toLocaleString()} lines
                        </Button>
                    )}
                </Group>
            )}
            <LogView
                lines={lines}
                live={search.live}
                height={title ? 272 : "max(300px, 100dvh - 340px)"}
                empty={state === "done" ? "No event matches in this time range." : !error && "Waiting for events."}
            />
        </Section>
    );
}

export default function Logs() {
    const [typed, setGroup] = useParam("group");
    const [pattern, setPattern] = useParam("pattern");
    const [range, setRange] = useParam("range", "1h");
    const [from, setFrom] = useParam("from");
    const [to, setTo] = useParam("to");
    const [runs, setRuns] = useState(0);
    const [group] = useDebouncedValue(typed.trim(), TYPING_MILLIS);
    const [filter] = useDebouncedValue(pattern.trim(), TYPING_MILLIS);
    const groups = useCall("logs", "describeLogGroups", { logGroupNamePattern: group || undefined });
    const names = groups.data?.logGroups?.map((each) => each.logGroupName ?? "") ?? [];
    const custom = range === "custom";
    const search: Search = {
        group,
        pattern: filter,
        live: range === "live",
        minutes: Object.hasOwn(MINUTES, range) ? MINUTES[range] : undefined,
        from: (custom && Date.parse(from)) || undefined,
        to: (custom && Date.parse(to)) || undefined,
    };
    const chosen = group && (groups.error || names.includes(group));
    return (
        <Page title="Logs">
            <Section>
                <Group
                    component="form"
                    align="flex-end"
                    onSubmit={(event) => {
                        event.preventDefault();
                        setRuns(runs + 1);
                    }}
                >
                    <Autocomplete label="Log group" flex="1 1 200px" data={names} value={typed} onChange={setGroup} />
                    <TextInput
                        label="Filter pattern"
                        placeholder={"ERROR -retry, or { $.status = 500 }"}
                        flex="2 1 240px"
                        value={pattern}
                        onChange={(event) => setPattern(event.target.value)}
                    />
                    <SegmentedControl
                        aria-label="Time range"
                        data={["live", ...Object.keys(MINUTES), "custom"]}
                        value={range}
                        onChange={setRange}
                    />
                    {custom && (
                        <>
                            <TextInput
                                label="From"
                                type="datetime-local"
                                value={from}
                                onChange={(event) => setFrom(event.target.value)}
                            />
                            <TextInput
                                label="To"
                                type="datetime-local"
                                value={to}
                                onChange={(event) => setTo(event.target.value)}
                            />
                        </>
                    )}
                    <Button type="submit">Search</Button>
                </Group>
            </Section>
            {chosen ? (
                <Results key={JSON.stringify([search, runs])} search={search} />
            ) : (
                <Section title="Log groups">
                    {groups.error && <Failure error={groups.error} />}
                    <Group gap="xs">
                        {names.map((name) => (
                            <Button key={name} size="xs" variant="default" onClick={() => setGroup(name)}>
                                {name}
                            </Button>
                        ))}
                    </Group>
                    {groups.data && names.length === 0 && (
                        <Empty>
                            {group
                                ? "No log group has this name."
                                : "There is no log group yet. Containers with the awslogs driver write to one."}
                        </Empty>
                    )}
                </Section>
            )}
        </Page>
    );
}
