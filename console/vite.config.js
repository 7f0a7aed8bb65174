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
        rolldownOptions: {
            // A page would otherwise wait for twenty small files.
            output: {
                codeSplitting: {
                    groups: [
                        { name: "shell", tags: ["$initial"] },
                        { name: "shared", minShareCount: 2, entriesAware: true, entriesAwareMergeThreshold: 20_000 },
                    ],
                },
                chunkFileNames: "assets/[hash].js",
            },
            onwarn(warning, warn) {
                // "use client" of React libraries means nothing without server rendering.
                if (warning.code !== "MODULE_LEVEL_DIRECTIVE") warn(warning);
            },
        },
    },
};
