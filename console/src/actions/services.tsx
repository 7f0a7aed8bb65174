import type { DeploymentStrategy, Service } from "@aws-sdk/client-ecs";
import { NativeSelect, NumberInput, SimpleGrid } from "@mantine/core";
import { isInRange, useForm } from "@mantine/form";
import type { Wire } from "../api/models";
import { useCall } from "../api/queries";
import { shortName } from "../components/format";
import { Action, ActionForm, Confirm } from "./Action";
import { DefinitionSelect } from "./fields";
import { Plan } from "./Plan";
import { validCount } from "./scaling";
import { step } from "./steps";

interface Props {
    service: Wire<Service>;
}

const STRATEGIES = [
    { value: "ROLLING", label: "Rolling" },
    { value: "BLUE_GREEN", label: "Blue/green" },
    { value: "CANARY", label: "Canary" },
    { value: "LINEAR", label: "Linear" },
];

const named = (service: Wire<Service>) => ({ cluster: shortName(service.clusterArn), service: service.serviceName });

function DeployForm({ service }: Props) {
    const present = service.deploymentConfiguration;
    const running = shortName(service.taskDefinition);
    const family = running.split(":")[0];
    const latest = useCall("ecs", "describeTaskDefinition", { taskDefinition: family }).data?.taskDefinition;
    const form = useForm({
        initialValues: {
            definition: "",
            strategy: (present?.strategy ?? "ROLLING") as DeploymentStrategy,
            bake: present?.bakeTimeInMinutes || 5,
        },
        validate: {
            bake: (bake, { strategy }) =>
                strategy !== "ROLLING" && isInRange({ min: 0, max: 1_440 }, "Enter 0 to 1,440 minutes.")(bake),
        },
    });
    const { strategy, bake } = form.values;
    const taskDefinition = form.values.definition || shortName(latest?.taskDefinitionArn) || running;
    const staged = strategy !== "ROLLING";
    const update = { ...named(service), taskDefinition, forceNewDeployment: taskDefinition === running || undefined };
    const same = strategy === (present?.strategy ?? "ROLLING");
    const configuration =
        same && !staged
            ? undefined
            : same
              ? { ...present, bakeTimeInMinutes: bake }
              : {
                    ...present,
                    strategy,
                    bakeTimeInMinutes: staged ? bake : 0,
                    canaryConfiguration: undefined,
                    linearConfiguration: undefined,
                };
    return (
        <ActionForm
            steps={[step("ecs", "updateService", { ...update, deploymentConfiguration: configuration })]}
            submit="Deploy"
            validate={() => !form.validate().hasErrors}
        >
            <SimpleGrid cols={{ sm: 3 }}>
                <DefinitionSelect
                    family={family}
                    description={`Now ${running}.`}
                    {...form.getInputProps("definition")}
                    value={taskDefinition}
                />
                <NativeSelect
                    label="Strategy"
                    description="Kept for later deployments."
                    data={STRATEGIES}
                    {...form.getInputProps("strategy")}
                />
                {staged && (
                    <NumberInput
                        label="Bake time"
                        description="Minutes that the old tasks stay."
                        allowDecimal={false}
                        hideControls
                        {...form.getInputProps("bake")}
                    />
                )}
            </SimpleGrid>
            <Plan update={{ ...update, strategy, bakeTimeInMinutes: configuration?.bakeTimeInMinutes }} />
        </ActionForm>
    );
}

export function Deploy({ service }: Props) {
    if ((service.deploymentController?.type ?? "ECS") !== "ECS") return null;
    return (
        <Action label="Deploy" title={`Deploy ${service.serviceName}`} variant="filled" wide>
            <DeployForm service={service} />
        </Action>
    );
}

function ScaleForm({ service }: Props) {
    const form = useForm({ initialValues: { count: service.desiredCount ?? 0 }, validate: { count: validCount } });
    const { count } = form.values;
    return (
        <ActionForm
            steps={[step("ecs", "updateService", { ...named(service), desiredCount: count })]}
            submit={count === 0 ? "Stop all tasks" : "Scale"}
            destructive={count === 0}
            validate={() => !form.validate().hasErrors}
        >
            <NumberInput
                label="Desired tasks"
                description="Scaling policies may change it again."
                allowDecimal={false}
                hideControls
                data-autofocus
                {...form.getInputProps("count")}
            />
        </ActionForm>
    );
}

export function Scale({ service }: Props) {
    if (service.schedulingStrategy === "DAEMON") return null;
    return (
        <Action label="Scale" title={`Scale ${service.serviceName}`}>
            <ScaleForm service={service} />
        </Action>
    );
}

export function DeleteService({ service }: Props) {
    return (
        <Confirm
            label="Delete"
            title={`Delete the service ${service.serviceName}?`}
            steps={[step("ecs", "deleteService", { ...named(service), force: true })]}
            next={() => "/services"}
        >
            Its {service.runningCount} running tasks stop. Its load balancer, security groups, DNS name and logs stay.
        </Confirm>
    );
}

export function DeploymentControls({ service }: Props) {
    const serviceDeploymentArn = useCall("ecs", "listServiceDeployments", {
        ...named(service),
        status: ["IN_PROGRESS"],
    }).data?.serviceDeployments?.[0]?.serviceDeploymentArn;
    const deployment = useCall(
        "ecs",
        "describeServiceDeployments",
        serviceDeploymentArn ? { serviceDeploymentArns: [serviceDeploymentArn] } : undefined,
    ).data?.serviceDeployments?.[0];
    if (!deployment) return null;
    const paused = deployment.lifecycleHookDetails?.filter((hook) => hook.status === "AWAITING_ACTION") ?? [];
    return (
        <>
            {paused.length > 0 && (
                <Confirm
                    label="Continue"
                    title="Continue the deployment?"
                    destructive={false}
                    steps={paused.map(({ hookId }) =>
                        step("ecs", "continueServiceDeployment", { serviceDeploymentArn, hookId, action: "CONTINUE" }),
                    )}
                >
                    It is paused at the stage {deployment.lifecycleStage}.
                </Confirm>
            )}
            {deployment.sourceServiceRevisions?.length ? (
                <Confirm
                    label="Roll back"
                    title="Roll the deployment back?"
                    steps={[step("ecs", "stopServiceDeployment", { serviceDeploymentArn, stopType: "ROLLBACK" })]}
                >
                    Traffic returns to the last revision that was deployed successfully, and the new tasks stop.
                </Confirm>
            ) : null}
        </>
    );
}
