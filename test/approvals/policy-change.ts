// Loads two configurations, and returns what approvers read about the change from one to the other.
import assert from "node:assert/strict";
import { policyEffects } from "../../src/app/policy-effects.ts";
import { policyCardParts, policyText } from "../../src/changes/display/policy.ts";
import { verbNames } from "../../src/commands/index.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";

/** Without the checks for rules that make no sense, which random policies are full of. */
export function load(text: string): Config {
  const config = loadConfig(text, "c.yaml", { ...verbNames, check: () => [] });
  return isConfigErrors(config) ? assert.fail(renderConfigErrors(config)) : config;
}

export async function readChange(before: Config, after: Config) {
  const effects = await policyEffects(before, after);
  const change = { before: { source: before.policySource }, after: { source: after.policySource }, effects };
  return {
    effects,
    text: policyText(change),
    card: () => JSON.stringify(policyCardParts(JSON.parse(JSON.stringify(change)))),
  };
}
