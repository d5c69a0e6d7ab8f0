// Exports the Tempo integration, a source for `traces`.
export { system as tempo } from "./system.ts";
