import type { Service } from "@aws-sdk/client-ecs";
import { NumberInput } from "@mantine/core";
import { useForm } from "@mantine/form";
import type { Wire } from "../api/models";
import { useCall } from "../api/queries";
import { shortName } from "../components/format";
import { Action, ActionForm, Confirm } from "./Action";
import { validCount } from "./scaling";
import { step } from "./steps";

interface Props {
    service: Wire<Service>;
}

export const named = (service: Wire<Service>) => ({
    cluster: shortName(service.clusterArn),
    service: service.serviceName,
});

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
