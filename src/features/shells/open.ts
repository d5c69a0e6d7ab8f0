// Checks everything again once the code is typed, and stores the shell as open together with its audit event.

import type { Person } from "../../core/person.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Shell } from "../../core/records/shell.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { appendAudit } from "../../dispatch/api/audit.ts";
import { readRecordedGrant } from "../../dispatch/api/grants.ts";
import { currentHaltText } from "../../dispatch/api/policy.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { checkInMemory } from "./checks.ts";
import { checkNotClosed } from "./closed.ts";
import { endings, grantEnding } from "./endings.ts";
import { startEvent } from "./events.ts";
import { readPod, refuseReplaced } from "./find-pod.ts";
import { anyAgent } from "./poll.ts";
import { checkRecordingRoom } from "./recording/index.ts";
import type { Ending, Session, StoredShell } from "./session.ts";

export interface OpenShell {
  readonly shell: Shell;
  /** As the holder, in the approved group of the grant's role. */
  readonly cluster: Cluster;
}

export async function storeAsOpen(
  session: Session,
  holder: Person,
  stored: StoredShell,
): Promise<OpenShell | Refusal | Ending> {
  const { deps } = session;
  const { grant: grantId, target } = stored.shell;

  const unfit = (await checkPodAgain(session, holder, stored)) ?? (await checkRecordingRoom(deps));
  if (unfit !== null) return unfit;

  const held = await readRecordedGrant(deps, grantId, { ...target, userId: holder.account.userId });
  if (held === null) return grantEnding(stored.grant, deps.clock.now());
  stored.grant = held.grant;

  const caller = { kind: "person", person: holder, role: held.callerRole } as const;
  const cluster = requireCluster(deps.clusters.as(caller), target.cluster);
  if (isRefusal(cluster)) return cluster;

  const shell = await commitOpen(session, holder, stored);
  return "cause" in shell ? shell : { shell, cluster };
}

async function checkPodAgain(
  session: Session,
  holder: Person,
  { pod, shell, grant }: StoredShell,
): Promise<Refusal | null> {
  const { deps, service } = session;

  if (deps.clusterNamesOf(holder, pod.target.cluster)?.user !== shell.clusterUser)
    return refuse(
      "not-linked",
      `Your access ${grant.id} was approved for the user ${shell.clusterUser}, and your sign-in does not give that name now.`,
      "Type `/ops login`, or request the access again.",
    );

  const now = await readPod(service.commandDeps, holder, pod.ref, pod.target);
  if (isRefusal(now)) return now;
  if (now.target.podUid !== pod.target.podUid) return refuseReplaced(pod.ref);

  return checkNotClosed(deps, holder, now, grant.role);
}

async function commitOpen(session: Session, actor: Person, stored: StoredShell): Promise<Shell | Ending> {
  const { store, clock, channels, nudge } = session.deps;

  const result = await store.transact(async (tx): Promise<Shell | Ending> => {
    const now = clock.now();
    const halt = await currentHaltText({ store: tx }, anyAgent);
    if (halt !== null) return { cause: "halted", why: halt };

    const grant = await tx.grants.get(stored.grant.id);
    if (grant?.state !== "active") return grantEnding(grant ?? stored.grant, now);

    const confirmed = await tx.shells.get(stored.shell.id);
    if (confirmed?.state !== "confirmed" || now >= confirmed.leaseUntil) return endings.givenUp;

    const ending = session.isOver() ? endings.disconnected : checkInMemory(session);
    if (ending !== null) return ending;

    const shell: Shell = { ...confirmed, state: "open", openedAt: now };
    await tx.shells.put(shell);
    await appendAudit(tx, startEvent("shell.opened", shell, { actor, more: { until: grant.endsAt } }), channels.audit);
    return shell;
  });

  nudge();
  return result;
}
