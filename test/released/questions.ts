// Fixed questions to the example policy, and its answers in a stable form: allowed, refused, or who must approve.
import { checkBreakGlass } from "../../src/approvals/policy/break-glass.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { solveNeed, type Voter } from "../../src/approvals/quorum/quorum.ts";
import type { Config } from "../../src/core/config/config.ts";
import { asGroupName, asHumanId } from "../../src/core/ids.ts";
import type { Place, Question, Requirement } from "../../src/core/policy/policy.ts";
import type { RiskKind } from "../../src/core/policy/risk.ts";
import { makePerson } from "../approvals/make.ts";
import { sampleRequest } from "../store/samples.ts";

export interface Answers {
  /** A letter for each question: `a` allowed, `d` refused; else the place of what it asks for, as a character from `A` on. */
  readonly decisions: string;
  /** `1` where the asker may break the glass for it. */
  readonly breaks: string;
  readonly asks: readonly Asks[];
}

export interface Asks {
  /** Of each of the 256 ways in which eight people can approve, whether it is enough: a bit each, in hexadecimal. */
  readonly enough: string;
  readonly requirement: Strictness;
}

/** What of a requirement can be stricter or weaker, besides the approvals themselves. */
export type Strictness = Pick<
  Requirement,
  | "denyThreshold"
  | "vetoGroups"
  | "expiresInMs"
  | "startWithinMs"
  | "reasonToAsk"
  | "reasonToApprove"
  | "tickets"
  | "assurance"
  | "stepUp"
  | "hours"
>;

const howMany = 2_000;

const voters: readonly Voter[] = [
  ["platform"],
  ["platform", "engineers"],
  ["platform", "security"],
  ["security"],
  ["payments-leads"],
  ["payments-leads", "platform"],
  ["engineers"],
  ["engineers", "payments-leads"],
].map((groups, index) => ({ human: asHumanId(`slack:T1/V${index}`), groups: groups.map(asGroupName) }));

export function answersOf(config: Config): Answers {
  const asked = questions();
  const known = new Map<string, Asks>();
  const asks = new Map<string, Asks>();
  const decisions = asked.map((question) => {
    const decision = decidePolicy(config.policy, question);
    if (decision.kind !== "approvals") return decision.kind === "allow" ? "a" : "d";
    const text = JSON.stringify(decision.requirement);
    const one = known.get(text) ?? asksOf(decision.requirement);
    known.set(text, one);
    asks.set(JSON.stringify(one), one);
    return letterOf([...asks.keys()].indexOf(JSON.stringify(one)));
  });
  const breaks = asked.map((question) => (mayBreakFor(config, question) ? "1" : "0"));
  return { decisions: decisions.join(""), breaks: breaks.join(""), asks: [...asks.values()] };
}

/** From `A` on, in front of the small letters. */
function letterOf(place: number): string {
  const code = "A".charCodeAt(0) + place;
  if (code >= "a".charCodeAt(0)) throw new Error("more kinds of approvals than letters");
  return String.fromCharCode(code);
}

function asksOf(requirement: Requirement): Asks {
  const { denyThreshold, vetoGroups, expiresInMs, startWithinMs, reasonToAsk, reasonToApprove } = requirement;
  const { tickets, assurance, stepUp, hours } = requirement;
  const always = { denyThreshold, vetoGroups, expiresInMs, startWithinMs, reasonToAsk, reasonToApprove };
  const some = Object.entries({ tickets, assurance, stepUp, hours }).filter(([, value]) => value !== undefined);
  return { enough: enoughFor(requirement), requirement: { ...always, ...Object.fromEntries(some) } };
}

function enoughFor({ need }: Requirement): string {
  const among = (bits: number) => voters.filter((_, index) => (bits & (1 << index)) !== 0);
  const bits = Array.from({ length: 2 ** voters.length }, (_, each) => solveNeed(need, among(each)).met);
  return (
    bits
      .map((met) => (met ? "1" : "0"))
      .join("")
      .match(/.{4}/g) ?? []
  )
    .map((four) => Number.parseInt(four, 2).toString(16))
    .join("");
}

