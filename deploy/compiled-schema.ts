// Precompiles the configuration schema at build time. Compiling it at run time costs a seventh of start-up.
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Plugin } from "esbuild-wasm";
import { schemaInSource } from "../src/config/compile-schema.ts";
import { configSchemaWith } from "../src/config/schema.ts";
import { sections } from "../src/integrations/index.ts";

type Standalone = (ajv: unknown, validate: unknown) => string;

/** In place of the module that would compile it. */
export const compiledSchema: Plugin = {
  name: "compiled-schema",
  setup(building) {
    building.onLoad({ filter: /\/src\/config\/config-validator\.ts$/ }, ({ path }) => ({
      contents: [
        'import { linearRegExp } from "./linear-reg-exp.ts";',
        configValidatorText(),
        "export const configValidator = () => validate;",
      ].join("\n"),
      loader: "js",
      resolveDir: join(path, ".."),
    }));
  },
};

function configValidatorText(): string {
  const standalone = createRequire(import.meta.url)("ajv/dist/standalone") as { readonly default: Standalone };
  const { ajv, validate } = schemaInSource(configSchemaWith(sections));
  return standalone.default(ajv, validate);
}
