import { allPages, call } from "../../api/calls";
import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { To } from "../../components/Page";
import { Status } from "../../components/Status";
import { loadSummary } from "../overview/summary";
import { TaskProgress } from "../services/ServiceTable";
import { serviceState } from "../services/state";
import { definitionsNaming, servicesScalingOn } from "./services";

async function loadServices(name: string, arn: string) {
    const [{ services }, scaling] = await Promise.all([loadSummary(), servicesScalingOn(name)]);
    const naming = await definitionsNaming(arn, [...new Set(services.map((each) => each.definition))].filter(Boolean));
    return services
        .map((service) => ({
            ...service,
            uses: [
                scaling.includes(`service/${service.cluster}/${service.name}`) && "scales on the queue",
                naming.includes(service.definition) && "names the queue in a variable",
            ].filter(Boolean),
        }))
        .filter((service) => service.uses.length > 0);
}

/** SQS does not record who receives, so this lists the functions and services that are configured for a queue. */
export function Consumers({ name, arn }: { name: string; arn: string }) {
    return (
        <>
            <Listing
                title="Functions that consume it"
                label="event source mappings"
                source={["lambda", "mappings", arn]}
                id={(mapping) => `${mapping.FunctionArn} ${mapping.UUID}`}
                empty="Connect a function with aws lambda create-event-source-mapping."
                load={() =>
                    allPages(async (Marker) => {
                        const page = await call("lambda", "listEventSourceMappings", { EventSourceArn: arn, Marker });
                        return [page.EventSourceMappings, page.NextMarker];
                    })
                }
                columns={{
                    Function: (mapping) => {
                        const qualified = mapping.FunctionArn?.split(":function:")[1];
                        return <To href={path`/functions/${qualified?.split(":")[0]}`}>{qualified}</To>;
                    },
                    State: (mapping) => <Status of={mapping.State} />,
                    "Batch size": (mapping) => mapping.BatchSize,
                    "Last result": (mapping) => mapping.LastProcessingResult,
                }}
            />
            <Listing
                title="Services that use it"
                label="services"
                source={["ecs", "queue users", arn]}
                id={(service) => `${service.cluster}/${service.name}`}
                empty="No service scales on this queue, or names it in a variable."
                load={() => loadServices(name, arn)}
                columns={{
                    Service: (service) => (
                        <To href={path`/services/${service.cluster}/${service.name}`}>{service.name}</To>
                    ),
                    Cluster: (service) => service.cluster,
                    State: (service) => <Status of={serviceState(service)} />,
                    "Running tasks": (service) => <TaskProgress {...service} />,
                    Use: (service) => service.uses.join(", "),
                }}
            />
        </>
    );
}
