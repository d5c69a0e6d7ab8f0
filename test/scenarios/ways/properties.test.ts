// Decides the bot's own plans under generated policies, to see that no way is easier than the direct command.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { checkBreakGlass } from "../../../src/approvals/policy/break-glass.ts";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { solveNeed } from "../../../src/approvals/quorum/quorum.ts";
import type { Decision, Policy, Question, Rule, StepQuestion } from "../../../src/core/policy/policy.ts";
import type { IncidentFacts } from "../../../src/core/records/incident-powers.ts";
import { makePerson, makeRequirement, makeRule, votes } from "../../approvals/make.ts";
import "../../support/property-seed.ts";
import { fewRuns, runs } from "../../support/property-runs.ts";
import { planWays } from "./plans.ts";
import { policies } from "./policies.ts";
import { type Planned, person, type Way } from "./questions.ts";

const ways = await planWays({ after });

const scope = { cluster: "production", namespace: null };
const incident = { id: "inc-1", severity: "sev1", scope, isPrivate: false } as const;
const setBy = { kind: "alert", name: "Down", isTrusted: true } as const;
const inIncident = (verb: string) =>
  ({ open: [incident], here: { ...incident, state: "open", isDrill: false, setBy, verb } }) as IncidentFacts;

/** A schedule's steps meet the freezes when they run, so they are decided as if that were now. */
const decide = (policy: Policy, question: Question, way: Way): Decision =>
  decidePolicy(policy, {
    ...question,
    steps: (question.steps ?? []).map(({ at: _, ...step }) => step),
    incidents: inIncident(way.question.verb),
  });

const approvers = [["platform"], ["platform"], ["security"], ["platform", "security"]].map((groups, index) =>
  makePerson(`approver-${index}`, groups),
);
const everyTurnout = Array.from({ length: 2 ** approvers.length }, (_, bits) =>
  approvers.filter((__, index) => (bits >> index) & 1),
);

const solved = new Map<string, readonly boolean[]>();

/** For each set of approvers, whether it lets the change run. */
function runsWith(decision: Decision): readonly boolean[] {
  if (decision.kind !== "approvals") return everyTurnout.map(() => decision.kind === "allow");
  const { need } = decision.requirement;
  const key = JSON.stringify(need);
  const met = solved.get(key) ?? everyTurnout.map((voters) => solveNeed(need, voters).met);
  solved.set(key, met);
  return met;
}

/** The exceptions of docs/policy/policy.md. They hold only for what was asked for. */
function withExceptions({ question: direct }: Planned, way: Way): Question {
  return { ...asPartOf(way, direct), steps: (direct.steps ?? []).map((step) => asPartOf(way, step)) };
}

function asPartOf<Q extends Question | StepQuestion>({ question: way, command }: Way, direct: Q) {
  const { newRisks: _, cataloguedRisks: __, ...rest } = direct;
  return {
    ...rest,
    // “`typed` is the verb that was typed”, whatever the plan is decided as. `--via helm` has no such exception.
    ...(!command.endsWith("--via helm") && { typed: way.typed ?? way.verb }),
    // “`risks` matches every risk of the plan”, also one of another object.
    risks: way.risks,
    ...(way.newRisks && { newRisks: way.newRisks }),
    ...(way.cataloguedRisks && { cataloguedRisks: way.cataloguedRisks }),
  };
}

test("Guarantee (policy): A commit, a Helm upgrade, an edit through Helm, a promotion, a runbook, a schedule or an undo is denied whenever the direct command is, and needs no fewer approvals", async () => {
  const seen = new Set<string>();
  const property = fc.property(policies, (policy) => {
    for (const way of ways) {
      const decision = decide(policy, way.question, way);
      seen.add(`${ways.indexOf(way)} ${decision.kind}`);
      if (decision.kind === "deny") continue;
      const starts = runsWith(decision);
      for (const direct of [...way.asked, ...way.besides]) {
        const question = way.asked.includes(direct) ? withExceptions(direct, way) : direct.question;
        const directly = decide(policy, question, way);
        const isEasier = directly.kind === "deny" || runsWith(directly).some((met, index) => !met && starts[index]);
        assert.ok(!isEasier, `“${way.command}” is easier than “${direct.command}”`);
      }
    }
  });
  await fc.assert(property, { numRuns: fewRuns(750) });
  assert.equal(
    seen.size,
    ways.length * 3 - 1,
    "each way got each kind of decision, but a schedule always needs approval",
  );
});

