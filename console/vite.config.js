import { licences } from "./licences.js";

export default {
    plugins: [licences],
    base: "/console/",
    html: { cspNonce: "CSP_NONCE" },
    build: {
        manifest: "manifest.json",
        cssCodeSplit: false,
        outDir: "target/classes/console",
        emptyOutDir: true,
        assetsInlineLimit: 0,
        reportCompressedSize: false,
        chunkSizeWarningLimit: 800,
        rollupOptions: {
            // A page would otherwise wait for twenty small files.
            output: { experimentalMinChunkSize: 20_000 },
            onwarn(warning, warn) {
                // "use client" of React libraries means nothing without server rendering.
                if (!["MODULE_LEVEL_DIRECTIVE", "SOURCEMAP_ERROR"].includes(warning.code)) warn(warning);
            },
        },
    },
};
