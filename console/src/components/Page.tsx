import { Anchor, Breadcrumbs, Group, Paper, SimpleGrid, Stack, Text, Title } from "@mantine/core";
import { useDocumentTitle } from "@mantine/hooks";
import type { ReactNode } from "react";
import { Link } from "wouter";

interface PageProps {
    title: string;
    /** The labels and paths of the pages above this one. */
    parents?: [string, string][];
    status?: ReactNode;
    actions?: ReactNode;
    children: ReactNode;
}

export function Page({ title, parents, status, actions, children }: PageProps) {
    useDocumentTitle(`${title} · Gantry`);
    return (
        <Stack gap="md">
            <Group justify="space-between" align="flex-end">
                <Stack gap={4} miw={0}>
                    {parents && (
                        <Breadcrumbs>
                            {parents.map(([label, to]) => (
                                <To key={to} href={to}>
                                    {label}
                                </To>
                            ))}
                        </Breadcrumbs>
                    )}
                    <Group gap="sm">
                        <Title order={1} className="break">
                            {title}
                        </Title>
                        {status}
                    </Group>
                </Stack>
                <Group gap="xs">{actions}</Group>
            </Group>
            {children}
        </Stack>
    );
}

export function Section({ title, actions, children }: { title?: string; actions?: ReactNode; children: ReactNode }) {
    return (
        <Paper component="section" withBorder p="md" miw={0}>
            {title && (
                <Group justify="space-between" mb="sm">
                    <Title order={2}>{title}</Title>
                    <Group gap="xs">{actions}</Group>
                </Group>
            )}
            {children}
        </Paper>
    );
}

/** Labelled values; those that are undefined are left out. */
export function Facts({ of }: { of: Record<string, ReactNode> }) {
    return (
        <SimpleGrid component="dl" m={0} type="container" cols={{ base: 2, "700px": 4 }} verticalSpacing="sm">
            {Object.entries(of)
                .filter(([, value]) => value !== undefined)
                .map(([label, value]) => (
                    <div key={label}>
                        <Text component="dt" size="xs" c="dimmed">
                            {label}
                        </Text>
                        <Text component="dd" size="sm" className="break">
                            {value}
                        </Text>
                    </div>
                ))}
        </SimpleGrid>
    );
}

/** A link to another page of the console. */
export function To({ href, children }: { href: string; children: ReactNode }) {
    return (
        <Anchor component={Link} href={href} size="sm">
            {children}
        </Anchor>
    );
}
