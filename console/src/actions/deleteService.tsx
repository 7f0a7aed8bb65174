import type { Service } from "@aws-sdk/client-ecs";
import { Checkbox, List, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { Wire } from "../api/models";
import { Loading } from "../components/Loaded";
import { Action, ActionForm } from "./Action";
import { findLeftovers } from "./leftovers";
import { named } from "./services";
import { step, wait } from "./steps";

interface Props {
    service: Wire<Service>;
}

function DeleteForm(props: Props) {
    // The dialog stays as it was opened while its calls change the service.
    const [service] = useState(props.service);
    const [removes, setRemoves] = useState(true);
    const query = useQuery({
        queryKey: ["leftovers", service.serviceArn],
        staleTime: "static",
        gcTime: 0,
        refetchInterval: false,
        queryFn: () => findLeftovers(service),
    });
    if (query.isPending) return <Loading />;
    const leftovers = query.data ?? [];
    const active = service.status === "ACTIVE";
    const stopped = wait(
        "ecs",
        "describeServices",
        { cluster: named(service).cluster, services: [service.serviceName ?? ""] },
        {
            name: "services-inactive",
            reason: "the service's tasks to stop",
            over: ({ services }) => services?.[0]?.status !== "DRAINING",
        },
    );
    const steps = [
        ...(active ? [step("ecs", "deleteService", { ...named(service), force: true })] : []),
        ...(removes && leftovers.length > 0 ? [stopped, ...leftovers.map((each) => each.step)] : []),
    ];
    return (
        <ActionForm steps={steps} submit="Delete" destructive next={() => "/services"}>
            <Text size="sm">
                {active && `Its ${service.runningCount} running tasks stop. `}
                Its task definitions and logs stay, and so does whatever the service form did not create or something
                else uses.
            </Text>
            {query.error && (
                <Text size="sm">
                    What the service form created stays too, because it could not be listed: {query.error.message}
                </Text>
            )}
            {leftovers.length > 0 && (
                <div>
                    <Checkbox
                        label="Also remove what the service form created"
                        checked={removes}
                        onChange={(event) => setRemoves(event.target.checked)}
                    />
                    <List size="sm" mt="xs" ml="lg" className="break">
                        {leftovers.map(({ name }) => (
                            <List.Item key={name}>{name}</List.Item>
                        ))}
                    </List>
                </div>
            )}
        </ActionForm>
    );
}

/** For a service that is already deleted, it removes what is left. */
export function DeleteService({ service }: Props) {
    return (
        <Action
            label={service.status === "ACTIVE" ? "Delete" : "Clean up"}
            title={`Delete the service ${service.serviceName}?`}
        >
            <DeleteForm service={service} />
        </Action>
    );
}
