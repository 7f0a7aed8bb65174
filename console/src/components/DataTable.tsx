import { Group, Pagination, Stack, Table, Text, TextInput } from "@mantine/core";
import { Search } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useParam } from "./useParam";

const PAGE_SIZE = 25;

interface Props<R> {
    label: string;
    rows: R[] | undefined;
    /** The cell of a row, by heading. */
    columns: Record<string, (row: R) => ReactNode>;
    /** A row's unique key, which the filter searches too. */
    id: (row: R) => string | undefined;
    /** What to say, and offer, when there are no rows. */
    empty: ReactNode;
}

export function DataTable<R>({ label, rows = [], columns, id, empty }: Props<R>) {
    const [filter, setFilter] = useParam(`${label}-filter`);
    const [chosen, setChosen] = useState(1);
    if (rows.length === 0) return <Empty>{empty}</Empty>;
    const matching = rows.filter((row) => (id(row) ?? "").toLowerCase().includes(filter.trim().toLowerCase()));
    const pages = Math.ceil(matching.length / PAGE_SIZE);
    const page = Math.min(chosen, pages);
    return (
        <Stack gap="xs">
            {(rows.length > 10 || filter) && (
                <TextInput
                    aria-label={`Filter ${label}`}
                    placeholder={`Filter ${rows.length} ${label}`}
                    leftSection={<Search />}
                    maw={320}
                    value={filter}
                    onChange={(event) => setFilter(event.target.value)}
                />
            )}
            <div className="scroll" role="group" aria-label={label} tabIndex={0}>
                <Table highlightOnHover>
                    <Table.Thead>
                        <Table.Tr>
                            {Object.keys(columns).map((heading) => (
                                <Table.Th key={heading}>{heading}</Table.Th>
                            ))}
                        </Table.Tr>
                    </Table.Thead>
                    <Table.Tbody>
                        {matching.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((row) => (
                            <Table.Tr key={id(row)}>
                                {Object.entries(columns).map(([heading, cell]) => (
                                    <Table.Td key={heading}>{cell(row)}</Table.Td>
                                ))}
                            </Table.Tr>
                        ))}
                    </Table.Tbody>
                </Table>
            </div>
            {matching.length === 0 && <Empty>Nothing matches the filter.</Empty>}
            {pages > 1 && (
                <Group justify="flex-end">
                    <Pagination
                        size="sm"
                        total={pages}
                        value={page}
                        onChange={setChosen}
                        getControlProps={(control) => ({ "aria-label": `${control} page` })}
                    />
                </Group>
            )}
        </Stack>
    );
}

export function Empty({ children }: { children: ReactNode }) {
    return (
        <Text component="div" size="sm" c="dimmed" ta="center" py="lg">
            {children}
        </Text>
    );
}
