// Loads a configuration as a file that is offered, and as the policy that a store holds.

import assert from "node:assert/strict";
import { loadContext } from "../../src/app/load-context.ts";
import { withAccepted } from "../../src/app/stored-policy.ts";
import { isConfigErrors, loadConfig, loadWithObjections } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";

const whole = (text: string): string =>
  `${text}\nchannels: { approvals: "#a", audit: "#b" }\naudit: { checkpoints: /x }\n`;

/** "" if the file is valid. */
export function errorsIn(text: string): string {
  const config = loadConfig(whole(text), "c.yaml", loadContext);
  return isConfigErrors(config) ? renderConfigErrors(config) : "";
}

export function asStored(text: string): Config {
  const file = loadWithObjections(whole(text), "c.yaml", loadContext);
  if (isConfigErrors(file)) assert.fail(renderConfigErrors(file));
  // A file that is what was accepted would be taken as it is.
  return withAccepted({ ...file, policySource: {} }, { source: file.policySource, at: 1 }, loadContext);
}
