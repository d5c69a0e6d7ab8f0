// Exports the Zipkin integration, a source for `traces`.
export { system as zipkin } from "./system.ts";
