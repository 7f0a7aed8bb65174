import type { Task } from "@aws-sdk/client-ecs";
import { Button, Text } from "@mantine/core";
import { SquareTerminal } from "lucide-react";
import { useState } from "react";
import type { Wire } from "../../api/models";
import { Section } from "../../components/Page";
import { Terminal } from "../../components/Terminal";

export function TaskTerminal({ task }: { task: Wire<Task> }) {
    const [open, setOpen] = useState<string>();
    const actions = task.containers
        ?.filter((container) => container.lastStatus === "RUNNING")
        .map(({ name }) => (
            <Button
                key={name}
                size="xs"
                variant="default"
                leftSection={<SquareTerminal />}
                onClick={() => setOpen(open === name ? undefined : name)}
            >
                {open === name ? "Close" : "Open"} a shell in {name}
            </Button>
        ));
    return (
        <Section title="Terminal" actions={actions}>
            {open ? (
                <Terminal task={task} container={open} />
            ) : (
                <Text size="sm" c="dimmed">
                    A shell needs the permission ecs:ExecuteCommand, and an image that contains one. If the task was
                    started without enableExecuteCommand, it also needs gantry:EnterTask.
                </Text>
            )}
        </Section>
    );
}
