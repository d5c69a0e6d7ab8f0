// Decides for the admission webhook whether a stream is exactly the one that the bot opens for a recorded shell.

import { isDeepStrictEqual } from "node:util";
import { approvedGroup } from "../../core/kube/approved-group.ts";
import type { Store } from "../../core/ports/store.ts";
import type { Shell } from "../../core/records/shell.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { PodStream } from "../../kubernetes/streams/hint.ts";
import type { Deps } from "../deps.ts";
import { readRecordedGrant } from "./recorded-grants.ts";

interface ClaimedStream extends PodStream {
  readonly claim: string;
  readonly user: string;
  readonly groups: readonly string[];
}

export const isShellClaim = (claim: string): boolean => /^sh-[0-9a-z]{7}$/i.test(claim);

/** The bot sends the stream right after it has stored the shell as open. A shell may outlast the mark of its one use. */
const startsWithinMs = 10 * minuteMs;

export const isStarting = ({ state, leaseUntil, openedAt }: Shell, now: number): boolean =>
  state === "open" && now < leaseUntil && now < (openedAt ?? 0) + startsWithinMs;

/** Returns null unless the store and the audit log agree on the shell and on its grant. */
export async function findClaimedShell(
  deps: Pick<Deps, "store" | "clock" | "config">,
  stream: ClaimedStream,
): Promise<Shell | null> {
  const { store, clock, config } = deps;
  const shell = await store.shells.get(stream.claim);
  if (shell === null || !isStarting(shell, clock.now()) || !isStreamOf(shell, stream)) return null;

  const held = await readRecordedGrant(deps, shell.grant, { ...shell.target, userId: shell.holder.userId });
  if (held === null || held.clusterUser !== stream.user) return null;
  if (!stream.groups.includes(approvedGroup(held.callerRole, config.installation))) return null;

  return (await isOpenInLog(store, shell)) ? shell : null;
}

function isStreamOf({ target, clusterUser }: Shell, stream: ClaimedStream): boolean {
  const isTerminal = stream.subresource === "exec" && stream.tty && stream.stdin;
  return (
    isTerminal &&
    isDeepStrictEqual(
      [stream.user, stream.cluster, stream.namespace, stream.pod, stream.container, stream.command],
      [clusterUser, target.cluster, target.namespace, target.pod, target.container, target.command],
    )
  );
}

async function isOpenInLog({ audit }: Store, { id, grant }: Shell): Promise<boolean> {
  const records = await audit.list({ request: grant, code: "shell.opened", limit: 10_000 });
  return records.some(({ outcome, details }) => outcome === "ok" && details.shell === id);
}
