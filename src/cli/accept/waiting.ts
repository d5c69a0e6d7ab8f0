// Finds everything that is waiting to be accepted, and prints it in the order in which to accept it.

import { acceptValue } from "../../app/stored-policy.ts";
import { acceptanceValueFor } from "../../audit/acceptance.ts";
import { acceptCommand } from "../../core/files/accept-command.ts";
import { costOfNewKeys } from "../../core/files/lost-keys.ts";
import { formatReplaced } from "../../core/policy/replaced-cluster.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { keysToAccept } from "../doctor/keys.ts";
import { findLogState, formatLogState } from "./log.ts";
import { describeLost, findRestoredPasskeys } from "./lost/index.ts";
import { describePasskeys } from "./lost/passkeys.ts";
import { formatPolicyChange, policyDifferences, replacedClusters } from "./settings.ts";
import type { AcceptContext } from "./submit.ts";

interface PendingAcceptance {
  readonly message: string;
  /** The arguments of `countersign accept`, or null if nobody can accept it now. */
  readonly words: string | null;
}

export async function findWaiting(context: AcceptContext): Promise<readonly PendingAcceptance[]> {
  const keys = await keysToAccept(context);
  const differences = await policyDifferences(context);
  const change = differences.length === 0 ? "" : await formatPolicyChange(context);
  const keysItem = {
    message: `Missing, or not what the store was written with: ${keys.join(", ")}. Put back what you can; ${costOfNewKeys(keys)}.`,
    words: `keys ${keys.join(" ")}`,
  };
  const policyItem = {
    message: `The configuration file differs from the accepted settings: ${differences.join("; ")}.\n\n${change}\nPeople can approve it in Slack: /ops policy apply because …`,
    words: `policy ${acceptValue(context.config.policy.digest)}`,
  };
  return [
    ...(keys.length === 0 ? [] : [keysItem]),
    ...(differences.length === 0 ? [] : [policyItem]),
    ...(await replacedClusters(context)).map((replaced) => ({
      message: formatReplaced(replaced),
      words: `cluster ${replaced.cluster} ${replaced.answered}`,
    })),
    ...(await logAcceptances(context)),
  ];
}

async function logAcceptances(context: AcceptContext): Promise<readonly PendingAcceptance[]> {
  const state = await findLogState(context);
  const { restore, mismatch } = state;
  const lost = restore === null ? "" : `\n\n${await describeLost(context, restore, systemClock.now())}\n`;
  const passkeys = restore === null ? [] : describePasskeys(await findRestoredPasskeys(context, restore));
  const message = [formatLogState(state) + lost, ...passkeys].join("\n");
  if (mismatch !== null && mismatch.kind !== "forked") return [{ message, words: null }];
  if (restore !== null) return [{ message, words: state.isCompared ? `restore ${restore.id}` : null }];
  if (mismatch !== null) return [{ message, words: `log ${acceptanceValueFor(mismatch.why)}` }];
  return state.isCompared ? [] : [{ message, words: null }];
}

export function formatWaiting(waiting: readonly PendingAcceptance[]): string {
  if (waiting.length === 0) return "Nothing waits to be accepted.";
  return waiting
    .map(({ message, words }) => (words === null ? message : `${message}\nTo accept it:\n  ${acceptCommand(words)}`))
    .join("\n\n");
}
