import { queries } from "../api/queries";
import { sleep } from "../api/transport";

const PAUSE_MILLIS = 200;
const MAX_PAUSES = 5;

/** Fetches the code of all pages, so that they open after the node that served this one has died. */
export async function preloadPages(): Promise<void> {
    // The open page loads first.
    for (let pauses = 0; pauses === 0 || (pauses < MAX_PAUSES && queries.isFetching()); pauses++)
        await sleep(PAUSE_MILLIS);
    const manifest = (await (await fetch("/console/manifest.json")).json()) as Record<string, { file: string }>;
    for (const { file } of Object.values(manifest).filter(({ file }) => file.endsWith(".js"))) {
        const link = { rel: "modulepreload", fetchPriority: "low", href: `/console/${file}` };
        document.head.append(Object.assign(document.createElement("link"), link));
    }
}
