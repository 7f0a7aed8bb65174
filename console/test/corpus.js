// Finds the task definitions in the repository's examples, manual and test resources.
import { readdirSync, readFileSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { CORE_SCHEMA, defineScalarTag, load, mapTag, mergeTag, seqTag } from "js-yaml";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const GENERATED = /^(\.|target$|node_modules$|cdk\.out$)/;
const PORT = 8080;

function files(directory) {
    return readdirSync(directory, { withFileTypes: true })
        .filter(({ name }) => !GENERATED.test(name))
        .flatMap((entry) => (entry.isDirectory() ? files(join(directory, entry.name)) : join(directory, entry.name)));
}

/** Every object in a document that has containers. */
function definitionsIn(value) {
    if (typeof value !== "object" || value === null) return [];
    return Array.isArray(value.containerDefinitions) ? [value] : Object.values(value).flatMap(definitionsIn);
}

/** A function of a template stands for its argument. */
const TEMPLATE = CORE_SCHEMA.withTags(
    mergeTag,
    defineScalarTag("!", { matchByTagPrefix: true, resolve: String, identify: () => false }),
    [seqTag, mapTag].map((tag) => ({ ...tag, tagName: "!", matchByTagPrefix: true, finalize: String })),
);

function camelCase(value) {
    if (Array.isArray(value)) return value.map(camelCase);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(
        Object.entries(value).map(([key, each]) => [key[0].toLowerCase() + key.slice(1), camelCase(each)]),
    );
}

/** Reads a list or map as JSON, HCL and Python write it. An expression stands for its text, and `file()` for the file's. */
function literal(text, start, directory) {
    const tokens = text.slice(start).matchAll(/"(?:\\.|[^"\\])*"|[\w.-]+|[^]/g);
    let token;
    const advance = () => (token = tokens.next().value[0]);
    const skip = (pattern) => {
        while (pattern.test(token)) advance();
    };
    function expression(key) {
        let source = "";
        for (let depth = 0; depth > 0 || !/^[,\n\]}]$/.test(token); advance()) {
            depth += /^[[{(]$/.test(token) - /^[\]})]$/.test(token);
            source += token;
        }
        const file = /^file\("\$\{path.module\}\/(.*)"\)/.exec(source)?.[1];
        if (file) return readFileSync(join(directory, file), "utf8");
        try {
            return JSON.parse(source);
        } catch {
            return key.endsWith("Port") ? PORT : source.trim();
        }
    }
    function value(key) {
        const close = { "[": "]", "{": "}" }[token];
        if (!close) return expression(key);
        const entries = [];
        for (advance(), skip(/^[\s,]$/); token !== close; skip(/^[\s,]$/)) {
            let name = "";
            if (close === "}") {
                name = token.replaceAll('"', "");
                advance();
                skip(/^[\s:=]$/);
            }
            entries.push([name, value(name)]);
        }
        advance();
        return close === "}" ? Object.fromEntries(entries) : entries.map(([, each]) => each);
    }
    advance();
    return value("");
}

function containerLists(text, path) {
    return [...text.matchAll(/container_?definitions"?\s*[:=]\s*(jsonencode\()?(?=\[\s*\{)/gi)].map((match) => ({
        containerDefinitions: literal(text, match.index + match[0].length, dirname(path)),
    }));
}

const READERS = {
    ".json": (text) => definitionsIn(JSON.parse(text.replace(/(?<=: )\$\{\w+\}/g, PORT))),
    ".yaml": (text) => definitionsIn(camelCase(load(text, { schema: TEMPLATE }))),
    ".tf": containerLists,
    ".md": containerLists,
    ".sh": containerLists,
    ".py": containerLists,
};

/** Each definition with the path of its file. Of a program or a Terraform file, these are only the containers. */
export function corpus() {
    return files(ROOT)
        .filter((path) => Object.hasOwn(READERS, extname(path)))
        .flatMap((path) => {
            const text = readFileSync(path, "utf8");
            const found = /container_?definitions/i.test(text) ? READERS[extname(path)](text, path) : [];
            return found.map((definition) => ({ path: relative(ROOT, path), definition }));
        });
}
