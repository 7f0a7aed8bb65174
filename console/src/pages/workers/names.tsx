import { useQuery } from "@tanstack/react-query";
import { path } from "../../components/format";
import { To } from "../../components/Page";
import { loadSummary } from "../overview/summary";

const REFRESH_MILLIS = 60_000;
const MENTION = /\(container-instance ([0-9a-f]{32})\)|container instance ([0-9a-f]{32})/g;

/** The names of the region's workers, by id. */
function useWorkerNames(enabled = true): Map<string, string> | undefined {
    return useQuery({
        queryKey: ["workerNames"],
        enabled,
        staleTime: REFRESH_MILLIS,
        refetchInterval: REFRESH_MILLIS,
        queryFn: async () => new Map((await loadSummary()).workers.map(({ id, name }) => [id, name])),
    }).data;
}

/** Gives a function that names the workers in these texts, where ECS gives their ids. */
export function useNamedWorkers(texts: (string | undefined)[]): (text: string | undefined) => string {
    const names = useWorkerNames(texts.some((text) => text?.match(MENTION)));
    return (text = "") =>
        text.replace(MENTION, (mention: string, tagged?: string, plain?: string) => {
            const name = names?.get(tagged ?? plain ?? "");
            return name ? `worker ${name}` : mention;
        });
}

/** Only the id of a worker that the user cannot see, such as one of the Fargate pool from another region. */
export function WorkerLink({ id }: { id: string }) {
    const name = useWorkerNames()?.get(id);
    return name ? <To href={path`/workers/${id}`}>{name}</To> : id;
}
