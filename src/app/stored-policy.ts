// Reads the accepted settings from the store, and combines them with the file into a configuration.
import { join } from "node:path";
import { withWayToChange } from "../approvals/simulate/way-to-change.ts";
import { readAcceptanceLine } from "../audit/acceptance.ts";
import { normalizeApprovedParts } from "../config/approved-sections.ts";
import { isConfigErrors, type LoadContext, refuseObjections, withPolicy } from "../config/load.ts";
import { renderConfigErrors } from "../config/problem.ts";
import type { Config } from "../core/config/config.ts";
import { acceptCommand, acceptCommandWhileDown } from "../core/files/accept-command.ts";
import type { Digest } from "../core/json/digest.ts";
import { isJsonObject, type JsonObject, mapAt, numberAt, textAt } from "../core/json/json.ts";
import { differingSections } from "../core/policy/policy-sections.ts";
import type { Store } from "../core/ports/store.ts";
import { loadContext } from "./load-context.ts";
import { planUpgrade } from "./upgrade-policy.ts";

export interface AcceptedSettings {
  readonly source: JsonObject;
  readonly at: number | null;
}

interface HasSettings {
  readonly settings: Pick<Store["settings"], "get">;
}

/** Returns null before the first start. */
export async function readAccepted({ settings }: HasSettings): Promise<AcceptedSettings | null> {
  const policy = await settings.get("policy");
  return isJsonObject(policy) ? toAccepted(policy) : null;
}

/** The same for a store that an earlier release may have left. Writes nothing. */
export async function readAcceptedBeforeStart(
  { settings }: HasSettings,
  file: Config,
): Promise<AcceptedSettings | null> {
  const upgrade = await planUpgrade(settings, file.file);
  return upgrade && { ...toAccepted(upgrade.stored), source: upgrade.source };
}

function toAccepted(policy: JsonObject): AcceptedSettings {
  const at = numberAt(policy, Number.NaN, "at");
  return { source: mapAt(policy, "source"), at: Number.isNaN(at) ? null : at };
}

/** Combines the file's keys that need no approval with the accepted settings. Throws if they don't fit. */
export function withAccepted(file: Config, accepted: AcceptedSettings, context: LoadContext): Config {
  // Mostly the file is what was accepted, and it has been checked already. The order of its keys must be the same too.
  const isFileAccepted = JSON.stringify(file.policySource) === JSON.stringify(accepted.source);
  const config = isFileAccepted ? file : withPolicy(file, accepted.source, context);
  if (isConfigErrors(config))
    throw new Error(
      `The accepted settings don't work with this configuration file:\n${renderConfigErrors(config)}\n${acceptHint(file)}`,
    );
  return { ...config, policy: withWayToChange(config) };
}

/** The configuration that this start will put in force. Writes nothing, so that Slack and tracing can be opened first. */
export async function configAtStart(store: Store, file: Config, context: LoadContext): Promise<Config> {
  const accepted = await readAcceptedBeforeStart(store, file);
  const offered = refuseObjections(file);
  if (accepted === null && isConfigErrors(offered)) throw new Error(renderConfigErrors(offered));
  const takesFile = accepted === null || (await readAcceptFile(file)) === acceptLine(file.policy.digest);
  return takesFile ? file : withAccepted(file, accepted, context);
}

export const acceptFile = (config: Pick<Config, "dataDirectory">): string =>
  join(config.dataDirectory, "accept-policy");
/** The whole digest: the file's author could craft two versions that share the twelve digits that people see. */
export const acceptValue = (digest: Digest): string => digest.replace("sha256:", "");
export const acceptLine = (digest: Digest): string => `accept ${acceptValue(digest)}`;

/** "" if there is no such file. */
export const readAcceptFile = (config: Pick<Config, "dataDirectory">): Promise<string> =>
  readAcceptanceLine(acceptFile(config));

/** Instructions for putting the file in force. */
export function formatAcceptInstructions({ policy }: Config): string {
  return `To apply the file, type in Slack: \`/ops policy apply because …\`. If nobody can approve it, run \`${acceptCommand(`policy ${acceptValue(policy.digest)}`)}\`.`;
}

function acceptHint({ policy }: Config): string {
  return `Restore what the error names. Or accept the file as it is: run ${acceptCommandWhileDown(`policy ${acceptValue(policy.digest)}`)}.`;
}

/** The id of the accepted audit channel, without asking Slack; null if no bot has looked it up yet. */
export async function storedAuditChannel(store: HasSettings, file: Config): Promise<string | null> {
  const accepted = await readAcceptedBeforeStart(store, file);
  const config = accepted === null ? file : withPolicy(file, accepted.source, loadContext);
  const name = (isConfigErrors(config) ? file : config).channels.audit;
  return textAt(await store.settings.get("channel-ids"), name) || (/^[CG][A-Z0-9]+$/.test(name) ? name : null);
}

/** What the admin can do if the accepted configuration does not open; null if it equals the file. */
export function recoveryHint(file: Config, accepted: Config): string | null {
  const sections = differingSections(
    normalizeApprovedParts(accepted.policySource),
    normalizeApprovedParts(file.policySource),
  );
  if (sections.length === 0) return null;
  return `The configuration file differs from the accepted settings in ${sections.join(", ")}. The accepted ones stay in force. ${acceptHint(file)}`;
}
