// The configuration's schema as a function, compiled when it is first asked for; the published program has it compiled already.
import type { ValidateFunction } from "ajv";
import type { Section } from "../core/config/settings.ts";
import { compileSchema } from "./compile-schema.ts";
import { configSchemaWith } from "./schema.ts";

export const configValidator = (sections: readonly Section[]): ValidateFunction =>
  compileSchema(configSchemaWith(sections));
