// `approvals`: lists open requests, starting with those that this person can approve.

import { requesterText, sentenceText, stateOf } from "../../changes/render/request.ts";
import { code, message, type Part, type Piece, type Text, time } from "../../core/messages/message.ts";
import { openStates, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { onOff } from "../../core/verbs/params.ts";

/** How many open requests are checked for who can approve them. */
const maxRequests = 100;
const toSee = "To see your own requests: `/ops approvals --mine`";

interface Waiting {
  readonly request: Request;
  readonly missing: string;
  readonly forMe: boolean;
}

export const approvals = defineRead({
  name: "approvals",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List requests waiting for approval",
  examples: ["approvals", "approvals --mine"],
  params: { mine: onOff("only your own requests") },
  needs: ["requests"],
  observe: async ({ requests }, args, commandContext): Promise<readonly Waiting[]> => {
    const me = commandContext.person.account.userId;
    const open = await requests.list({
      states: openStates,
      limit: maxRequests,
      ...(args.mine ? { requesterUserId: me } : {}),
    });
    return Promise.all(
      open.map(async (request) => {
        const standing = request.state === "pending" ? await requests.standing(request) : null;
        if (standing === null || isRefusal(standing)) return { request, missing: request.says, forMe: false };
        return { request, missing: standing.missing, forMe: standing.eligible.some((one) => one.userId === me) };
      }),
    );
  },
  answer: (waiting) => {
    if (waiting.length === 0)
      return message("No open requests.", [
        { kind: "text", icon: "ok", text: ["No request waits for approval or is running."] },
      ]);
    const mine = waiting.filter((one) => one.forMe);
    const others = waiting.filter((one) => !one.forMe);
    const parts: Part[] = [];
    if (mine.length > 0) parts.push({ kind: "heading", icon: "wait", text: "Waiting for you" }, listOf(mine));
    if (others.length > 0)
      parts.push({ kind: "heading", icon: "info", text: mine.length > 0 ? "Others" : "Open requests" }, listOf(others));
    const all = waiting.length === maxRequests ? `${maxRequests} or more` : `${waiting.length}`;
    return message(`${all} open, ${mine.length} waiting for you`, parts);
  },
});

const saidIn = (says: string): Text => (says === "" ? [] : [...sentenceText(says), " "]);
const awaitsApproval = ({ state }: Request): boolean => state === "pending" || state === "planned";

function listOf(waiting: readonly Waiting[]): Part {
  return { kind: "list", rows: waiting.map(line), toSee };
}

function line({ request, missing }: Waiting): readonly Piece[] {
  return [
    {
      kind: "text",
      text: [
        code(request.id),
        ` ${request.plan.title}, requested by `,
        ...requesterText(request.requester),
        ...(awaitsApproval(request) ? [`. Needs ${missing}. `] : [`. It ${stateOf(request)}. `, ...saidIn(missing)]),
        ...(request.execution === null ? ["Until ", time(request.expiresAt)] : []),
      ],
    },
    { kind: "buttons", buttons: [{ action: "show-request", label: "Show", value: request.id }] },
  ];
}
