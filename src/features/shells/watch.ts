// Ends a session once it may not go on. The loop awaits nothing but the clock, so no hanging call keeps a shell open.

import { isRefusal } from "../../core/refusal.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { checkInMemory, checkInStore } from "./checks.ts";
import { endings, refusedEnding } from "./endings.ts";
import { announceEnd } from "./notices.ts";
import type { Round } from "./poll.ts";
import type { Session } from "./session.ts";

/** With a round each second, a shell outlasts the start of its last good check by less than ten seconds. */
const maxUncheckedMs = 8_000;

export async function watchSession(session: Session): Promise<void> {
  const { deps, service, connection } = session;
  const announce = announceEnd(session);
  let checkedAt = deps.clock.now();

  const readStore = unlessRunning(session, async (round) => {
    const ending = await checkInStore(session, round);
    if (ending === null) checkedAt = round.startedAt;
    else session.end(ending);
  });
  const readHolder = unlessRunning(session, () => lookUpHolder(session));

  for (let round = await service.poll.next(); !session.isOver(); round = await service.poll.next()) {
    const isUnchecked = round.startedAt - checkedAt > maxUncheckedMs;
    const ending = checkInMemory(session) ?? (isUnchecked ? endings.unchecked : null);
    if (ending !== null) return session.end(ending);

    connection.keepAlive();
    announce(round.startedAt);
    readStore(round);
    readHolder(round);
  }
}

/** While Slack is down, its last answer about the holder counts, as it does for other approved work. */
async function lookUpHolder(session: Session): Promise<void> {
  const { holder, service } = session;
  if (holder === null) return;

  const { deps } = service.commandDeps.lastKnown ?? service.commandDeps;
  const person = await deps.people.person(holder.account.userId);
  if (isRefusal(person)) session.end(refusedEnding(person));
  else if (person.human !== holder.human) session.end(endings.signedOut);
  else session.holder = { ...person, ...(holder.agent && { agent: holder.agent }) };
}

/** Starts the check unless an earlier one is still under way. */
function unlessRunning({ deps }: Session, check: (round: Round) => Promise<void>): (round: Round) => void {
  let isRunning = false;

  return (round) => {
    if (isRunning) return;

    isRunning = true;
    void check(round)
      .catch((error: unknown) => deps.log.warn("a shell could not be checked", { why: errorMessage(error) }))
      .finally(() => {
        isRunning = false;
      });
  };
}
