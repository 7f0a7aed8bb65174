import { readdirSync, readFileSync } from "node:fs";

function entry(directory) {
    const { name, version, license } = JSON.parse(readFileSync(`${directory}/package.json`, "utf8"));
    if (!license) throw new Error(`${name} declares no licence.`);
    const texts = readdirSync(directory).filter((file) => /^(licen[cs]e|notice)/i.test(file));
    const heading = `${name}-${version} (npm)\n  Licence: ${license}\n`;
    return [heading, ...texts.map((file) => readFileSync(`${directory}/${file}`, "utf8"))].join("\n");
}

/** A Vite plugin that lists the bundled packages with the texts of their licences. */
export const licences = {
    name: "licences",
    generateBundle(_, bundle) {
        const modules = Object.values(bundle).flatMap((chunk) => chunk.moduleIds ?? []);
        const directories = modules.flatMap((id) => /^\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []);
        const source = [...new Set(directories)]
            .sort()
            .map(entry)
            .join(`\n${"-".repeat(80)}\n`);
        this.emitFile({ type: "asset", fileName: "THIRD-PARTY-console.txt", source });
    },
};
