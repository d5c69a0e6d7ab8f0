// Adds lines about certificates that expire soon to the answer of `status`.
import { typedName } from "../../../core/kube/kube.ts";
import { code, type Message, type Part, time } from "../../../core/messages/message.ts";
import type { Checks } from "../../../core/ports/checks.ts";
import type { Expiry, Overview } from "../../../core/ports/clusters.ts";

const maxShown = 3;

/** Slack's blocks are rendered once for each message, so the same facts must give the same object. */
const made = new WeakMap<Message, { readonly of: readonly Expiry[]; readonly message: Message }>();

type Seen = readonly { readonly overview: Overview | null }[];

/** Picks the soonest expiries that the person may see, with as few policy checks as possible. */
export function expiriesToShow(seen: Seen, checks: Checks): readonly Expiry[] {
  if (seen.every(({ overview }) => overview?.expiries === undefined)) return [];
  const due = seen.flatMap(({ overview }) => overview?.expiries ?? []).sort((a, b) => a.endsAt - b.endsAt);
  const shown: Expiry[] = [];
  for (const one of due) if (shown.length < maxShown && maySee(checks, one)) shown.push(one);
  return shown;
}

/** Returns the same message object if nothing expires soon. */
export function withExpiries(answer: Message, seen: Seen, shown: readonly Expiry[]): Message {
  if (shown.length === 0) return answer;
  const last = made.get(answer);
  if (last?.of.length === shown.length && last.of.every((one, at) => one === shown[at])) return last.message;
  const now = Math.max(...seen.map(({ overview }) => overview?.asOf ?? 0));
  const summary = `${answer.summary.replace(/\.$/, "")}. ${shown.length === 1 ? "A certificate needs" : "Certificates need"} renewal.`;
  // They are problems, so they precede the healthy workloads.
  const healthy = answer.parts.findIndex(({ kind }) => kind === "table" || kind === "details");
  const place = healthy < 0 ? answer.parts.length : healthy;
  const parts: Message["parts"] = [
    ...answer.parts.slice(0, place),
    ...shown.map((one) => renderLine(one, now)),
    { kind: "small", text: ["To see all, and to renew: ", code("/ops certificates")] },
    ...answer.parts.slice(place),
  ];
  const whole = { ...answer, summary, parts };
  made.set(answer, { of: shown, message: whole });
  return whole;
}

/** Rules that hide these objects from `get` or `describe` hide them here too. */
function maySee(checks: Checks, { object }: Expiry): boolean {
  const places = [{ kind: "object", object } as const];
  const typed = { kind: object.kind.resource, cluster: object.cluster, namespace: object.namespace ?? "" };
  return (checks.denies("describe", places) ?? checks.denies("get", places, typed)) === null;
}

function renderLine({ object, endsAt }: Expiry, now: number): Part {
  return {
    kind: "text",
    icon: "warn",
    text: [code(typedName(object)), endsAt <= now ? " expired " : " expires ", time(endsAt)],
  };
}
