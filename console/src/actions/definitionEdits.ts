import type { Definition } from "./definitionText";
import { COMMAND, ENVIRONMENT, HEALTH_COMMAND, SECRETS, type ListFormat } from "./listText";

type Container = NonNullable<Definition["containerDefinitions"]>[number];
export type Fields = ReturnType<typeof fieldsOf>;

/** The values of the form, which shows one container at a time. */
export function fieldsOf(definition: Definition, index: number) {
    const container = definition.containerDefinitions?.[index];
    const number = (value: number | undefined): number | "" => value ?? "";
    return {
        family: definition.family ?? "",
        mode: definition.requiresCompatibilities?.includes("FARGATE")
            ? "FARGATE"
            : (definition.networkMode ?? "bridge"),
        cpu: String(definition.cpu ?? ""),
        memory: String(definition.memory ?? ""),
        taskRole: definition.taskRoleArn ?? "",
        executionRole: definition.executionRoleArn ?? "",
        image: container?.image ?? "",
        port: number(container?.portMappings?.[0]?.containerPort),
        command: COMMAND.format(container?.command),
        environment: ENVIRONMENT.format(container?.environment),
        secrets: SECRETS.format(container?.secrets),
        health: HEALTH_COMMAND.format(container?.healthCheck?.command),
        interval: number(container?.healthCheck?.interval),
        retries: number(container?.healthCheck?.retries),
        startPeriod: number(container?.healthCheck?.startPeriod),
        logs: container?.logConfiguration !== undefined,
    };
}

/** Sets the port of a container's mapping, or adds a mapping. A host port stays unless the network ties it. */
export function withPort(definition: Definition, container: Container, mapping: number, port: number): Container {
    const tied = definition.networkMode === "awsvpc" || definition.networkMode === "host";
    const portMappings = [...(container.portMappings ?? [])];
    const at = mapping < 0 ? portMappings.length : mapping;
    portMappings[at] = {
        ...portMappings[at],
        containerPort: port,
        containerPortRange: undefined,
        ...(tied && { hostPort: undefined }),
    };
    return { ...container, portMappings };
}

function items<T>(format: ListFormat<T>, text: string): T[] | undefined {
    const list = format.parse(text);
    return typeof list === "string" || list.length === 0 ? undefined : list;
}

function awslogs(family: string, region: string): Container["logConfiguration"] {
    return {
        logDriver: "awslogs",
        options: {
            "awslogs-group": `/ecs/${family}`,
            "awslogs-region": region,
            "awslogs-stream-prefix": "ecs",
            "awslogs-create-group": "true",
        },
    };
}

/** Applies the fields that differ from a definition. Every other member stays as it is. */
export function edited(base: Definition, index: number, fields: Fields, region: string): Definition {
    const before = fieldsOf(base, index);
    const changed = (...names: (keyof Fields)[]) => names.some((name) => fields[name] !== before[name]);
    const text = (value: string) => value.trim() || undefined;
    const number = (value: number | "") => (value === "" ? undefined : value);

    const definition = { ...base };
    if (changed("family")) definition.family = fields.family.trim();
    if (changed("cpu")) definition.cpu = text(fields.cpu);
    if (changed("memory")) definition.memory = text(fields.memory);
    if (changed("taskRole")) definition.taskRoleArn = text(fields.taskRole);
    if (changed("executionRole")) definition.executionRoleArn = text(fields.executionRole);
    if (changed("mode")) {
        const fargate = fields.mode === "FARGATE";
        definition.networkMode = (fargate ? "awsvpc" : fields.mode) as Definition["networkMode"];
        definition.requiresCompatibilities = [fargate ? "FARGATE" : "EC2"];
    }

    let container = { ...base.containerDefinitions?.[index] };
    if (changed("port")) {
        if (fields.port === "") container.portMappings = container.portMappings?.slice(1);
        else container = withPort(definition, container, 0, fields.port);
    }
    if (changed("image")) container.image = fields.image.trim();
    if (changed("command")) container.command = items(COMMAND, fields.command);
    if (changed("environment")) container.environment = items(ENVIRONMENT, fields.environment);
    if (changed("secrets")) container.secrets = items(SECRETS, fields.secrets) as Container["secrets"];
    if (changed("logs")) container.logConfiguration = fields.logs ? awslogs(fields.family.trim(), region) : undefined;
    if (changed("health", "interval", "retries", "startPeriod")) {
        const command = items(HEALTH_COMMAND, fields.health);
        container.healthCheck = command && {
            ...container.healthCheck,
            command,
            interval: number(fields.interval),
            retries: number(fields.retries),
            startPeriod: number(fields.startPeriod),
        };
    }
    definition.containerDefinitions = [...(base.containerDefinitions ?? [])];
    definition.containerDefinitions[index] = container;
    return definition;
}
