// Checks that the store is pinned outside the configuration file.
import type { Config } from "../../core/config/config.ts";
import { overriddenKeys, unpinnedKeys } from "../store-pins.ts";
import { type Finding, ok, warn } from "./finding.ts";

const what = "choice of the store";

/** `file` is the configuration before the pins are applied. */
export function checkPins(file: Config, env: NodeJS.ProcessEnv): readonly Finding[] {
  const open = unpinnedKeys(env);
  const overridden = overriddenKeys(file, env).map((message) =>
    warn(what, `${message}, as it is pinned.`, "Find out who changed the file, and correct it."),
  );
  if (open.length === 0) return [ok(what, "It is pinned outside the configuration file."), ...overridden];
  const saw = `Not pinned: ${open.map(({ key }) => key).join(", ")}. Whoever can write the configuration file can start the bot on an empty store, which accepts any policy.`;
  const fix = `Set ${open.map(({ variable }) => variable).join(", ")} in the bot's environment: docs/security/security.md#pin-the-store`;
  return [warn(what, saw, fix), ...overridden];
}
