// Property tests: under a policy that does not know them, the verbs that set keys are never easier than older commands.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import { checkBreakGlassScope } from "../../src/approvals/policy/break-glass.ts";
import { ruleDemandingUndo } from "../../src/approvals/policy/demands-undo.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { requirementCovers } from "../../src/approvals/policy/steps.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { verbs, verbTraits } from "../../src/commands/index.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Decision, Policy, Question, Rule } from "../../src/core/policy/policy.ts";
import type { BreakGlass } from "../../src/core/records/break-glass.ts";
import { simulateEdits } from "../../src/dispatch/plan/simulate-edits.ts";
import { questions } from "../released/questions.ts";
import { releases } from "../released/releases.ts";
import { runs } from "../support/property-runs.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";
import { plannedPairs } from "./patch-pairs.ts";

const editing = [...verbs.values()].filter(({ sets }) => sets !== undefined);

const expressions = [
  ...['verb != "apply"', 'verb.startsWith("set")', 'typed != "apply"', 'typed == "apply"', 'verb != "restart"'],
  ...['verb != "scale"', '!(verb in ["apply", "delete"])', "has(args.target)", "place.replicas.after > 10"],
];
const verbLists = [["*"], ["set *"], ["apply"], ["restart"], ["scale"], ["a*"], ["p*"], ["apply", "set *", "e*"]];
const sometimes = <T>(...values: readonly T[]) => fc.constantFrom(undefined, undefined, ...values);
const rarely = <T>(value: T) => fc.constantFrom(undefined, undefined, undefined, undefined, undefined, value);
const match = fc
  .record({
    verbs: fc.oneof(fc.constant(undefined), fc.constantFrom(...verbLists)),
    if: fc.oneof(fc.constant(undefined), sometimes(...expressions.map((expression) => ({ expression, zone: "UTC" })))),
    namespaces: rarely(["shop"]),
    args: rarely({ runbook: ["tune"] }),
    agent: rarely(true),
    incident: rarely(["P0"]),
  })
  .map((drawn) => Object.fromEntries(Object.entries(drawn).filter(([, value]) => value)) as Partial<Match>);

const approvals = (count: number, group: string): Rule["effect"] => ({
  kind: "approvals",
  requirement: makeRequirement(votes(count, group)),
});
const permitting = fc.constantFrom<Rule["effect"]>({ kind: "allow" }, approvals(1, "a"), approvals(2, "a"));
const rule = fc.record({
  match,
  effect: fc.oneof(permitting, permitting, fc.constantFrom(approvals(1, "b"), { kind: "deny", reason: "" } as const)),
  replaces: sometimes(0, 0, 1, 2),
  limits: rarely({ replicas: 10 }),
  undoIfWorse: rarely(true as const),
});
const window = { kind: "between", from: 0, until: Number.MAX_SAFE_INTEGER } as const;

const policy: fc.Arbitrary<Policy> = fc
  .record({ rules: fc.array(rule, { minLength: 1, maxLength: 4 }), first: permitting, frozen: sometimes(0), match })
  .map(({ rules: drawn, first, frozen, match: scope }) => {
    const rules = drawn.map(({ match: when, effect, replaces = 9, limits, undoIfWorse }, at) => ({
      ...makeRule(`r${at + 1}`, when, effect, replaces <= at ? `r${replaces}` : null),
      ...(effect.kind !== "deny" && { ...(limits && { limits }), ...(undoIfWorse && { undoIfWorse }) }),
    }));
    const isFrozen = frozen !== undefined && scope.verbs !== undefined;
    const freezes = isFrozen ? [{ name: "f", match: makeMatch(scope), window, reason: "" }] : [];
    const agents = { atLeast: makeRequirement(votes(1, "b")) };
    return { ...makePolicy([makeRule("r0", {}, first), ...rules], freezes), agents };
  });

const p0 = { id: "INC-1", severity: "P0", isPrivate: false, scope: { cluster: "prod", namespace: null } } as const;
const commander = { userId: "U2", groups: ["a", "b"].map(asGroupName), assurance: "linked-step-up" } as const;
const setBy = { kind: "person", name: "ben", who: commander } as const;
const inIncident = { open: [p0], here: { ...p0, state: "open", isDrill: false, verb: "apply", setBy } } as const;

/** All of a question but its command. */
const situation = fc
  .record({
    namespace: fc.constantFrom("shop", "payments"),
    agent: rarely("claude"),
    runbook: rarely("tune"),
    incidents: fc.constantFrom({ open: [] }, inIncident),
  })
  .map(({ namespace, agent, runbook, incidents }) =>
    makeQuestion({
      who: { userId: "U1", groups: [], assurance: "linked", ...(agent && { agent }) },
      args: runbook === undefined ? {} : { runbook },
      places: [makePlace({ namespace, operation: "update", replicas: { before: 3, after: 3 } })],
      incidents,
    }),
  );

const targetOf = ({ places: [place] }: Question) => `${place?.cluster}:${place?.namespace}/deployments.apps/checkout`;

function asVerb(action: (typeof editing)[number], question: Question): Question {
  const args = { ...question.args, target: targetOf(question) };
  const sets = [{ key: action.name === "autoscale" ? "max" : "KEY", value: "20" }];
  return simulateEdits(action, { ...question, verb: action.name, typed: action.name, args, sets });
}

