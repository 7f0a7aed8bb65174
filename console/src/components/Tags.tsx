import { Code, Group } from "@mantine/core";

export function Tags({ of }: { of: { key?: string; value?: string }[] | undefined }) {
    if (!of?.length) return null;
    return (
        <Group gap={6} mt="sm" role="group" aria-label="Tags">
            {of.map(({ key, value }) => (
                <Code key={key} className="break">
                    {value ? `${key}: ${value}` : key}
                </Code>
            ))}
        </Group>
    );
}