test("Guarantee (policy): Break-glass starts no plan that also does what it could not start as a command of its own", async () => {
  const allows = ({ breakGlass }: Policy, { request, question }: Planned): boolean =>
    checkBreakGlass(breakGlass, { request, by: person, question }) === null;
  let started = 0;
  const property = fc.property(policies, (policy) => {
    for (const way of ways.filter((one) => allows(policy, one)))
      for (const direct of way.besides) {
        started += 1;
        assert.ok(allows(policy, direct), `“${way.command}” gets “${direct.command}” through`);
      }
  });
  await fc.assert(property, { numRuns: runs(3_000) });
  assert.ok(started > 0);
});

test("Guarantee (policy): Break-glass starts an edit through Helm only if it reaches both the typed verb and helm upgrade", async () => {
  const edits = ways.filter(({ command }) => command.endsWith("--via helm"));
  let started = 0;
  const property = fc.property(policies, ({ breakGlass }) => {
    const allows = ({ request }: Planned, question: Question): boolean =>
      checkBreakGlass(breakGlass, { request, by: person, question }) === null;
    for (const way of edits.filter((one) => allows(one, one.question)))
      for (const direct of way.asked) {
        started += 1;
        assert.ok(allows(direct, withExceptions(direct, way)), `“${way.command}” gets “${direct.command}” through`);
      }
  });
  await fc.assert(property, { numRuns: runs(1_000) });
  assert.ok(started > 0);
});

test("Guarantee (policy): No rule for other verbs lets a promotion past what restricts the word promote", async () => {
  const when = { verbs: ["promote"] };
  const restrictions = fc.constantFrom<Rule["effect"]>(
    { kind: "deny", reason: "No." },
    { kind: "approvals", requirement: makeRequirement(votes(1, "auditors")) },
  );
  const promotions = ways.filter(({ command }) => command.startsWith("promote"));
  const property = fc.property(policies, restrictions, (policy, effect) => {
    const restricted = { ...policy, rules: [...policy.rules, makeRule("word", when, effect)] };
    for (const way of promotions)
      assert.ok(!runsWith(decide(restricted, way.question, way)).includes(true), way.command);
  });
  await fc.assert(property, { numRuns: runs(250) });
});

test("a rule for a verb and a risk of the upgrade also holds when only the release changes", async () => {
  const [generated = assert.fail()] = await fc.sample(policies, { numRuns: 1 });
  const rules = [
    makeRule("all", {}, { kind: "allow" }),
    makeRule(
      "no-hooks",
      { verbs: ["scale"], names: ["front"], risks: ["runs-code"], args: { target: ["*/front"] } },
      { kind: "deny", reason: "No." },
    ),
  ];
  for (const typed of ["scale web/front 0 --via helm", "run runbook stop"]) {
    const hotFix = ways.findLast(({ command }) => command === typed) ?? assert.fail();
    const decision = decide({ ...generated, rules, freezes: [] }, hotFix.question, hotFix);
    assert.equal(decision.kind === "deny" && decision.rule, "no-hooks", typed);
  }
});

test("a rule for restarts holds for a new image through Helm as for its upgrade, and not for a patch or a promotion", async () => {
  const [generated = assert.fail()] = await fc.sample(policies, { numRuns: 1 });
  const rules = [
    makeRule("all", {}, { kind: "allow" }),
    makeRule("no-restarts", { verbs: ["restart"], names: ["front"] }, { kind: "deny", reason: "No." }),
  ];
  const kindOf = ({ question }: Planned) => decidePolicy({ ...generated, rules, freezes: [] }, question).kind;

  const way = ways.find(({ command }) => /^set image front .* --via helm$/.test(command)) ?? assert.fail();
  const [patch, upgrade] = way.asked;
  assert.deepEqual([patch, upgrade, way].map(kindOf), ["allow", "deny", "deny"]);

  const promotions = ways.filter(({ command }) => command.startsWith("promote"));
  assert.deepEqual(new Set(promotions.map(kindOf)), new Set(["allow"]));
});

test("each way has the risks of its direct commands, apart from those of their owner", () => {
  for (const way of ways)
    for (const { command, question } of [...way.asked, ...way.besides]) {
      const known = [way.question, ...(way.question.steps ?? [])].flatMap(({ risks }) => risks);
      const lost = question.risks.filter((risk) => !known.includes(risk) && !risk.endsWith("-owns"));
      assert.deepEqual(lost, [], `${way.command}: ${command}`);
    }
});
