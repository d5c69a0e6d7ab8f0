// The life of one terminal's connection: admit, wait for a grant, wait for the code, open, relay, end.

import type { Person } from "../../core/person.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { TypedLine } from "../../core/shells/protocol.ts";
import { appendAudit } from "../../dispatch/api/audit.ts";
import { guard } from "../../dispatch/api/commands.ts";
import { currentHaltText } from "../../dispatch/api/policy.ts";
import { checkInMemory } from "./checks.ts";
import { endings, refusedEnding } from "./endings.ts";
import { refusedEvent } from "./events.ts";
import { removeIfUnopened } from "./leases.ts";
import { placeShellLine } from "./line.ts";
import { storeAsOpen } from "./open.ts";
import { anyAgent } from "./poll.ts";
import { checkRecordingRoom, startRecording } from "./recording/index.ts";
import type { Ending, Session, StoredShell } from "./session.ts";
import { startStream } from "./stream.ts";
import { waitForCode } from "./wait-for-code.ts";
import { waitForGrant } from "./wait-for-grant.ts";
import { watchSession } from "./watch.ts";

/** null: the session has ended, or goes on by itself. */
type Outcome = Ending | Refusal | null;

/** Resolves when the shell's end is stored. Never rejects. */
export async function runSession(session: Session): Promise<void> {
  const { deps, service, connection } = session;

  void connection.closed.then(() => session.end(endings.disconnected));
  void endWith(session, () => watchSession(session).then(() => null));
  await endWith(session, () => serve(session));

  const id = session.stored?.shell.id;
  if (id === undefined) return;

  service.poll.leased.delete(id);
  if (!session.isOpen) await guard(deps, () => deps.store.transact((tx) => removeIfUnopened(tx, id)));
}

/** A fault ends the session too. */
async function endWith(session: Session, work: () => Promise<Outcome>): Promise<void> {
  const outcome = await guard(session.deps, work);
  if (outcome !== null) session.end(isRefusal(outcome) ? refusedEnding(outcome) : outcome);
}

async function serve(session: Session): Promise<Outcome> {
  const { deps, service, connection, bearer } = session;
  const typed = await connection.line;
  if (typed === null) return null;

  const holder = await service.admit({ bearer, ownName: null, isTerminal: true }, "propose");
  if (isRefusal(holder)) return holder;
  session.holder = holder;

  const halt = await currentHaltText(deps, anyAgent);
  if (halt !== null) return { cause: "halted", why: halt };

  const outcome = checkInMemory(session) ?? (await serveLine(session, holder, typed));
  if (!isRefusal(outcome)) return outcome;

  await deps.store.transact((tx) => appendAudit(tx, refusedEvent(holder, outcome), deps.channels.audit));
  deps.nudge();
  return outcome;
}

async function serveLine(session: Session, admitted: Person, typed: TypedLine): Promise<Outcome> {
  const clusters = session.deps.clusters.all().map(({ name }) => name);
  const placed = placeShellLine(typed, clusters);
  if (isRefusal(placed)) return placed;

  const { line, notes } = placed;
  session.notes.push(...notes);

  const granted = (await checkRecordingRoom(session.deps)) ?? (await waitForGrant(session, admitted, line));
  if (granted === null || isRefusal(granted)) return granted;

  const stored = await waitForCode(session, admitted, granted);
  return stored === null ? null : openAndRelay(session, session.holder ?? admitted, stored);
}

async function openAndRelay(session: Session, holder: Person, stored: StoredShell): Promise<Outcome> {
  const opened = await storeAsOpen(session, holder, stored);
  if (!("shell" in opened)) return opened;

  const recorder = startRecording(session.deps, opened.shell, session.connection.size);
  void endWith(session, () => startStream(session, { ...opened, stored, recorder }));

  const { cause, exitCode = null } = await session.ended;
  await recorder.finish({ cause, exitCode });
  return null;
}
