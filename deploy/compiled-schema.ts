// Precompiles the configuration schema at build time, as one file for each section. A bot reads those that it has.
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Plugin } from "esbuild-wasm";
import { compileWithSource } from "../src/config/compile-schema.ts";
import { configSchemaWith } from "../src/config/schema.ts";
import type { Schema } from "../src/core/config/settings.ts";
import { sections } from "../src/integrations/index.ts";
import { type LateFiles, requireLate } from "./late-libraries.ts";

type Standalone = (ajv: unknown, validate: unknown) => string;

const namespace = "schema-section";
const { properties = {}, $defs = {}, ...whole } = configSchemaWith(sections);
const keys = Object.keys(properties);

export const isSchemaSection = (module: string): boolean => module.startsWith(`${namespace}:`);

/** In place of the module that would compile it. Its errors are the same, and in the same order. */
export function compiledSchema(late: LateFiles): Plugin {
  return {
    name: "compiled-schema",
    setup(building) {
      building.onLoad({ filter: /\/src\/config\/config-validator\.ts$/ }, ({ path }) => {
        for (const key of keys) late.set(`section-${key}`, `${namespace}:${key}`);
        return { contents: validatorBySection(), loader: "js", resolveDir: join(path, "..") };
      });
    },
  };
}

function validatorBySection(): string {
  const outline = { ...whole, properties: Object.fromEntries(keys.map((key) => [key, {}])) };
  const loaders = keys.map((key) => `[${JSON.stringify(key)}, () => ${requireLate(`section-${key}`)}]`);
  return `
    import { linearRegExp } from "./linear-reg-exp.ts";
    const outline = (${factoryOf(outline)})(linearRegExp);
    const sections = [${loaders.join(",\n")}];
    const loaded = new Map();
    function validate(value) {
      const present = sections.filter(([key]) => value?.[key] !== undefined);
      for (const [key, load] of present) if (!loaded.has(key)) loaded.set(key, load()(linearRegExp));
      const parts = [outline, ...present.map(([key]) => loaded.get(key))];
      validate.errors = parts.flatMap((part) => (part(value) ? [] : part.errors));
      return validate.errors.length === 0;
    }
    export const configValidator = () => validate;`;
}

/** Makes the late files that `compiledSchema` names. */
export const schemaSections: Plugin = {
  name: "schema-sections",
  setup(building) {
    building.onResolve({ filter: /^schema-section:/ }, ({ path }) => ({
      namespace,
      path: path.slice(namespace.length + 1),
    }));
    building.onLoad({ filter: /$/, namespace }, ({ path: key }) => {
      const section = Object.fromEntries(Object.entries(properties).filter(([name]) => name === key));
      const contents = `module.exports = ${factoryOf({ type: "object", properties: section, $defs })};`;
      return { contents, resolveDir: import.meta.dirname };
    });
  },
};

/** The text of a function that takes the engine for patterns, and returns the validator. */
function factoryOf(schema: Schema): string {
  const standalone = createRequire(import.meta.url)("ajv/dist/standalone") as { readonly default: Standalone };
  const { ajv, validate } = compileWithSource(schema);
  return `(linearRegExp) => { const module = {}; ${standalone.default(ajv, validate)}; return module.exports; }`;
}
