// Keeps the last approved policy and settings in force, whatever the configuration file says.
import { readFile, rename } from "node:fs/promises";
import { join } from "node:path";
import {
  completeApprovedParts,
  isIncomplete,
  isSamePolicy,
  normalizeApprovedParts,
} from "../config/approved-sections.ts";
import { isConfigErrors, type LoadContext, withPolicy } from "../config/load.ts";
import { type ConfigErrors, renderConfigErrors } from "../config/problem.ts";
import type { Config } from "../core/config/config.ts";
import type { Digest } from "../core/json/digest.ts";
import type { JsonObject } from "../core/json/json.ts";
import { isJsonObject, mapAt, numberAt, textAt } from "../core/json/json.ts";
import { differingSections } from "../core/policy/policy-sections.ts";
import type { Log } from "../core/ports/log.ts";
import type { PolicyFile, PolicyText } from "../core/ports/policy-file.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { copiedLine } from "../core/text/decode-text.ts";
import { appendAudit } from "../dispatch/append-audit.ts";
import { plainEvent } from "../dispatch/audit-events.ts";
import { configDifferences } from "./file-differs.ts";
import { checkRestartNeeded } from "./needs-restart.ts";

export interface AcceptedPolicy {
  /** The most recently accepted configuration. */
  config(): Config;
  /**
   * The refusal while accepted settings (identity, clusters) need a restart; otherwise null.
   * Old and new values of these can't apply at the same time.
   */
  restartRefusal(): Refusal | null;
  /** What the admin can do if the accepted configuration does not open; null if it equals the file. */
  recoveryHint(): string | null;
  readonly file: PolicyFile;
  /** Reads what is stored again, after a request changed it. */
  refresh(): Promise<void>;
  /** Reads the file, and announces once for each changed policy that it is waiting for approval. Logs a file's errors. */
  look(): Promise<void>;
}

export interface AcceptedPolicySettings {
  readonly store: Store;
  readonly now: () => number;
  readonly context: LoadContext;
  /** The configuration as it was read at start. */
  readonly config: Config;
  /** Reads the file again. */
  readonly reread: () => Config | ConfigErrors;
  /** Why the bot could not be started with that configuration, such as a variable that is not set; null when it could. */
  readonly unopenable: (config: Config) => Promise<string | null>;
  readonly auditChannel: string;
  readonly log: Pick<Log, "warn">;
  readonly told: () => void;
  /** Runs in the transaction that accepts an installation's first policy, so exactly once. */
  readonly onFirstStart?: (tx: Tx) => Promise<void>;
}

interface Accepted {
  readonly digest: Digest;
  readonly source: JsonObject;
  readonly at: number | null;
}

/**
 * Accepts an installation's first policy as it is. After that the file is only a proposal: the accepted policy stays in
 * force until `policy apply` is approved, or the machine's admin writes the new digest into `accept-policy`.
 * Throws if the accepted policy no longer works with the file.
 */
export async function openPolicy(settings: AcceptedPolicySettings): Promise<AcceptedPolicy> {
  let accepted = await settings.store.transact((tx) => acceptedAtStart(tx, settings));
  accepted = (await acceptByFile(settings, accepted)) ?? accepted;
  let config = withAccepted(settings, accepted);
  const started = config;
  let told: Digest | null = null;
  const offered = (): Promise<Config | Refusal> => readOffered(settings);
  const keeper: AcceptedPolicy = {
    config: () => config,
    restartRefusal: () => checkRestartNeeded(started, config),
    recoveryHint: () => recoveryHint(settings, config),
    file: {
      inForce: () => ({ ...textOf(config), since: accepted.at }),
      offered: async () => {
        const read = await offered();
        if ("kind" in read) return read;
        return textOf(isSamePolicy(read, config) ? config : read);
      },
    },
    async refresh() {
      const stored = await settings.store.settings.get("policy");
      if (!isJsonObject(stored)) return;
      accepted = acceptedOf(stored);
      config = withAccepted(settings, accepted);
    },
    async look() {
      const read = await offered();
      if ("kind" in read)
        return settings.log.warn("the configuration file was refused", { why: read.message, fix: read.hint });
      const { digest } = read.policy;
      if (isSamePolicy(read, config) || digest === told) return;
      told = digest;
      const differs = configDifferences(config.policySource, read.policySource).join("; ");
      settings.log.warn("the configuration file differs from the accepted settings", {
        differs,
        accept: acceptText(read),
      });
      const of = { offered: digest, source: read.policySource, inForce: config };
      await settings.store.transact((tx) => recordOffered(tx, settings, of));
      settings.told();
    },
  };
  await keeper.look();
  return keeper;
}

function textOf(config: Config): PolicyText {
  return { digest: config.policy.digest, source: config.policySource, rules: config.policy.rules.length };
}

function acceptedOf(stored: JsonObject): Accepted {
  const at = numberAt(stored, Number.NaN, "at");
  return {
    digest: textAt(stored, "digest") as Digest,
    source: mapAt(stored, "source"),
    at: Number.isNaN(at) ? null : at,
  };
}

async function acceptedAtStart(tx: Tx, settings: AcceptedPolicySettings): Promise<Accepted> {
  const stored = await tx.settings.get("policy");
  if (isJsonObject(stored)) return completeAccepted(tx, settings, acceptedOf(stored));
  const { policy, policySource } = settings.config;
  const first = { digest: policy.digest, source: policySource, at: settings.now() };
  const details = { policy: policy.digest, before: null, rules: policy.rules.length, by: "the first start" };
  await appendAudit(tx, plainEvent("policy.loaded", { actor: null, details }), settings.auditChannel);
  await tx.settings.set("policy", first);
  await settings.onFirstStart?.(tx);
  return first;
}

