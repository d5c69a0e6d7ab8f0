// Exports the Jaeger integration, a source for `traces`.
export { system as jaeger } from "./system.ts";
