import { NativeSelect, SegmentedControl, Textarea } from "@mantine/core";
import { isNotEmpty, useForm } from "@mantine/form";
import { useState } from "react";
import type { Output } from "../api/models";
import { useCall } from "../api/queries";
import { path } from "../components/format";
import { Action, ActionForm } from "./Action";
import { edited, fieldsOf } from "./definitionEdits";
import { ContainerFields, TaskFields } from "./DefinitionFields";
import { parseDefinition, registrable, type Definition } from "./definitionText";
import { validName } from "./fields";
import { COMMAND, ENVIRONMENT, HEALTH_COMMAND, SECRETS } from "./listText";
import { step, type Step } from "./steps";

interface Props {
    /** The revision to start from, with its tags. */
    from?: Output<"ecs", "describeTaskDefinition">;
}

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
    health: /health ?check/i,
    secrets: /secret/i,
    executionRole: /execution ?role/i,
    taskRole: /role/i,
    image: /image/i,
    port: /(\b|container|host)port/i,
    memory: /memory|Fargate configuration/i,
    cpu: /cpu/i,
    environment: /environment/i,
};

const register = (definition: Definition): Step =>
    step("ecs", "registerTaskDefinition", definition, ["REVISION", "taskDefinition.revision"]);

const LISTS = { command: COMMAND, environment: ENVIRONMENT, secrets: SECRETS, health: HEALTH_COMMAND };

const listRules = Object.fromEntries(
    Object.entries(LISTS).map(([name, { parse }]) => [
        name,
        (text: string) => [parse(text)].find((result) => typeof result === "string"),
    ]),
);

function DefinitionForm({ from }: Props) {
    const [base, setBase] = useState(from ? registrable(from) : EMPTY);
    const [index, setIndex] = useState(0);
    const [text, setText] = useState<string | null>(null);
    const [textError, setTextError] = useState("");
    const region =
        useCall("ec2", "describeAvailabilityZones", {}).data?.AvailabilityZones?.[0]?.RegionName ?? "us-east-1";
    const form = useForm({
        initialValues: { ...fieldsOf(base, index), ...(!from && { logs: true }) },
        validate: {
            family: (name) => validName(name.trim()),
            image: isNotEmpty("Name an image, such as nginx:1.27."),
            ...listRules,
        },
    });
    const result = text === null ? edited(base, index, form.values, region) : parseDefinition(text);
    const definition = typeof result === "string" ? undefined : result;
    const containers = base.containerDefinitions ?? [];

    /** Keeps the edits, and shows a container in an editor. Stays at a text that it cannot read. */
    function show(editor: string, container: number) {
        if (typeof result === "string") return setTextError(result);
        if (text === null && Object.keys(LISTS).some((name) => form.validateField(name).hasError)) return;
        form.setValues(fieldsOf(result, container));
        setText(editor === "JSON" ? JSON.stringify(result, null, 2) : null);
        setBase(result);
        setIndex(container);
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
                onChange={(editor) => show(editor, 0)}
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
                <>
                    <TaskFields form={form} />
                    {containers.length > 1 && (
                        <NativeSelect
                            label="Container"
                            description="The fields below belong to this container."
                            data={containers.map(({ name = "" }, at) => ({ value: `${at}`, label: name }))}
                            value={index}
                            onChange={(event) => show("Form", Number(event.target.value))}
                        />
                    )}
                    <ContainerFields form={form} />
                </>
            )}
        </ActionForm>
    );
}

export function RegisterDefinition({ from }: Props) {
    return (
        <Action label={from ? "New revision" : "Register definition"} variant="filled" wide>
            <DefinitionForm from={from} />
        </Action>
    );
}
