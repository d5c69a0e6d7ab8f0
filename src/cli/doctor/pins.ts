// Checks that the store is pinned outside the configuration file.
import type { Config } from "../../core/config/config.ts";
import { pinOverrideWarnings, unpinnedKeys } from "../store-pins.ts";
import { type Finding, ok, warn } from "./finding.ts";

const topic = "choice of the store";

/** `file` is the configuration before the pins are applied. */
export function checkPins(file: Config, env: NodeJS.ProcessEnv): readonly Finding[] {
  const unpinned = unpinnedKeys(env);
  const overridden = pinOverrideWarnings(file, env).map((message) =>
    warn(topic, `${message}, as it is pinned.`, "Find out who changed the file, and correct it."),
  );
  if (unpinned.length === 0) return [ok(topic, "It is pinned outside the configuration file."), ...overridden];
  const message = `Not pinned: ${unpinned.map(({ key }) => key).join(", ")}. Whoever can write the configuration file can start the bot on an empty store, which accepts any policy.`;
  const fix = `Set ${unpinned.map(({ variable }) => variable).join(", ")} in the bot's environment: docs/security/security.md#pin-the-store`;
  return [warn(topic, message, fix), ...overridden];
}
