import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import hooks from "eslint-plugin-react-hooks";
import ts from "typescript-eslint";

export default defineConfig(
    { ignores: ["target"] },
    js.configs.recommended,
    ts.configs.recommended,
    hooks.configs.flat.recommended,
    { files: ["test/**"], languageOptions: { globals: { fetch: "readonly", process: "readonly", URL: "readonly" } } },
    {
        files: ["**/cdk/*.js"],
        languageOptions: {
            sourceType: "commonjs",
            globals: { __dirname: "readonly", console: "readonly", process: "readonly" },
        },
        rules: { "@typescript-eslint/no-require-imports": "off" },
    },
    {
        rules: {
            // The build does not use React Compiler.
            "react-hooks/incompatible-library": "off",
            "no-restricted-syntax": [
                "error",
                { selector: "JSXAttribute[name.name='dangerouslySetInnerHTML']", message: "Users' text stays text." },
            ],
        },
    },
);
