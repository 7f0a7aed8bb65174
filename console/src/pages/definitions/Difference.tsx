import type { TaskDefinition } from "@aws-sdk/client-ecs";
import { Text } from "@mantine/core";
import { diffLines } from "diff";
import { useMemo } from "react";
import type { Wire } from "../../api/models";

const MAX_DIFF_MILLIS = 1_000;

/** Members that ECS sets, and that RegisterTaskDefinition does not take. */
const GENERATED =
    /^(taskDefinitionArn|revision|status|requiresAttributes|compatibilities|(de)?registered(At|By)|deleteRequestedAt)$/;

function registration(definition: Wire<TaskDefinition>): string {
    const own = Object.fromEntries(Object.entries(definition).filter(([name]) => !GENERATED.test(name)));
    return `${JSON.stringify(own, (_, value) => (Array.isArray(value) && value.length === 0 ? undefined : value), 2)}\n`;
}

/** A revision as JSON, with the lines marked in which it differs from another. */
export function Difference({ of, from }: { of: Wire<TaskDefinition>; from?: Wire<TaskDefinition> }) {
    const parts = useMemo(() => {
        const [before, after] = [registration(from ?? of), registration(of)];
        return (
            diffLines(before, after, { timeout: MAX_DIFF_MILLIS }) ?? [
                { value: before, added: false, removed: true },
                { value: after, added: true, removed: false },
            ]
        );
    }, [of, from]);
    return (
        <>
            {from && parts.length === 1 && (
                <Text size="sm" c="dimmed" mb="xs">
                    The two revisions are equal.
                </Text>
            )}
            <pre className="log difference" role="group" aria-label="Definition as JSON" tabIndex={0}>
                {parts.map(({ value, added, removed }, i) => {
                    const Part = added ? "ins" : removed ? "del" : "span";
                    const sign = added ? "+ " : removed ? "- " : "  ";
                    return <Part key={i}>{from ? value.replace(/^(?=.)/gm, sign) : value}</Part>;
                })}
            </pre>
        </>
    );
}
