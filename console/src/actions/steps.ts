import type { Input, Operation, Output, ServiceName } from "../api/models";

/** One API call of an action. */
export interface Step {
    service: ServiceName;
    operation: string;
    input: object;
    /** Keeps a member of the output, such as `LoadBalancers[0].LoadBalancerArn`, for later steps. */
    saves?: [variable: string, path: string];
    /** Repeats the call until `over` accepts its output, as the CLI's waiter of this name does. */
    waiter?: { name: string; reason: string; over: (output: unknown) => boolean };
}

/** Stands in an input for what an earlier step saved. Users' text is never an instance of it. */
class Variable {
    readonly name: string;

    constructor(name: string) {
        this.name = name;
    }
}

export function step<S extends ServiceName, O extends Operation<S>>(
    service: S,
    operation: O,
    input: Input<S, O>,
    saves?: Step["saves"],
): Step {
    return { service, operation, input: input as object, saves };
}

export function wait<S extends ServiceName, O extends Operation<S>>(
    service: S,
    operation: O,
    input: Input<S, O>,
    waiter: { name: string; reason: string; over: (output: Output<S, O>) => boolean },
): Step {
    return { ...step(service, operation, input), waiter: waiter as Step["waiter"] };
}

export function saved(variable: string): string {
    return new Variable(variable) as unknown as string;
}

/** The input with the values of its variables. */
export function resolve(input: object, values: Record<string, string>): object {
    return JSON.parse(
        JSON.stringify(input, (_, value: unknown) => (value instanceof Variable ? values[value.name] : value)),
    );
}

export function select(output: unknown, path: string): string {
    return path
        .split(/[.[\]]+/)
        .filter(Boolean)
        .reduce((value, key) => (value as Record<string, unknown>)[key], output) as string;
}

const CLI_NAMES: Partial<Record<ServiceName, string>> = {
    elasticloadbalancing: "elbv2",
    monitoring: "cloudwatch",
    codedeploy: "deploy",
};

function kebab(name: string): string {
    return name.replace(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/g, "-").toLowerCase();
}

export function quote(text: string): string {
    return /^[\w./:@,=+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** JSON as one shell word, in which only variables are expanded. */
function json(value: unknown): string {
    const marker = `<${Math.random()}>`;
    const text = JSON.stringify(value, (_, each: unknown) =>
        each instanceof Variable ? marker + each.name + marker : each,
    );
    return text
        .split(marker)
        .map((part, index) => (index % 2 ? `"$${part}"` : quote(part)))
        .join("");
}

function option([member, value]: [string, unknown]): string {
    if (typeof value === "boolean") return `--${value ? "" : "no-"}${kebab(member)}`;
    if (value instanceof Variable) return `--${kebab(member)} "$${value.name}"`;
    return `--${kebab(member)} ${typeof value === "object" ? json(value) : quote(String(value))}`;
}

/** The AWS CLI command that makes the same call. */
export function command({ service, operation, input, saves, waiter }: Step, region: string | null): string {
    const members = Object.entries(input).filter(([, value]) => value !== undefined);
    // The CLI would take these values for an option or a file.
    const ambiguous = members.some(([, value]) => typeof value === "string" && /^(-|fileb?:\/\/)/.test(value));
    const options = ambiguous ? [`--cli-input-json ${json(input)}`] : members.map(option);
    if (region) options.push(`--region ${quote(region)}`);
    if (saves) options.push(`--query ${quote(saves[1])} --output text`);
    const name = waiter ? `wait ${waiter.name}` : kebab(operation);
    const text = [`aws ${CLI_NAMES[service] ?? service} ${name}`, ...options].join(
        options.join().length > 60 ? " \\\n  " : " ",
    );
    return saves ? `${saves[0]}=$(${text})` : text;
}
