// Exports the Elasticsearch and OpenSearch integration, a log source for `search`.
export { system as elasticsearch } from "./system.ts";
