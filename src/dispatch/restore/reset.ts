// After a restore, ends in one transaction whatever the backup holds that could cause a change or give a right.
// Anything in it may have run, or been taken back, after the backup was taken.

import type { Tx } from "../../core/ports/store.ts";
import type { Delegation } from "../../core/records/delegation.ts";
import { parseRestore } from "../../core/records/store-restore.ts";
import { endLink } from "../../identity/linking.ts";
import { plainEvent } from "../audit-events.ts";
import type { Deps } from "../deps.ts";
import { holdPasskeys } from "./passkeys.ts";
import { resetRequests } from "./requests.ts";

/** Does nothing if another replica came first. */
export async function resetAfterRestore(deps: Deps): Promise<void> {
  const delegations = await deps.store.delegations.inForce(deps.clock.now());
  await deps.store.transact(async (tx) => {
    const restore = parseRestore(await tx.settings.get("restored"));
    if (restore === null || restore.isReset === true) return;
    await tx.outbox.dropEdits();
    for (const feature of deps.features) await feature.onRestore?.(deps, tx);
    await resetRequests(deps, tx);
    await signEverybodyOut(deps, tx);
    // A stopped bot may have been given the acceptance first.
    if (restore.acceptedAt === undefined) await holdPasskeys(tx);
    await endDelegations(deps, tx, delegations);
    // A copy of the database has them, and a person may have left since.
    for (const { id } of await tx.slackAnswers.all()) await tx.slackAnswers.remove(id);
    await tx.settings.set("restored", { ...restore, isReset: true });
  });
  deps.nudge();
}

/** An agent's token is valid only while its person's link is. These entries are not posted: they would flood the channel. */
async function signEverybodyOut({ clock }: Deps, tx: Tx): Promise<void> {
  await tx.signIns.removeAll();
  await tx.webSessions.removeAll();
  for (const link of await tx.links.all()) {
    if (link.endedAt !== null || !(await tx.links.replace(endLink(link, clock.now()), link.revision))) continue;
    const { issuer, subject } = link.link;
    const details = { userId: link.account.userId, issuer, subject, why: "the store was restored" };
    await tx.audit.append(plainEvent("identity.unlinked", { actor: null, details }));
  }
}

async function endDelegations({ clock }: Deps, tx: Tx, delegations: readonly Delegation[]): Promise<void> {
  for (const { id, from, to, groups } of delegations) {
    if (!(await tx.delegations.end(id, clock.now()))) continue;
    const details = { delegation: id, from: from.userId, to: to.userId, groups, says: "The store was restored." };
    await tx.audit.append(plainEvent("delegation.ended", { actor: null, details }));
  }
}
