// Chooses what a pronoun stands for: the thread's subject, the person's last target, or the incident's service.

import { distinctBy } from "../../../core/lists.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import type { ConversationLine, SpelledTarget } from "../../../core/records/conversation.ts";
import type { Request } from "../../../core/records/request.ts";
import { isErasedCommand } from "../../../core/records/secret-input.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { Visibility } from "../../../dispatch/privacy/visibility.ts";
import type { NamedTarget } from "../names/name.ts";
import { type Asker, findAsker } from "../names/resolution.ts";
import { hasReplicas, isRecent, recallOwnLines } from "./memory.ts";
import { resolveSpelled } from "./resolve.ts";
import { areSameTarget, exactly, maxTargets, repeatable, requestTargets } from "./spelled.ts";
import { findThreadSubject, type ThreadSubject } from "./thread.ts";

/** What came before a line. */
export interface Earlier {
  readonly asker: Asker;
  readonly origin: Origin;
  readonly thread: ThreadSubject;
  /** The person's recent lines that count here, the newest first. */
  readonly lines: readonly ConversationLine[];
  /** Their last change in this channel, if it is still open or ended a short time ago. */
  readonly ownRequest: Request | null;
}

export async function findEarlier(asker: Asker, origin: Origin): Promise<Earlier> {
  const { deps } = asker.handling;
  const [found, recalled, ownRequest] = await Promise.all([
    findThreadSubject(deps, origin),
    recallOwnLines(deps, origin),
    findOwnRequest(deps, origin),
  ]);
  const reader = { person: asker.person, channelId: origin.channelId, isShared: true };
  const ids = [found.request, ownRequest].flatMap((request) => request?.id ?? []);
  const hidden = await new Visibility(deps, reader).hidden(ids);
  const isHidden = (request: Request | null): boolean => request !== null && hidden.has(request.id);
  const thread = isHidden(found.request) ? { ...found, request: null, targets: [], isOpen: false } : found;
  const own = isHidden(ownRequest) ? null : ownRequest;
  const all = own !== null && hasReplicas(deps) ? withRequestLine(deps, recalled, own) : recalled;
  const here = all.filter(({ threadTs, ts }) => origin.threadTs !== null && (threadTs ?? ts) === origin.threadTs);
  const usesChannel = thread.isOpen && thread.request === null && here.length === 0;
  return { asker, origin, thread, lines: usesChannel ? all : here, ownRequest: thread.isOpen ? own : null };
}

/** The delivery keys of slash commands, messages and forms. That of a button begins with `action:`. */
const typedKey = /^(?:slash|message|view):/;

/** What an agent, a runbook or the bot requested in the person's name is not their last change. */
async function findOwnRequest(deps: Deps, { channelId, account }: Origin): Promise<Request | null> {
  const newest = await deps.store.requests.list({
    requesterUserId: account.userId,
    askedChannel: channelId,
    limit: 20,
  });
  const found = newest.find(({ deliveryKey = "" }) => typedKey.test(deliveryKey) || deliveryKey.startsWith("action:"));
  return found !== undefined && (found.endedAt === null || isRecent(deps, found.endedAt)) ? found : null;
}

/** With replicas, the line that made a request is not stored, since the request says the same. */
function withRequestLine(deps: Deps, lines: readonly ConversationLine[], request: Request) {
  const { createdAt: at, invocation, askedIn, deliveryKey = "" } = request;
  const [newest] = lines;
  if (!isRecent(deps, at) || (newest !== undefined && newest.at > at)) return lines;
  const targets = requestTargets(request);
  const line = { at, threadTs: askedIn.ts, targets };
  if (!typedKey.test(deliveryKey))
    return areSameTarget(newest?.targets ?? [], targets) ? lines : [{ ...line, targets: [] }];
  const action = isErasedCommand(request.plan, invocation) ? undefined : deps.verbs.get(invocation.verb);
  const plain = { reason: null, dryRun: false, share: false, cluster: null, namespace: null };
  return [{ ...line, ...(action && repeatable({ action, typed: invocation.args, ...plain })) }, ...lines];
}

export interface Subjects {
  /** Only what exists, and what the person may read. */
  readonly targets: readonly NamedTarget[];
  /** Completes “… was read as cart, ”. */
  readonly source: string;
  /** The person's own line that named them. */
  readonly line?: ConversationLine;
}

/** `count` is the number of lines that may each add a target, as for “both”. */
export async function findSubjects(earlier: Earlier, count = 1): Promise<Subjects> {
  const { asker, thread, lines } = earlier;
  const [line] = lines;
  const ofThread = thread.targets.length > 0 || line !== undefined ? thread.targets : requested(thread);
  if (ofThread.length > 0) return { targets: await resolveAll(asker, ofThread), source: "the subject of this thread" };
  if (line !== undefined && (line.targets.length > 0 || asker.context.service === undefined)) {
    const end = lines.findIndex(({ targets }) => targets.length !== 1);
    const used = end === 0 ? [line] : lines.slice(0, end === -1 ? count : Math.min(end, count));
    const targets = await Promise.all(used.toReversed().map((one) => resolveLine(earlier, one)));
    return { targets: distinctTargets(targets.flat()), source: "which you named last", line };
  }
  const { service } = asker.context;
  const targets = service === undefined ? [] : await resolveAll(asker, [exactly(service)]);
  return { targets, source: "the service of this incident" };
}

const requested = ({ request }: ThreadSubject): readonly SpelledTarget[] => (request ? requestTargets(request) : []);

/** A bare name has the defaults of the place where it was typed. */
async function resolveLine({ asker, origin }: Earlier, { threadTs, targets }: ConversationLine) {
  const there = threadTs === origin.threadTs ? asker : await findAsker(asker.handling, { ...origin, threadTs });
  return there === null ? [] : resolveAll(there, targets);
}

async function resolveAll(asker: Asker, targets: readonly SpelledTarget[]): Promise<readonly NamedTarget[]> {
  const found = await Promise.all(targets.slice(0, maxTargets).map((target) => resolveSpelled(asker, target)));
  return distinctTargets(found.flatMap((target) => target ?? []));
}

const distinctTargets = (targets: readonly NamedTarget[]): readonly NamedTarget[] =>
  distinctBy(targets, (target) => target.typed);
