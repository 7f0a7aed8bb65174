import type { TaskDefinition } from "@aws-sdk/client-ecs";
import { Checkbox, NativeSelect, NumberInput, SegmentedControl, SimpleGrid, Textarea, TextInput } from "@mantine/core";
import { isNotEmpty, useForm } from "@mantine/form";
import { useState } from "react";
import type { Wire } from "../api/models";
import { useCall } from "../api/queries";
import { path } from "../components/format";
import { Action, ActionForm } from "./Action";
import { parseDefinition, parseEnvironment, registrable, type Definition } from "./definitionText";
import { validName } from "./fields";
import { step, type Step } from "./steps";

const EMPTY: Definition = {
    family: "",
    networkMode: "awsvpc",
    requiresCompatibilities: ["FARGATE"],
    cpu: "256",
    memory: "512",
    containerDefinitions: [{ name: "app" }],
};

/** The first of these that an error of the API mentions is its field. */
const FIELDS = {
    family: /family/i,
    image: /image/i,
    port: /(\b|container|host)port/i,
    memory: /memory|Fargate configuration/i,
    cpu: /cpu/i,
    environment: /environment/i,
};

const register = (definition: Definition): Step =>
    step("ecs", "registerTaskDefinition", definition, ["REVISION", "taskDefinition.revision"]);

/** The form shows the first container; all other members of a definition are kept. */
function fieldsOf(definition: Definition) {
    const container = definition.containerDefinitions?.[0];
    return {
        family: definition.family ?? "",
        mode: definition.requiresCompatibilities?.includes("FARGATE")
            ? "FARGATE"
            : (definition.networkMode ?? "bridge"),
        cpu: definition.cpu ?? "",
        memory: definition.memory ?? "",
        image: container?.image ?? "",
        port: (container?.portMappings?.[0]?.containerPort ?? "") as number | "",
        command: container?.command?.join("\n") ?? "",
        environment: container?.environment?.map(({ name, value }) => `${name}=${value}`).join("\n") ?? "",
        logs: definition === EMPTY || container?.logConfiguration !== undefined,
    };
}

function edited(base: Definition, fields: ReturnType<typeof fieldsOf>, region: string): Definition {
    const before = fieldsOf(base);
    const [first, ...others] = base.containerDefinitions ?? [];
    const container = { ...first, image: fields.image.trim() };
    const family = fields.family.trim();
    const environment = parseEnvironment(fields.environment);
    if (fields.command !== before.command) container.command = fields.command.split(/\r?\n/).filter(Boolean);
    if (fields.environment !== before.environment && Array.isArray(environment)) container.environment = environment;
    if (fields.port !== before.port) {
        const [mapping, ...rest] = container.portMappings ?? [];
        container.portMappings =
            fields.port === "" ? rest : [{ ...mapping, containerPort: fields.port, hostPort: undefined }, ...rest];
    }
    const options = {
        "awslogs-group": `/ecs/${family}`,
        "awslogs-region": region,
        "awslogs-stream-prefix": "ecs",
        "awslogs-create-group": "true",
    };
    container.logConfiguration = fields.logs
        ? (container.logConfiguration ?? { logDriver: "awslogs", options })
        : undefined;
    const definition = {
        ...base,
        family,
        cpu: fields.cpu.trim() || undefined,
        memory: fields.memory.trim() || undefined,
        containerDefinitions: [container, ...others],
    };
    if (fields.mode === before.mode) return definition;
    const fargate = fields.mode === "FARGATE";
    return {
        ...definition,
        networkMode: (fargate ? "awsvpc" : fields.mode) as Definition["networkMode"],
        requiresCompatibilities: [fargate ? "FARGATE" : "EC2"],
    };
}

