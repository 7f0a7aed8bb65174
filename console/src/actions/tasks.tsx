import type { Task } from "@aws-sdk/client-ecs";
import { NumberInput } from "@mantine/core";
import { isInRange, useForm } from "@mantine/form";
import type { Wire } from "../api/models";
import { path, shortName } from "../components/format";
import { Action, ActionForm, Confirm } from "./Action";
import { initialPlacement, PlacementFields, placementRules, usePlacement } from "./fields";
import { step } from "./steps";

function RunForm({ cluster }: { cluster?: string }) {
    const form = useForm({
        initialValues: { ...initialPlacement(cluster), count: 1 },
        validate: { ...placementRules, count: isInRange({ min: 1, max: 10 }, "Run 1 to 10 tasks.") },
    });
    const { definition, count, groups } = form.values;
    const placement = usePlacement(form.values);
    const run = step(
        "ecs",
        "runTask",
        {
            cluster: placement.cluster,
            taskDefinition: definition,
            count,
            launchType: placement.launchType,
            networkConfiguration: placement.network(groups),
        },
        ["TASK", "tasks[0].taskArn"],
    );

    function validate() {
        if (form.validate().hasErrors) return false;
        // A user may be allowed to run a definition, but not to read it.
        if (placement.definition || placement.denied) return true;
        form.setErrors({ definition: placement.problem });
        return false;
    }

    return (
        <ActionForm
            steps={definition ? [run] : []}
            submit="Run"
            validate={validate}
            next={({ TASK }) =>
                count === 1
                    ? path`/tasks/${placement.cluster}/${shortName(TASK)}`
                    : path`/clusters/${placement.cluster}`
            }
        >
            <PlacementFields form={form} of={placement} />
            <NumberInput label="Tasks" allowDecimal={false} hideControls maw={160} {...form.getInputProps("count")} />
        </ActionForm>
    );
}

export function RunTask({ cluster }: { cluster?: string }) {
    return (
        <Action label="Run task" wide>
            <RunForm cluster={cluster} />
        </Action>
    );
}

export function StopTask({ task, compact }: { task: Wire<Task>; compact?: boolean }) {
    if (task.desiredStatus === "STOPPED") return null;
    const id = shortName(task.taskArn);
    return (
        <Confirm
            label="Stop"
            size={compact ? "compact-sm" : undefined}
            title={`Stop the task ${id}?`}
            steps={[
                step("ecs", "stopTask", {
                    cluster: shortName(task.clusterArn),
                    task: id,
                    reason: "Stopped in the console",
                }),
            ]}
        >
            Its containers get SIGTERM, and SIGKILL after their stop timeout.
            {task.group?.startsWith("service:") && " Its service starts a replacement."}
        </Confirm>
    );
}
