// Exports the VictoriaLogs integration, a log source for `search`.
export { system as victorialogs } from "./system.ts";
