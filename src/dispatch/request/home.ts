// Renders App Home: requests that wait for the person, their own requests and access, and temporary settings.

import { unreadable } from "../../approvals/lifecycle/unreadable.ts";
import { decidePolicy } from "../../approvals/policy/policy.ts";
import { grantParts } from "../../changes/render/grant.ts";
import { lookingParts, stateIcons, stateOf } from "../../changes/render/request.ts";
import { code, type Icon, type Message, message, type Part, type Text, time } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import { policyRequesterOf } from "../../core/policy/policy.ts";
import type { Request } from "../../core/records/request.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import { missingApprovalsOf } from "../decide/eligibility.ts";
import { expiredGroupsParts } from "../decide/expired-groups.ts";
import type { Deps } from "../deps.ts";
import { idOnly } from "../privacy/messages.ts";
import { directKey } from "../privacy/of-request.ts";
import { Visibility } from "../privacy/visibility.ts";
import { requestLine } from "../render/digest.ts";
import { cardStatus, onCallByGroup } from "./card-status.ts";
import { cardKey } from "./messages.ts";
import { delegationParts, haltAndFreezeParts } from "./temporary.ts";

/** A Home holds a hundred blocks (docs.slack.dev/reference/views/home-tab-views): three for each of these, two for each of those, leave room for the rest. */
const maxWaiting = 12;
const maxGrants = 8;

/** Votes are cast on a request's own card only, so what waits links to it. */
export async function renderHome(deps: Deps, person: Person): Promise<Message> {
  const me = person.account.userId;
  const [pending, mine, access, lately] = await Promise.all([
    deps.store.requests.list({ states: ["pending"], limit: 25 }),
    deps.store.requests.list({ requesterUserId: me, limit: 10 }),
    deps.store.grants.list({ states: ["planned", "active", "ending"], beneficiaryUserId: me, limit: maxGrants }),
    deps.store.requests.list({ states: ["done", "failed", "unconfirmed", "unknown"], limit: 5 }),
  ]);
  const unseen = await new Visibility(deps, { person, channelId: "" }).hidden(
    [...pending, ...lately].flatMap(({ id, incident }) => (incident === undefined ? [] : [id])),
  );
  const lineOrId = (request: Request): readonly Part[] => {
    const incident = unseen.get(request.id);
    return incident === undefined ? [line(request)] : idOnly(request.id, incident).parts;
  };
  const forMe = await waitingFor(
    deps,
    person,
    pending.filter(({ id }) => !unseen.has(id)),
  );
  const hidden = hiddenReason(deps, person, "approvals");
  const mayRead = (verb: string): boolean => hiddenReason(deps, person, verb) === null;
  const ofFeatures = await Promise.all(deps.features.map((feature) => feature.home?.(deps, mayRead) ?? []));
  const parts: Part[] = [
    ...expiredGroupsParts(person),
    ...ofFeatures.flat(),
    ...section(
      "Waiting for me",
      [...forMe.slice(0, maxWaiting).flatMap((one) => waitingParts(deps, one)), ...uncounted(forMe.length)],
      "Nothing waits for you.",
    ),
    { kind: "line" },
    ...section(
      "My requests",
      mine.map(line),
      "You have not requested anything yet. To see what you can do: `/ops help`",
    ),
    { kind: "line" },
    ...section("My access", access.flatMap(grantParts), "You have no temporary access."),
    { kind: "line" },
    ...section(
      "Temporary",
      [...(await generalParts(deps, person)), ...(await delegationParts(deps, me))],
      temporaryEmpty,
    ),
    { kind: "line" },
    ...section("Recent changes", hidden === null ? lately.flatMap(lineOrId) : [], hidden ?? "Nothing yet."),
    { kind: "small", text: ["Updated ", time(deps.clock.now()), ". Open this page again to refresh it."] },
  ];
  return message(`${forMe.length} waiting for you`, parts);
}

const temporaryEmpty = "No freeze, no halt, no delegation.";

async function generalParts(deps: Deps, person: Person): Promise<readonly Part[]> {
  const hidden = hiddenReason(deps, person, "temp");
  return hidden === null ? haltAndFreezeParts(deps) : [{ kind: "small", text: [hidden] }];
}

/**
 * Everybody has a Home, so general sections need a rule that allows the same read. Returns why one is hidden, or null.
 */
function hiddenReason(deps: Deps, person: Person, verb: string): string | null {
  const about = { args: {}, places: [], risks: [], dryRun: false, now: deps.clock.now() };
  const decision = decidePolicy(deps.policy(), { ...about, verb, verbKind: "read", who: policyRequesterOf(person) });
  return decision.kind === "deny" ? `Not shown: ${decision.reason}` : null;
}

interface ForMe {
  readonly request: Request;
  readonly isOnShift: boolean;
  readonly missing: string;
}

/** Lists what this person could approve now: on-call requests first, then by expiry. */
async function waitingFor(deps: Deps, person: Person, pending: readonly Request[]): Promise<readonly ForMe[]> {
  const me = person.account.userId;
  const found = await Promise.all(
    pending.map(async (request): Promise<readonly ForMe[]> => {
      const { eligible } = await missingApprovalsOf(deps.people, request, person);
      if (!eligible.some(({ userId }) => userId === me)) return [];
      const shifts = await onCallByGroup(deps, request);
      const isOnShift = person.groups.some((group) => shifts.get(group)?.has(me) === true);
      const direct = request.directTo?.includes(me)
        ? await deps.store.outbox.sent(directKey(cardKey(request), me))
        : null;
      return [
        {
          request: { ...request, card: direct ?? request.card },
          isOnShift,
          missing: (await cardStatus(deps, request)).missing,
        },
      ];
    }),
  );
  return found
    .flat()
    .toSorted((a, b) => Number(b.isOnShift) - Number(a.isOnShift) || a.request.expiresAt - b.request.expiresAt);
}

function waitingParts(deps: Deps, { request, isOnShift, missing }: ForMe): readonly Part[] {
  const text = requestLine(request, { linkTo: deps.linkTo, missing });
  return [
    { kind: "text", icon: "wait", text: isOnShift ? [...text, " You are on call."] : text },
    ...lookingParts(request),
    { kind: "buttons", buttons: [{ action: "show-request", label: "Show", value: request.id }] },
  ];
}

const icons: ReadonlyMap<string, Icon> = new Map([
  ["Waiting for me", "wait"],
  ["Recent changes", "ok"],
]);

function section(title: string, rows: readonly Part[], empty: string): readonly Part[] {
  const heading: Part = { kind: "heading", icon: icons.get(title) ?? "info", text: title };
  return [heading, ...(rows.length === 0 ? [{ kind: "text", text: sentence(empty) } as const] : rows)];
}

function uncounted(all: number): readonly Part[] {
  if (all <= maxWaiting) return [];
  return [{ kind: "small", text: [`And ${all - maxWaiting} more. See all: `, code("/ops approvals")] }];
}

function unreadableText(request: Request): Text {
  if (request.isUnreadable !== true) return [];
  const { message, hint } = unreadable(request);
  return sentence(`. ${message} ${hint}`);
}

function line(request: Request): Part {
  const { agent } = request.requester;
  const by = agent === undefined ? "" : `, proposed by an agent (${agent.title})`;
  return {
    kind: "text",
    icon: stateIcons[request.state],
    text: [code(request.id), ` ${stateOf(request)}: ${request.plan.title}${by}`, ...unreadableText(request)],
  };
}