/** After an upgrade from a version that put fewer sections under approval, accepts the others as the file has them. */
async function completeAccepted(tx: Tx, settings: AcceptedPolicySettings, accepted: Accepted): Promise<Accepted> {
  if (!isIncomplete(accepted.source)) return accepted;
  const whole = { ...accepted, source: completeApprovedParts(accepted.source, settings.config.file) };
  const { policy } = withAccepted(settings, whole);
  const details = {
    policy: policy.digest,
    before: accepted.digest,
    rules: policy.rules.length,
    by: "an upgrade: clusters, identity, access and limits, which are countersigned from now on, as the file has them",
  };
  await appendAudit(tx, plainEvent("policy.loaded", { actor: null, details }), settings.auditChannel);
  const completedNow = { digest: policy.digest, source: whole.source, at: settings.now() };
  await tx.settings.set("policy", completedNow);
  return completedNow;
}

/** Combines the file's channels and ports with the accepted settings. */
function withAccepted(settings: AcceptedPolicySettings, accepted: Accepted): Config {
  const config = withPolicy(settings.config, accepted.source, settings.context);
  if (!isConfigErrors(config)) return config;
  throw new Error(
    `The accepted settings don't work with this configuration file:\n${renderConfigErrors(config)}\n${acceptHint(settings.config)}`,
  );
}

/** Instructions for putting the file in force. */
export function acceptText(file: Config): string {
  return `To apply the file, type in Slack: \`/ops policy apply because …\`. If nobody can approve it, write "${acceptLine(file.policy.digest)}" into ${acceptFile(file)} and restart the bot.`;
}

function acceptHint(file: Config): string {
  return `Restore what the error names. Or accept the file as it is: write "${acceptLine(file.policy.digest)}" into ${acceptFile(file)} and restart the bot.`;
}

function recoveryHint({ config: file }: AcceptedPolicySettings, accepted: Config): string | null {
  const sections = differingSections(
    normalizeApprovedParts(accepted.policySource),
    normalizeApprovedParts(file.policySource),
  );
  if (sections.length === 0) return null;
  return `The configuration file differs from the accepted settings in ${sections.join(", ")}. The accepted ones stay in force. ${acceptHint(file)}`;
}

async function readOffered({ reread, unopenable }: AcceptedPolicySettings): Promise<Config | Refusal> {
  const hint =
    "Fix the file; countersign policy check shows every error. Until then the current policy stays in force.";
  try {
    const read = reread();
    if (isConfigErrors(read)) return refuse("policy-unreadable", firstErrors(read), hint);
    const why = await unopenable(read);
    if (why === null) return read;
    const fix =
      "Correct that. The bot sees a new variable only after a restart. Until then the current policy stays in force.";
    return refuse("policy-unreadable", `The configuration file can't be applied: ${why}`, fix);
  } catch (error) {
    const why = error instanceof Error ? error.message : "unknown error";
    return refuse("policy-unreadable", `Can't read the configuration file: ${why}.`, hint);
  }
}

const errorsShown = 5;

function firstErrors(errors: ConfigErrors): string {
  const shown = renderConfigErrors({ ...errors, errors: errors.errors.slice(0, errorsShown) });
  const more = errors.errors.length - errorsShown;
  return `The configuration file has errors, so none of it was applied:\n${shown}${more > 0 ? `\nand ${more} more` : ""}`;
}

export const acceptFile = (config: Pick<Config, "dataDirectory">): string =>
  join(config.dataDirectory, "accept-policy");
/** Uses the whole digest: the file's author could craft two versions that share the twelve digits that people see. */
export const acceptLine = (digest: Digest): string => `accept ${digest.replace("sha256:", "")}`;

/**
 * Accepts the file by `accept-policy`, for when nobody can approve. It works once, and is reported in the audit
 * channel.
 */
async function acceptByFile(settings: AcceptedPolicySettings, before: Accepted): Promise<Accepted | null> {
  const { policy, policySource } = settings.config;
  const file = acceptFile(settings.config);
  const bytes = await readFile(file).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  });
  if (bytes === null || copiedLine(bytes, file) !== acceptLine(policy.digest)) return null;
  const accepted = { digest: policy.digest, source: policySource, at: settings.now() };
  const details = {
    policy: policy.digest,
    before: before.digest,
    rules: policy.rules.length,
    by: "somebody on the bot's machine, without approval",
  };
  await settings.store.transact(async (tx) => {
    await appendAudit(tx, plainEvent("policy.loaded", { actor: null, details }), settings.auditChannel);
    await tx.settings.set("policy", accepted);
  });
  await rename(file, `${file}.done`);
  return accepted;
}

async function recordOffered(
  tx: Tx,
  settings: AcceptedPolicySettings,
  of: { readonly offered: Digest; readonly source: JsonObject; readonly inForce: Config },
): Promise<void> {
  const details = {
    policy: of.offered,
    inForce: of.inForce.policy.digest,
    sections: differingSections(of.inForce.policySource, of.source),
    accept: `to apply it, type \`/ops policy apply because …\`; if nobody can approve it, write "${acceptLine(of.offered)}" into accept-policy in the data directory and restart the bot`,
  };
  await appendAudit(tx, plainEvent("policy.offered", { actor: null, details }), settings.auditChannel);
}
