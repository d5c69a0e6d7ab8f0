// Compiles the validator of the configuration on demand. The published build has it precompiled.
import type { ValidateFunction } from "ajv";
import type { Section } from "../core/config/settings.ts";
import { compileSchema } from "./compile-schema.ts";
import { configSchemaWith } from "./schema.ts";

export const configValidator = (sections: readonly Section[]): ValidateFunction =>
  compileSchema(configSchemaWith(sections));
