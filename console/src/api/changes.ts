import type { Query } from "@tanstack/react-query";
import { POLL_MILLIS, queries } from "./queries";
import { post, sleep } from "./transport";

const MIN_PAUSE_MILLIS = 400;
const TIMEOUT_MILLIS = 25_000;

/** Queries that are polled rarely or never, such as charts and searches, keep their own pace. */
function isLive(query: Query): boolean {
    return query.observers.some(({ options: { refetchInterval } }) => {
        const interval = typeof refetchInterval === "function" ? refetchInterval(query) : refetchInterval;
        return typeof interval === "number" && interval <= POLL_MILLIS;
    });
}

/** Refreshes the page's queries whenever the state changes, until the signal aborts. */
export async function followChanges(signal: AbortSignal): Promise<void> {
    let known = "";
    while (!signal.aborted) {
        try {
            const response = await post("changes", { version: known }, signal, TIMEOUT_MILLIS);
            const { version } = (await response.json()) as { version: string };
            const start = Date.now();
            if (version !== known)
                await queries.invalidateQueries({ predicate: isLive }, { cancelRefetch: known !== "" });
            known = version;
            // A page that is slow to load refreshes less often.
            await sleep(Math.min(POLL_MILLIS, Math.max(MIN_PAUSE_MILLIS, Date.now() - start)));
        } catch {
            await sleep(MIN_PAUSE_MILLIS);
        }
    }
}