function DefinitionForm({ from }: { from?: Wire<TaskDefinition> }) {
    const [base, setBase] = useState(from ? registrable(from) : EMPTY);
    const [text, setText] = useState<string | null>(null);
    const [textError, setTextError] = useState("");
    const region =
        useCall("ec2", "describeAvailabilityZones", {}).data?.AvailabilityZones?.[0]?.RegionName ?? "us-east-1";
    const form = useForm({
        initialValues: fieldsOf(base),
        validate: {
            family: (name) => validName(name.trim()),
            image: isNotEmpty("Name an image, such as nginx:1.27."),
            environment: (lines) => [parseEnvironment(lines)].find((result) => typeof result === "string"),
        },
    });
    const result = text === null ? edited(base, form.values, region) : parseDefinition(text);
    const definition = typeof result === "string" ? undefined : result;

    function switchEditor(to: string) {
        if (typeof result === "string") return setTextError(result);
        setText(to === "JSON" ? JSON.stringify(result, null, 2) : null);
        setBase(result);
        form.setValues(fieldsOf(result));
    }

    function validate() {
        if (typeof result === "string") setTextError(result);
        return text === null ? !form.validate().hasErrors : definition !== undefined;
    }

    function locate({ message }: Error) {
        if (/not authorized/.test(message)) return false;
        const field = Object.entries(FIELDS).find(([, pattern]) => pattern.test(message))?.[0];
        if (text !== null) setTextError(message);
        else if (field) form.setFieldError(field, message);
        return text !== null || field !== undefined;
    }

    return (
        <ActionForm
            steps={definition ? [register(definition)] : []}
            submit="Register"
            validate={validate}
            locate={locate}
            next={({ REVISION }) => path`/definitions/${definition?.family}/${REVISION}`}
        >
            <SegmentedControl
                aria-label="Editor"
                data={["Form", "JSON"]}
                value={text === null ? "Form" : "JSON"}
                onChange={switchEditor}
                w={200}
            />
            {text !== null ? (
                <Textarea
                    label="Task definition"
                    description="A file for register-task-definition, or the output of describe-task-definition."
                    rows={18}
                    spellCheck={false}
                    styles={{ input: { fontFamily: "var(--mantine-font-family-monospace)" } }}
                    value={text}
                    error={textError}
                    onChange={(event) => {
                        setText(event.target.value);
                        setTextError("");
                    }}
                />
            ) : (
                <SimpleGrid cols={{ sm: 2 }}>
                    <TextInput label="Family" data-autofocus {...form.getInputProps("family")} />
                    <NativeSelect
                        label="Runs on"
                        {...form.getInputProps("mode")}
                        data={[
                            { value: "FARGATE", label: "Fargate" },
                            ...["awsvpc", "bridge", "host", "none"].map((value) => ({
                                value,
                                label: `The cluster's workers, network ${value}`,
                            })),
                        ]}
                    />
                    <TextInput label="Image" placeholder="nginx:1.27" {...form.getInputProps("image")} />
                    <NumberInput
                        label="Container port"
                        placeholder="None"
                        min={1}
                        max={65535}
                        allowDecimal={false}
                        hideControls
                        {...form.getInputProps("port")}
                    />
                    <TextInput label="CPU units" description="1,024 are one vCPU." {...form.getInputProps("cpu")} />
                    <TextInput
                        label="Memory"
                        description="In MiB; on Fargate 2 to 8 for each CPU unit."
                        {...form.getInputProps("memory")}
                    />
                    <Textarea
                        label="Command"
                        description="One argument on each line; empty for the image's own."
                        rows={3}
                        {...form.getInputProps("command")}
                    />
                    <Textarea
                        label="Environment"
                        description="NAME=value on each line."
                        rows={3}
                        {...form.getInputProps("environment")}
                    />
                    <Checkbox
                        label="Keep the output in a log group"
                        {...form.getInputProps("logs", { type: "checkbox" })}
                    />
                </SimpleGrid>
            )}
        </ActionForm>
    );
}

export function RegisterDefinition({ from }: { from?: Wire<TaskDefinition> }) {
    return (
        <Action label={from ? "New revision" : "Register definition"} variant="filled" wide>
            <DefinitionForm from={from} />
        </Action>
    );
}
