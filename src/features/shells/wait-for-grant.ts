// Finds the pod and the holder's grant for it. Without a grant, it prints the line that requests one, and waits.

import type { Person } from "../../core/person.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { findRecordedGrant, type RecordedGrant } from "../../dispatch/api/grants.ts";
import { findRequestLine } from "../access/model/recorded/request-line.ts";
import { checkNotClosed } from "./closed.ts";
import { findPod, type ShellPod } from "./find-pod.ts";
import type { ShellLine } from "./line.ts";
import { grantNotice } from "./notices.ts";
import type { Session } from "./session.ts";

export interface GrantedPod {
  readonly pod: ShellPod;
  readonly held: RecordedGrant;
}

/** Returns null if the session ends first. After a wait the pod is chosen anew, since approvals take their time. */
export async function waitForGrant(
  session: Session,
  holder: Person,
  line: ShellLine,
): Promise<GrantedPod | Refusal | null> {
  const { deps, service } = session;

  while (!session.isOver()) {
    const pod = await findPod(service.commandDeps, holder, line);
    if (isRefusal(pod)) return pod;

    const findGrant = () => findRecordedGrant(deps, { ...pod.target, userId: holder.account.userId });
    const held = await findGrant();
    const closed = checkNotClosed(deps, holder, pod, held?.grant.role ?? null);
    if (closed !== null) return closed;
    if (held !== null) return { pod, held };

    const requestLine = await suggestRequest(session, holder, pod);
    if (isRefusal(requestLine)) return requestLine;
    session.say(grantNotice(session, pod.target, requestLine));

    do await service.poll.next();
    while (!session.isOver() && (await findGrant()) === null);
  }

  return null;
}

/** The person types that line themselves, so the rules on agents don't decide it. */
function suggestRequest({ deps, service }: Session, holder: Person, { target }: ShellPod): Promise<string | Refusal> {
  const { agent: _, ...person } = holder;
  const ports = service.commandDeps.portsFor(person, { kind: "change", name: "grant" });
  return findRequestLine(ports, target, { person, channelId: deps.channels.approvals, requestedAt: deps.clock.now() });
}
