import type { Input } from "../api/models";

export type Definition = Input<"ecs", "registerTaskDefinition">;

/** What DescribeTaskDefinition adds to a definition. */
const READ_ONLY = [
    "taskDefinitionArn",
    "revision",
    "status",
    "requiresAttributes",
    "compatibilities",
    "registeredAt",
    "registeredBy",
    "deregisteredAt",
];

/** A definition, or the output of DescribeTaskDefinition, as the request that registers it. */
export function registrable(value: object): Definition {
    const { taskDefinition, ...rest } = value as { taskDefinition?: object };
    return Object.fromEntries(
        Object.entries({ ...taskDefinition, ...rest }).filter(([name]) => !READ_ONLY.includes(name)),
    ) as unknown as Definition;
}

/** Reads pasted JSON; gives the reason as text if it is no definition. */
export function parseDefinition(text: string): Definition | string {
    let value: unknown;
    try {
        value = JSON.parse(text.trim());
    } catch (error) {
        return /[\u201c\u201d\u00a0]/.test(text)
            ? "This is not JSON: it has typographic quotes or no-break spaces."
            : `This is not JSON: ${(error as Error).message}`;
    }
    if (typeof value !== "object" || value === null || Array.isArray(value))
        return "Paste an object with family and containerDefinitions.";
    const definition = registrable(value);
    return Array.isArray(definition.containerDefinitions)
        ? definition
        : "The definition has no list containerDefinitions.";
}

/** Reads NAME=value lines; gives the reason as text for any other line. */
export function parseEnvironment(text: string): { name: string; value: string }[] | string {
    const lines = text.split(/\r?\n/).filter((line) => line.trim());
    const wrong = lines.find((line) => line.trim().indexOf("=") < 1);
    if (wrong) return `"${wrong}" is not NAME=value.`;
    return lines.map((line) => ({
        name: line.slice(0, line.indexOf("=")).trim(),
        value: line.slice(line.indexOf("=") + 1),
    }));
}
