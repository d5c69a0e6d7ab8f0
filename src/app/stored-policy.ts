// Reads the accepted settings from the store, and combines them with the file into a configuration.
// The policy is stored as the text that people approved, so an upgrade needs no migration and never looks like a
// change.
import { join } from "node:path";
import { withWayToChange } from "../approvals/simulate/way-to-change.ts";
import { readAcceptanceLine } from "../audit/acceptance.ts";
import { mergeParts, normalizeApprovedParts } from "../config/approved-sections.ts";
import { completeApprovedParts, isIncomplete, lacksNewlyCovered, newlyCoveredParts } from "../config/earlier-parts.ts";
import { isConfigErrors, type LoadContext, refuseObjections, withPolicy } from "../config/load.ts";
import { renderConfigErrors } from "../config/problem.ts";
import type { Config } from "../core/config/config.ts";
import { acceptCommand, acceptCommandWhileDown } from "../core/files/accept-command.ts";
import type { Digest } from "../core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, mapAt, numberAt, textAt } from "../core/json/json.ts";
import { differingSections } from "../core/policy/policy-sections.ts";
import type { Store } from "../core/ports/store.ts";
import { loadContext } from "./load-context.ts";

export interface AcceptedSettings {
  readonly digest: Digest;
  /** As it is stored. */
  readonly source: JsonObject;
  readonly at: number | null;
  /** The parts that an upgrade took from the file for a `source` of an earlier version. null if no upgrade has done so. */
  readonly adopted: JsonObject | null;
}

/** Takes the settings `policy` and `adopted-settings`. Returns null before the first start. */
export function toAccepted(policy: Json, adopted: Json): AcceptedSettings | null {
  if (!isJsonObject(policy)) return null;
  const at = numberAt(policy, Number.NaN, "at");
  return {
    digest: textAt(policy, "digest") as Digest,
    source: mapAt(policy, "source"),
    at: Number.isNaN(at) ? null : at,
    adopted: isJsonObject(adopted) ? adopted : null,
  };
}

export async function readAccepted({ settings }: { readonly settings: Pick<Store["settings"], "get"> }) {
  const policy = await settings.get("policy");
  const isEarlier = isJsonObject(policy) && lacksNewlyCovered(mapAt(policy, "source"));
  return toAccepted(policy, isEarlier ? await settings.get("adopted-settings") : null);
}

/** All accepted parts. Before an upgrade's first start, the newly covered ones are those that it will take. */
export function fullAcceptedSource(
  { source, adopted }: Pick<AcceptedSettings, "source" | "adopted">,
  file: JsonObject,
): JsonObject {
  if (isIncomplete(source)) return completeApprovedParts(source, file);
  return lacksNewlyCovered(source) ? mergeParts(adopted ?? newlyCoveredParts(file), source) : source;
}

/** Combines the file's keys that need no approval with the accepted settings. Throws if they don't fit. */
export function withAccepted(file: Config, accepted: AcceptedSettings, context: LoadContext): Config {
  const config = withPolicy(file, fullAcceptedSource(accepted, file.file), context);
  if (isConfigErrors(config))
    throw new Error(
      `The accepted settings don't work with this configuration file:\n${renderConfigErrors(config)}\n${acceptHint(file)}`,
    );
  // A policy keeps the digest under which people approved it, and which its requests and records name.
  const keepsDigest = lacksNewlyCovered(accepted.source) && !isIncomplete(accepted.source);
  const policy = withWayToChange(config);
  return { ...config, policy: keepsDigest ? { ...policy, digest: accepted.digest } : policy };
}

/** The configuration that this start will put in force. Writes nothing, so that Slack and tracing can be opened first. */
export async function configAtStart(store: Store, file: Config, context: LoadContext): Promise<Config> {
  const accepted = await readAccepted(store);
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
export async function storedAuditChannel(
  store: Parameters<typeof readAccepted>[0],
  file: Config,
): Promise<string | null> {
  const accepted = await readAccepted(store);
  const config = accepted === null ? file : withPolicy(file, fullAcceptedSource(accepted, file.file), loadContext);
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
