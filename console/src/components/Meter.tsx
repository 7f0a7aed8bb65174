import { Group, Progress, Text } from "@mantine/core";

export const vcpus = (units: number) => `${+(units / 1024).toFixed(2)} vCPU`;
export const memory = (mib: number) => (mib < 1024 ? `${mib} MiB` : `${+(mib / 1024).toFixed(1)} GiB`);

interface Props {
    label: string;
    free: number;
    total: number;
    format: (amount: number) => string;
}

/** How much of a resource is reserved. */
export function Meter({ label, free, total, format }: Props) {
    const reserved = total > 0 ? (100 * (total - free)) / total : 0;
    return (
        <div>
            <Group justify="space-between" gap="xs" mb={2}>
                <Text size="xs">{label}</Text>
                <Text size="xs" c="dimmed">
                    {format(free)} of {format(total)} free
                </Text>
            </Group>
            <Progress value={reserved} color={reserved > 90 ? "orange" : "indigo.5"} aria-label={`${label} reserved`} />
        </div>
    );
}