function mayBreakFor({ policy }: Config, question: Question): boolean {
  const { who } = question;
  const person = { ...makePerson("Asker", who.groups), assurance: who.assurance };
  return (
    question.verbKind === "change" &&
    checkBreakGlass(policy.breakGlass, { request: sampleRequest(), by: person, question }) === null
  );
}

/** Drawn by a generator of our own, so that no library's next version asks something else. */
export function questions(): readonly Question[] {
  const draw = drawing(20261218);
  return Array.from({ length: howMany }, () => questionBy(draw));
}

type Draw = (below: number) => number;

/** mulberry32, in the public domain. */
function drawing(seed: number): Draw {
  let state = seed;
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % below;
  };
}

const verbs = {
  read: ["get", "describe", "logs", "audit", "can-i"],
  own: ["cancel", "revoke", "unlink", "delegate"],
  change: [
    ...["apply", "rollback", "restart", "scale", "set image", "pause", "resume", "delete", "grant", "extend"],
    ...["halt", "unhalt", "freeze", "unfreeze", "policy apply"],
  ],
} as const;
const withoutPlace: ReadonlySet<string> = new Set(["halt", "unhalt", "freeze", "unfreeze", "policy apply"]);
const groups = ["engineers", "platform", "payments-leads", "security", "database-admins", "data"].map(asGroupName);
const namespaces = ["shop", "payments", "data", "kube-system", null];
const kinds = [
  "deployment.apps",
  "statefulset.apps",
  "configmap",
  "secret",
  "namespace",
  "clusterrole.rbac.authorization.k8s.io",
];
const risks: readonly RiskKind[] = [
  ...(["pod-privileged", "host-path", "rbac-change", "rbac-escalation", "admission-webhook", "data-loss"] as const),
  ...(["scale-to-zero", "deletion", "mutable-tag", "namespace-security"] as const),
];
const moments = [
  ...["2026-11-18T12:00:00Z", "2026-11-18T02:00:00Z", "2026-11-20T16:30:00Z", "2026-11-21T12:00:00Z"],
  ...["2026-12-23T17:30:00Z", "2026-12-28T10:00:00Z", "2027-01-04T09:00:00Z"],
].map((text) => Date.parse(text));
const reasons = [null, "", "the memory leak", "OPS-1234 the sale", "SEC-9 reviewed"];

function questionBy(draw: Draw): Question {
  const one = <T>(list: readonly T[]): T => {
    const found = list[draw(list.length)];
    if (found === undefined) throw new Error("nothing to draw from");
    return found;
  };
  const some = <T>(list: readonly T[], oneIn: number): readonly T[] => list.filter(() => draw(oneIn) === 0);
  const verbKind = one(["read", "own", "change", "change", "change", "change"] as const);
  const verb = one<string>(verbs[verbKind]);
  const assurance = one(["none", "directory", "linked", "linked", "linked-step-up"] as const);
  const count = withoutPlace.has(verb) || verbKind === "own" ? 0 : 1 + draw(2);
  const placeBy = (): Place => {
    const environment = one(["staging", "production"]);
    const [before, after] = [draw(4), draw(80)];
    const isChange = verbKind === "change";
    return {
      cluster: environment,
      environment,
      namespace: one(namespaces),
      kind: one(kinds),
      name: `one-${draw(3)}`,
      labels: draw(3) === 0 ? { tier: "critical" } : {},
      ...(isChange ? { operation: one(["create", "update", "delete"] as const) } : {}),
      ...(verb === "scale" ? { replicas: { before, after } } : {}),
    };
  };
  return {
    verb,
    verbKind,
    args: verb === "scale" ? { replicas: String(draw(80)) } : {},
    who: {
      userId: one(["U024BE7LH", "U024BE7LM", "U0OTHER01"]),
      groups: some(groups, 2),
      assurance,
      subject: assurance.startsWith("linked") ? "https://id.example.com#s-1" : null,
      onCall: some(["payments"], 2),
    },
    places: Array.from({ length: count }, placeBy),
    risks: verbKind === "change" ? some(risks, 8) : [],
    dryRun: draw(10) === 0,
    now: one(moments),
    reason: one(reasons),
  };
}