function asApply(question: Question): Question {
  const { cluster = "", namespace } = question.places[0] ?? {};
  const args = { ...question.args, cluster, ...(namespace && { namespace }) };
  return { ...question, verb: "apply", typed: "apply", args };
}

function isAtLeastAsHard(decision: Decision, older: Decision): boolean {
  if (decision.kind === "deny" || older.kind === "allow") return true;
  if (older.kind === "deny" || decision.kind === "allow") return false;
  // An agent's built-in approval only asks that somebody has approved.
  return older.rules[0] === "built-in:agents" || requirementCovers(decision.requirement, older.requirement);
}

test("six verbs are like apply, and two of them restart their target", () => {
  const names = editing.map(({ name }) => name).toSorted();
  assert.deepEqual(names, ["autoscale", "expand", "patch", "set config", "set env", "set resources"]);
  assert.deepEqual(
    names.filter((name) => verbTraits[name]?.restartsPods),
    ["set env", "set resources"],
  );
});

test("Guarantee (policy): Unless a rule spells it out, a command such as “set env” is never easier than the same “apply”", async () => {
  const seen = new Set<string>();
  const property = fc.property(policy, situation, fc.constantFrom(...editing), (one, given, action) => {
    const [question, apply] = [asVerb(action, given), asApply(given)];
    const decision = decidePolicy(one, question);
    seen.add(decision.kind);
    assert.ok(isAtLeastAsHard(decision, decidePolicy(one, apply)));
    if (decision.kind !== "deny" && ruleDemandingUndo(one, apply) !== null)
      assert.notEqual(ruleDemandingUndo(one, question), null);
  });
  await fc.assert(property, { numRuns: runs(4_000) });
  assert.equal(seen.size, 3);
});

test("Guarantee (policy): What restricts a restart or the replicas also restricts a new variable, limit, setting or bound", async () => {
  const reaching = editing.filter(({ name }) => name !== "expand" && name !== "patch");
  const property = fc.property(policy, situation, fc.constantFrom(...reaching), (one, given, action) => {
    const args = { ...given.args, target: targetOf(given) };
    const places = given.places.map((place) => ({ ...place, replicas: { before: 3, after: 20 } }));
    const scale = { verb: "scale", typed: "scale", args: { ...args, replicas: "20" }, places };
    const basic = action.name === "autoscale" ? scale : { verb: "restart", typed: "restart", args };
    const older = decidePolicy(one, { ...given, ...basic });
    // A missing rule is no restriction, but `set config` is decided as its restarts.
    if (older.kind === "deny" && older.code === "no-rule" && action.name !== "set config") return;
    assert.ok(isAtLeastAsHard(decidePolicy(one, asVerb(action, given)), older));
  });
  await fc.assert(property, { numRuns: runs(3_000) });
});

test("Guarantee (policy): What restricts apply, or a verb whose effect a patch has, restricts the patch, by the labels before and after", async () => {
  for (const { patch, older } of await plannedPairs()) {
    const [key = "none"] = (older.sets ?? []).map((assignment) => assignment.key);
    const aim = fc.constantFrom<Partial<Match>>(
      {},
      ...older.places.flatMap(({ name, labels }) => [{ names: [name] }, { labels }]),
      ...older.risks.map((risk) => ({ risks: [risk] })),
      ...(older.sets ? [{ sets: { [key]: ["*"] } }] : []),
    );
    const property = fc.property(policy, aim, rule, (drawn, when, { effect }) => {
      const one = { ...drawn, rules: [...drawn.rules, makeRule("aimed", { ...when, verbs: [older.verb] }, effect)] };
      const decision = decidePolicy(one, older);
      if (decision.kind === "deny" && decision.code === "no-rule" && older.verb !== "apply") return;
      assert.ok(isAtLeastAsHard(decidePolicy(one, patch), decision), `${older.verb}: ${JSON.stringify(patch.args)}`);
    });
    await fc.assert(property, { numRuns: runs(150) });
  }
});

test("break-glass that does not spell out the verb covers it only where it covers the same apply", async () => {
  const property = fc.property(match, situation, fc.constantFrom(...editing), (when, given, action) => {
    const section = { match: makeMatch(when), exceptRisks: [] } as unknown as BreakGlass;
    if (checkBreakGlassScope(section, asVerb(action, given), "") === null)
      assert.equal(checkBreakGlassScope(section, asApply(given), ""), null);
  });
  await fc.assert(property, { numRuns: runs(1_500) });
});

test("under each release's example policy, no such verb is easier than the same apply", () => {
  const applies = questions().filter(({ verb }) => verb === "apply");
  assert.ok(applies.length > 50);
  for (const { name, directory } of releases) {
    const { policy: released } = readConfig(join(directory, "countersign.example.yaml"));
    for (const [index, given] of applies.entries()) {
      const action = editing[index % editing.length] ?? assert.fail();
      const [decision, older] = [asVerb(action, given), asApply(given)].map((one) => decidePolicy(released, one));
      assert.ok(decision && older && isAtLeastAsHard(decision, older), `${name}: ${JSON.stringify(given)}`);
    }
  }
});
