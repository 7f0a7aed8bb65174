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
    "deleteRequestedAt",
];

/** A definition, or the output of DescribeTaskDefinition, as the request that registers it. */
export function registrable(value: object): Definition {
    const { taskDefinition, ...rest } = value as { taskDefinition?: object };
    const definition = Object.fromEntries(
        Object.entries({ ...taskDefinition, ...rest }).filter(([name]) => !READ_ONLY.includes(name)),
    ) as unknown as Definition;
    if (!Array.isArray(definition.tags)) return definition;
    // ECS rejects an empty list, and the tags that a service such as CloudFormation has set.
    const tags = definition.tags.filter((tag) => !/^aws:/i.test(tag?.key ?? ""));
    return { ...definition, tags: tags.length > 0 ? tags : undefined };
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
