// Accepts settings without approval, in three cases: the first start, an upgrade's first start, and `accept policy`.
import { rename } from "node:fs/promises";
import { isIncomplete, lacksNewlyCovered, newlyCoveredParts } from "../config/earlier-parts.ts";
import type { LoadContext } from "../config/load.ts";
import type { Config } from "../core/config/config.ts";
import type { JsonObject } from "../core/json/json.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import { appendAudit } from "../dispatch/append-audit.ts";
import { plainEvent } from "../dispatch/audit-events.ts";
import {
  type AcceptedSettings,
  acceptFile,
  acceptLine,
  fullAcceptedSource,
  readAccepted,
  readAcceptFile,
  withAccepted,
} from "./stored-policy.ts";

export interface StartContext {
  readonly store: Store;
  readonly now: () => number;
  readonly context: LoadContext;
  /** The configuration file as it was read at start. */
  readonly config: Config;
  /** null: only the audit log gets the record. */
  readonly auditChannel: string | null;
  /** Runs in the transaction that accepts an installation's first policy, so exactly once. */
  readonly onFirstStart?: (tx: Tx) => Promise<void>;
}

export async function acceptAtStart(context: StartContext): Promise<AcceptedSettings> {
  const { store, config } = context;
  const hasAcceptFile = (await readAcceptFile(config)) === acceptLine(config.policy.digest);
  const accepted = await store.transact(async (tx) => {
    const before = await readAccepted(tx);
    if (before === null) return acceptFirst(tx, context);
    if (hasAcceptFile)
      return accept(tx, context, { config, before, by: "somebody on the bot's machine, without approval" });
    return isIncomplete(before.source) ? completeSettings(tx, context, before) : adoptNewSettings(tx, context, before);
  });
  if (hasAcceptFile) await rename(acceptFile(config), `${acceptFile(config)}.done`);
  return accepted;
}

async function acceptFirst(tx: Tx, context: StartContext): Promise<AcceptedSettings> {
  const first = await accept(tx, context, { config: context.config, before: null, by: "the first start" });
  await context.onFirstStart?.(tx);
  return first;
}

function completeSettings(tx: Tx, context: StartContext, before: AcceptedSettings): Promise<AcceptedSettings> {
  const config = withAccepted(context.config, before, context.context);
  const by =
    "an upgrade: clusters, identity, access and limits, which are countersigned from now on, as the file has them";
  return accept(tx, context, { config, before, by });
}

/** Leaves the stored policy as it is, so that a waiting request to change it keeps its votes. */
async function adoptNewSettings(tx: Tx, context: StartContext, before: AcceptedSettings): Promise<AcceptedSettings> {
  if (!lacksNewlyCovered(before.source) || before.adopted !== null) return before;
  const { file } = context.config;
  const adopted = newlyCoveredParts(file);
  const fullSource = fullAcceptedSource({ ...before, adopted }, file);
  const { policy } = withAccepted(context.config, { ...before, adopted }, context.context);
  const inForce = Object.keys(adopted).filter((name) => fullSource[name] !== before.source[name]);
  await recordLoaded(tx, context, {
    policy: policy.digest,
    before: before.digest,
    rules: policy.rules.length,
    by: `an upgrade, which took ${inForce.join(", ")} from the file; changing them needs approval`,
    adopted: JSON.stringify(adopted),
  });
  await tx.settings.set("adopted-settings", adopted);
  return { ...before, adopted };
}

async function accept(
  tx: Tx,
  context: StartContext,
  { config, before, by }: { readonly config: Config; readonly before: AcceptedSettings | null; readonly by: string },
): Promise<AcceptedSettings> {
  const { digest, rules } = config.policy;
  await recordLoaded(tx, context, { policy: digest, before: before?.digest ?? null, rules: rules.length, by });
  const stored = { digest, source: config.policySource, at: context.now() };
  await tx.settings.set("policy", stored);
  return { ...stored, adopted: null };
}

async function recordLoaded(tx: Tx, { auditChannel }: StartContext, details: JsonObject): Promise<void> {
  const event = plainEvent("policy.loaded", { actor: null, details });
  await (auditChannel === null ? tx.audit.append(event) : appendAudit(tx, event, auditChannel));
}
