import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { operate } from "../../api/calls";
import { ApiError } from "../../api/transport";
import { DataTable } from "../../components/DataTable";
import { Section } from "../../components/Page";

/** Each call reads all accounts and regions. */
const POLL_MILLIS = 15_000;

interface Waiver {
    name: string;
    /** The first of the resources that rely on it. */
    resources: string[];
    resourceCount: number;
}

function Resources({ resources, resourceCount }: Waiver) {
    if (resourceCount === 0) return "None";
    return (
        <>
            {resources.map((resource) => (
                <div key={resource} className="break">
                    {resource}
                </div>
            ))}
            {resourceCount > resources.length && `and ${resourceCount - resources.length} more`}
        </>
    );
}

/** Nothing without waivers, or for a principal that is not an operator. */
export function Waivers() {
    const waivers = useQuery({
        queryKey: ["waivers"],
        queryFn: () => operate<{ waivers: Waiver[] }>("waivers"),
        refetchInterval: ({ state }) => (state.error instanceof ApiError && state.error.denied ? false : POLL_MILLIS),
    }).data?.waivers;
    if (!waivers?.length) return null;
    return (
        <Section title="Waivers">
            <Text size="sm" c="dimmed" mb="xs">
                The operator has chosen to accept these, although they have no effect.
            </Text>
            <DataTable
                label="waivers"
                rows={waivers}
                id={(waiver) => waiver.name}
                empty="Nothing is waived."
                columns={{
                    Waiver: (waiver) => waiver.name,
                    "Resources that rely on it": (waiver) => <Resources {...waiver} />,
                }}
            />
        </Section>
    );
}
