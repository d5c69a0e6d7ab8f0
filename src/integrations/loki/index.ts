// Exports the Loki integration, a log source for `search`.
export { system as loki } from "./system.ts";
