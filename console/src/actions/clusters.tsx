import type { ContainerInstance } from "@aws-sdk/client-ecs";
import { Checkbox, TextInput } from "@mantine/core";
import { useForm } from "@mantine/form";
import { operate } from "../api/calls";
import type { Wire } from "../api/models";
import { ApiError } from "../api/transport";
import { path, shortName } from "../components/format";
import { Action, ActionForm, Confirm } from "./Action";
import { validName } from "./fields";
import { step } from "./steps";

function ClusterForm() {
    const form = useForm({
        initialValues: { name: "", insights: true },
        validate: { name: (name) => validName(name.trim()) },
    });
    const clusterName = form.values.name.trim();
    const settings = [{ name: "containerInsights" as const, value: form.values.insights ? "enabled" : "disabled" }];
    return (
        <ActionForm
            steps={[step("ecs", "createCluster", { clusterName, settings })]}
            submit="Create"
            validate={() => !form.validate().hasErrors}
            next={() => path`/clusters/${clusterName}`}
        >
            <TextInput
                label="Name"
                description="A new cluster runs Fargate tasks at once, on the installation's workers."
                data-autofocus
                {...form.getInputProps("name")}
            />
            <Checkbox
                label="Container Insights"
                description="Records task counts and network traffic, besides CPU and memory."
                {...form.getInputProps("insights", { type: "checkbox" })}
            />
        </ActionForm>
    );
}

export function CreateCluster() {
    return (
        <Action label="Create cluster" variant="filled">
            <ClusterForm />
        </Action>
    );
}

export function DeleteCluster({ cluster }: { cluster: string }) {
    return (
        <Confirm
            label="Delete"
            title={`Delete the cluster ${cluster}?`}
            steps={[step("ecs", "deleteCluster", { cluster })]}
            next={() => "/clusters"}
        >
            The cluster must have no services, tasks or container instances.
        </Confirm>
    );
}

export function DrainWorker({
    cluster,
    name,
    instance,
}: {
    cluster: string;
    name: string;
    instance: Wire<ContainerInstance>;
}) {
    const id = shortName(instance.containerInstanceArn);
    const drains = instance.status !== "DRAINING";
    const label = drains ? "Drain" : "Activate";
    const steps = [
        step("ecs", "updateContainerInstancesState", {
            cluster,
            containerInstances: [id],
            status: drains ? "DRAINING" : "ACTIVE",
        }),
    ];
    // A principal that is not an operator drains as ECS's API does.
    const beginDrain = () =>
        operate("drain", { worker: id }).catch((error: unknown) => {
            if (!(error instanceof ApiError && error.denied)) throw error;
        });
    return (
        <Confirm
            label={label}
            size="compact-sm"
            title={`${label} the worker ${name}?`}
            steps={steps}
            prepare={drains ? beginDrain : undefined}
            destructive={drains}
        >
            {drains
                ? "It gets no new tasks, and its services, databases, functions and load balancers move to other workers. Standalone tasks keep running."
                : "It gets new tasks again."}
        </Confirm>
    );
}
