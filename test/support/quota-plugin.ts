// Builds the quota plugin, starts its server on loopback, and puts both into a test's configuration.
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { parseDocument } from "yaml";
import { buildPlugin } from "../../src/cli/plugin/build.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { type ApiAnswer, type ApiCall, startPlainApi } from "./tls-api.ts";

/** The server gives it out with a job, and shows the job only to who has it. */
export const jobTicket = "plumtree";

export async function installQuota(t: TestContext, configFile: string) {
  const state = { limit: 100, job: "running", jobCount: 0 };
  const server = await startPlainApi((call) => answer(state, call));
  t.after(() => server.stop());

  const folder = temporaryDirectory(t);
  copyFileSync("test/plugin/fixtures/quota.ts", join(folder, "plugin.ts"));
  const { entry } = await buildPlugin(folder, dirname(configFile));
  const config = parseDocument(readFileSync(configFile, "utf8"));
  config.set("plugins", [{ ...entry, servers: [{ url: server.url, allowPrivateNetwork: true }] }]);
  const verbs = entry.verbs.map(({ name }) => `quota/${name}`);
  config.addIn(["policy", "rules"], { name: "quota", when: { verbs }, allow: true });
  writeFileSync(configFile, String(config));
  return { state, server };
}

function answer(state: { limit: number; job: string; jobCount: number }, call: ApiCall): ApiAnswer {
  const { method, path, query, body, headers } = call;
  const etag = `"${state.limit}"`;
  const acme = { name: "acme", limit: state.limit };
  if (path === "/healthz") return { status: 200, text: "ok", headers: { "content-type": "text/plain" } };
  if (path === "/search" && method === "POST") return { status: 200, body: [acme] };
  if (path === "/tenants/acme/reindex") return { status: 202, body: { job: ++state.jobCount, ticket: jobTicket } };
  if (path === "/jobs/1" && query.get("ticket") === jobTicket) return { status: 200, body: { state: state.job } };
  if (path !== "/tenants/acme") return { status: 404 };
  if (method === "GET") return { status: 200, body: acme, headers: { etag } };

  if (headers["if-match"] !== etag) return { status: 412 };
  Object.assign(state, body);
  return { status: 204 };
}
