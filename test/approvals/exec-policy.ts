// Loads policies about commands in pods, and builds their questions as `policy why` does.
import assert from "node:assert/strict";
import { loadContext } from "../../src/app/load-context.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Place, Question } from "../../src/core/policy/policy.ts";
import { simulatePodCommand } from "../../src/dispatch/plan/simulate-pod-command.ts";

const rest = 'channels: { approvals: "#a", audit: "#b" }\naudit: { checkpoints: /mnt/checkpoints }\n';

export const tryLoad = (text: string) => loadConfig(rest + text, "c.yaml", loadContext);

export function load(text: string): Config {
  const config = tryLoad(text);
  return isConfigErrors(config) ? assert.fail(renderConfigErrors(config)) : config;
}

export const configText = (rules: readonly string[], { key = "podCommands: { free: true }", more = "" } = {}) => `
clusters: [{ name: production, environment: production, ${key} }]
groups:
  - { name: platform, members: [U024BE7LH, U024BE7LJ, U024BE7LK] }
  - { name: leads, members: [U024BE7LM, U024BE7LN] }
policy:
  onePersonMeets: one-rule
  rules: [${rules.join(", ")}]
${more}`;

export const checkout: Place = {
  cluster: "production",
  environment: "production",
  namespace: "shop",
  kind: "deployment.apps",
  name: "checkout",
  labels: {},
};

export function execQuestion(args: Question["args"], more: Partial<Question> = {}): Question {
  const who = { userId: "U1", groups: [asGroupName("platform")], assurance: "directory", subject: null } as const;
  const verb = { verb: "exec", typed: "exec", verbKind: "change" } as const;
  const now = Date.UTC(2026, 10, 18, 12);
  return simulatePodCommand({ ...verb, args, who, places: [checkout], risks: [], dryRun: false, now, ...more });
}
