/** Fetches the code of all pages, so that they open after the node that served this one has died. */
export async function preloadPages(): Promise<void> {
    const manifest = (await (await fetch("/console/manifest.json")).json()) as Record<string, { file: string }>;
    for (const { file } of Object.values(manifest).filter(({ file }) => file.endsWith(".js"))) {
        const link = { rel: "modulepreload", fetchPriority: "low", href: `/console/${file}` };
        document.head.append(Object.assign(document.createElement("link"), link));
    }
}
