import { Code } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { DataTable } from "./DataTable";
import { Loaded } from "./Loaded";
import { Section } from "./Page";

interface Props<R> {
    title?: string;
    label: string;
    /** Identifies the query; it begins with the service. */
    source: unknown[];
    load: () => Promise<R[] | undefined>;
    columns: Record<string, (row: R) => ReactNode>;
    id: (row: R) => string | undefined;
    empty: ReactNode;
    actions?: ReactNode;
}

/** A section with one live table. */
export function Listing<R>({ title, source, load, actions, ...table }: Props<R>) {
    const query = useQuery({ queryKey: source, queryFn: async () => (await load()) ?? [] });
    return (
        <Section title={title} actions={actions}>
            <Loaded query={query}>{(rows) => <DataTable rows={rows} {...table} />}</Loaded>
        </Section>
    );
}

/** A JSON document, indented. */
export function JsonBlock({ of }: { of: unknown }) {
    return (
        <Code block className="break" style={{ whiteSpace: "pre-wrap" }}>
            {JSON.stringify(of, null, 2)}
        </Code>
    );
}
