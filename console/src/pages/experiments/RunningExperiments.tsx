import type { Service } from "@aws-sdk/client-ecs";
import { useQuery } from "@tanstack/react-query";
import { StopExperiment } from "../../actions";
import type { Wire } from "../../api/models";
import { POLL_MILLIS } from "../../api/queries";
import { ApiError } from "../../api/transport";
import { DataTable } from "../../components/DataTable";
import { Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { listRunning, type Running } from "./running";

function Actions({ actions = {} }: Running) {
    return Object.entries(actions).map(([name, { actionId, state }]) => (
        <div key={name} className="break" title={state?.reason}>
            {actionId} <Status of={state?.status} />
        </div>
    ));
}

/** Nothing while no experiment runs, or for a principal that may not read them. */
export function RunningExperiments({ service }: { service?: Wire<Service> }) {
    const running = useQuery({
        queryKey: ["fis", "running", service?.serviceArn],
        queryFn: () => listRunning(service),
        refetchInterval: ({ state }) => (state.error instanceof ApiError && state.error.denied ? false : POLL_MILLIS),
    }).data;
    if (!running?.length) return null;
    return (
        <Section title="Running experiments">
            <DataTable
                label="running experiments"
                rows={running}
                id={(each) => each.id}
                empty="No experiment runs."
                columns={{
                    Experiment: (each) => each.tags?.Name ?? each.id,
                    Status: (each) => <Status of={each.state?.status} />,
                    Faults: (each) => <Actions {...each} />,
                    Started: (each) => <Time at={each.startTime} />,
                    Actions: ({ id, state }) => id && state?.status !== "stopping" && <StopExperiment id={id} />,
                }}
            />
        </Section>
    );
}
