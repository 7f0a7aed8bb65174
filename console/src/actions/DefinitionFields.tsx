import {
    Autocomplete,
    Checkbox,
    NativeSelect,
    NumberInput,
    Select,
    SimpleGrid,
    Textarea,
    TextInput,
} from "@mantine/core";
import type { UseFormReturnType } from "@mantine/form";
import { useQuery } from "@tanstack/react-query";
import { listAll } from "../api/calls";
import type { Fields } from "./definitionEdits";
import { isJsonList, SECRETS } from "./listText";

interface Props {
    form: UseFormReturnType<Fields>;
}

const WHOLE = { allowDecimal: false, allowNegative: false, hideControls: true };

function ListField({ form, name, label, hint }: Props & { name: keyof Fields; label: string; hint: string }) {
    const json = isJsonList(String(form.values[name]));
    return (
        <Textarea
            label={label}
            description={json ? "A JSON list, in which \\n is a line break." : hint}
            rows={json ? 8 : 3}
            resize="vertical"
            spellCheck={false}
            {...form.getInputProps(name)}
        />
    );
}

export function TaskFields({ form }: Props) {
    const roles = useQuery({
        queryKey: ["iam", "roleChoices"],
        refetchInterval: false,
        queryFn: () => listAll("iam", "listRoles", {}, "Roles", "Marker"),
    }).data?.flatMap((role) => role.Arn ?? []);
    const role = { data: roles, limit: 100, placeholder: "None" };
    return (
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
            <TextInput label="CPU units" description="1,024 are one vCPU." {...form.getInputProps("cpu")} />
            <TextInput
                label="Memory"
                description="In MiB; on Fargate 2 to 8 for each CPU unit."
                {...form.getInputProps("memory")}
            />
            <Autocomplete
                label="Task role"
                description="The rights of your program."
                {...role}
                {...form.getInputProps("taskRole")}
            />
            <Autocomplete
                label="Execution role"
                description="The rights to pull the image, read secrets and write logs."
                {...role}
                {...form.getInputProps("executionRole")}
            />
        </SimpleGrid>
    );
}

/** The secrets and parameters that the user may list. */
async function secretChoices() {
    const [secrets, parameters] = await Promise.all([
        listAll("secretsmanager", "listSecrets", {}, "SecretList", "NextToken").catch(() => []),
        listAll("ssm", "describeParameters", { MaxResults: 50 }, "Parameters", "NextToken").catch(() => []),
    ]);
    return [
        { group: "Secrets Manager", items: secrets.map(({ ARN = "", Name = "" }) => ({ value: ARN, label: Name })) },
        { group: "Parameter Store", items: parameters.map(({ Name = "" }) => ({ value: Name, label: Name })) },
    ];
}

function AddSecret({ form }: Props) {
    const { data } = useQuery({ queryKey: ["secretChoices"], refetchInterval: false, queryFn: secretChoices });
    function add(valueFrom: string, label: string) {
        const present = SECRETS.parse(form.values.secrets);
        if (typeof present === "string") return form.setFieldError("secrets", present);
        const name = label.replace(/.*\//, "").replace(/\W/g, "_").toUpperCase();
        form.setFieldValue("secrets", SECRETS.format([...present, { name, valueFrom }]));
    }
    return (
        <Select
            label="Add a secret"
            description="Adds a line to the secrets."
            placeholder="Choose a secret or parameter"
            nothingFoundMessage="There is no such secret or parameter."
            searchable
            limit={100}
            data={data}
            value={null}
            onChange={(value, option) => value && option && add(value, option.label)}
        />
    );
}

export function ContainerFields({ form }: Props) {
    return (
        <SimpleGrid cols={{ sm: 2 }}>
            <TextInput
                label="Image"
                description="From any registry that the workers can reach."
                placeholder="nginx:1.27"
                {...form.getInputProps("image")}
            />
            <NumberInput
                label="Container port"
                description="The port on which the program listens."
                placeholder="None"
                min={1}
                max={65535}
                {...WHOLE}
                {...form.getInputProps("port")}
            />
            <ListField
                form={form}
                name="command"
                label="Command"
                hint="One argument on each line; empty for the image's own."
            />
            <ListField form={form} name="environment" label="Environment" hint="NAME=value on each line." />
            <ListField
                form={form}
                name="secrets"
                label="Secrets"
                hint="NAME=ARN, or NAME=parameter name, on each line."
            />
            <AddSecret form={form} />
            <ListField
                form={form}
                name="health"
                label="Health check"
                hint="A shell command that succeeds while the container is healthy."
            />
            <div>
                {form.values.health.trim() && (
                    <SimpleGrid cols={3} spacing="xs">
                        <NumberInput
                            label="Interval (s)"
                            placeholder="30"
                            {...WHOLE}
                            {...form.getInputProps("interval")}
                        />
                        <NumberInput label="Retries" placeholder="3" {...WHOLE} {...form.getInputProps("retries")} />
                        <NumberInput
                            label="Start period (s)"
                            placeholder="0"
                            {...WHOLE}
                            {...form.getInputProps("startPeriod")}
                        />
                    </SimpleGrid>
                )}
            </div>
            <Checkbox label="Keep the output in a log group" {...form.getInputProps("logs", { type: "checkbox" })} />
        </SimpleGrid>
    );
}
