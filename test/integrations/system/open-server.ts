// Opens the client of one outside system from the text of a configuration, as the bot does.
import assert from "node:assert/strict";
import { loadContext } from "../../../src/app/load-context.ts";
import { isConfigErrors, loadConfig } from "../../../src/config/load.ts";
import { renderConfigErrors } from "../../../src/config/problem.ts";
import type { Config } from "../../../src/core/config/config.ts";
import type { Clock } from "../../../src/core/ports/clock.ts";
import type { JsonApi } from "../../../src/integrations/https/json.ts";
import { system as prometheus } from "../../../src/integrations/prometheus/system.ts";
import { configuredServers, createApi } from "../../../src/integrations/system/open.ts";
import { configText } from "../../cli/config.ts";

/** A configuration with `identity` needs this. */
const clusters =
  "  - { name: a, environment: test, kubeconfig: /k, impersonation: { user: { claim: sub, prefix: 'a:' } } }";

const load = (more: string) =>
  loadConfig(
    configText({
      dataDirectory: "/data",
      checkpoints: "/checkpoints",
      more,
      ...(more.includes("identity:") && { clusters }),
    }),
    "c.yaml",
    loadContext,
  );

export function configWith(more: string): Config {
  const config = load(more);
  assert.ok(!isConfigErrors(config), isConfigErrors(config) ? renderConfigErrors(config) : "");
  return config;
}

/** Line numbers count from the first line of `more`. */
export function errorsOf(more: string): string {
  const config = load(more);
  const before =
    configText({ dataDirectory: "/data", checkpoints: "/checkpoints", more: "MORE" }).split("MORE")[0] ?? "";
  const text = isConfigErrors(config) ? renderConfigErrors(config) : "";
  return text.replaceAll(/^c\.yaml:(\d+)/gm, (_, line) => `c.yaml:${line - before.split("\n").length + 1}`);
}

/** `server` is an entry of the section `prometheus`. */
export function clientOf(
  server: object,
  env: Readonly<Record<string, string>> = {},
  clock?: Pick<Clock, "now">,
): JsonApi {
  const config = configWith(`prometheus: ${JSON.stringify([{ allowPrivateNetwork: true, ...server }])}`);
  const [configured] = configuredServers(prometheus, config);
  assert.ok(configured);
  return createApi(prometheus, configured, (name) => env[name], clock);
}

/** The text of the answer, the message of the refusal, or `unknown`. */
export async function ask(api: JsonApi, method: "GET" | "POST" = "GET", path = "/"): Promise<string> {
  const answer = await api.send({ method, path });
  if (answer.kind === "unknown") return "unknown";
  return answer.kind === "answer" ? answer.text : answer.refusal.message;
}
