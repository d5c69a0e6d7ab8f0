// Property tests of policy decisions for agents, on policies that try to favour them.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { findBlockingFreeze } from "../../src/approvals/freezes/manual-freezes.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Decision, Freeze, Policy, Question, Rule } from "../../src/core/policy/policy.ts";
import { agentsRule } from "../../src/core/records/agent-names.ts";
import type { IncidentFacts } from "../../src/core/records/incident-powers.ts";
import { runs } from "../support/property-runs.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, minute, votes } from "./make.ts";
import { answers, isMet, requirement, world } from "./requirements.ts";

/** Each with what it means for a person. */
const expressions: Readonly<Record<string, boolean>> = {
  "who.agent": false,
  "!who.agent": true,
  "who.client == 'claude'": false,
  "who.client != 'claude'": true,
};
const rarely = <T>(value: fc.Arbitrary<T>) =>
  fc.option(value, { nil: undefined, freq: 2 }).chain((one) => fc.constantFrom(one, undefined));
const match: fc.Arbitrary<Partial<Match>> = fc
  .record({
    agent: fc.constantFrom<Match["agent"]>(undefined, undefined, true, false, ["claude"], ["cur*"]),
    if: rarely(fc.constantFrom(...Object.keys(expressions)).map((expression) => ({ expression, zone: "UTC" }))),
    verbs: rarely(fc.constant(["scale"])),
    namespaces: rarely(fc.constant(["shop"])),
    incident: rarely(fc.constant(["P0"])),
  })
  .map((drawn) => Object.fromEntries(Object.entries(drawn).filter(([, value]) => value !== undefined)));

const timed = fc
  .tuple(requirement, fc.constantFrom(30, 120, 600), fc.boolean())
  .map(([one, minutes, isSaid]): Rule["effect"] => {
    const times = { expiresInMs: minutes * minute, startWithinMs: minutes * minute };
    return { kind: "approvals", requirement: isSaid ? { ...one, ...times } : { ...one, denyThreshold: 1, said: [] } };
  });
const effect = fc.oneof(
  { weight: 3, arbitrary: fc.constant<Rule["effect"]>({ kind: "allow" }) },
  { weight: 4, arbitrary: timed },
  { weight: 1, arbitrary: fc.constant<Rule["effect"]>({ kind: "deny", reason: "no" }) },
);
const atLeast = makeRequirement(votes(1, "approvers"));
const window = { kind: "between", from: 0, until: Number.MAX_SAFE_INTEGER } as const;

const policy: fc.Arbitrary<Policy> = fc
  .record({
    first: effect,
    more: fc.array(fc.record({ match, effect, replaces: fc.option(fc.nat({ max: 1 }), { freq: 2 }) }), {
      maxLength: 4,
    }),
    frozen: rarely(match),
  })
  .map(({ first, more, frozen }) => {
    const rules = more.map(({ replaces, ...one }, at) =>
      makeRule(`r${at + 1}`, one.match, one.effect, replaces !== null && replaces <= at ? `r${replaces}` : null),
    );
    const freezes: Freeze[] = frozen === undefined ? [] : [{ name: "f", match: makeMatch(frozen), window, reason: "" }];
    return { ...makePolicy([makeRule("r0", {}, first), ...rules], freezes), agents: { atLeast } };
  });

const part = fc
  .record({
    verb: fc.constantFrom("scale", "apply", "logs"),
    namespaces: fc.subarray(["shop", "payments"], { minLength: 1 }),
  })
  .map(({ verb, namespaces }) => ({
    ...({ verb, verbKind: verb === "logs" ? "read" : "change", args: {}, risks: [] } as const),
    places: namespaces.map((namespace) => makePlace({ namespace })),
  }));
const p0 = { id: "INC-1", severity: "P0", isPrivate: false, scope: { cluster: "prod", namespace: null } } as const;
const commander = { userId: "U2", groups: ["a", "b"].map(asGroupName), assurance: "linked-step-up" } as const;
const inItsChannel: IncidentFacts = {
  open: [p0],
  here: { ...p0, state: "open", isDrill: false, verb: "scale", setBy: { kind: "person", name: "ben", who: commander } },
};
const question: fc.Arbitrary<Question> = fc
  .record({ part, steps: rarely(fc.array(part, { minLength: 1, maxLength: 2 })), open: fc.subarray([p0]) })
  .map(({ part: whole, steps, open }) =>
    makeQuestion({
      ...whole,
      incidents: { open },
      ...(steps && {
        verb: "run runbook",
        verbKind: "change",
        steps: steps.map((one) => ({ ...one, step: one.verb })),
      }),
    }),
  );
const client = fc.constantFrom("claude", "cursor");
const by = (agent: string, asked: Question): Question => ({ ...asked, who: { ...asked.who, agent } });
const often = { numRuns: runs(2_000) };

test("Guarantee (agents): An agent never has more permissions than its user, and never needs fewer or weaker approvals", async () => {
  const rank = { allow: 0, approvals: 1, deny: 2 };
  const law = fc.property(
    policy,
    question,
    client,
    fc.array(world, { minLength: 3, maxLength: 3 }),
    (rules, asked, agent, worlds) => {
      const [person, its] = [decidePolicy(rules, asked), decidePolicy(rules, by(agent, asked))];
      assert.ok(rank[its.kind] >= rank[person.kind], `${person.kind} became ${its.kind}`);
      if (findBlockingFreeze(rules, asked) !== null) assert.notEqual(findBlockingFreeze(rules, by(agent, asked)), null);
      if (person.kind !== "approvals" || its.kind !== "approvals") return;
      assert.ok(its.requirement.expiresInMs <= person.requirement.expiresInMs);
      assert.ok(its.requirement.startWithinMs <= person.requirement.startWithinMs);
      for (const one of worlds) {
        const met = answers(person.requirement, one);
        for (const [index, isOk] of answers(its.requirement, one).entries())
          assert.ok(!isOk || met[index], `part ${index}`);
      }
    },
  );
  await fc.assert(law, often);
});

test("Guarantee (agents): An agent's change always needs an approval, and is denied if agents are not configured", async () => {
  const law = fc.property(policy, question, client, (rules, asked, agent) => {
    const its = decidePolicy(rules, by(agent, asked));
    if (asked.verbKind === "change") assert.notEqual(its.kind, "allow");
    if (its.kind === "approvals") assert.equal(isMet(its.requirement, []), false);
    if (its.kind === "approvals" && its.rules.join() === agentsRule)
      assert.deepEqual(its.requirement.need, atLeast.need);
    const { agents: _, ...without } = rules;
    assert.equal(decidePolicy(without, by(agent, asked)).kind, "deny");
  });
  await fc.assert(law, { numRuns: runs(1_000) });
});

test("Guarantee (agents): An incident never reduces the approvals that an agent's request needs", async () => {
  const relaxing = makeRule(
    "p0",
    { incident: ["P0"] },
    { kind: "approvals", requirement: makeRequirement(votes(1, "a")) },
    "r0",
  );
  let relaxed = 0;
  const law = fc.property(policy, question, client, (drawn, asked, agent) => {
    const rules = { ...drawn, rules: [...drawn.rules, relaxing] };
    const [inside, outside] = [
      { ...asked, incidents: inItsChannel },
      { ...asked, incidents: { open: [p0] } },
    ];
    const person = decidePolicy(rules, inside);
    if (person.kind === "approvals" && person.powers?.isUsed === true) relaxed += 1;
    assert.deepEqual(decidePolicy(rules, by(agent, inside)), decidePolicy(rules, by(agent, outside)));
  });
  await fc.assert(law, { numRuns: runs(500) });
  assert.ok(relaxed > 0, "people's requests are relaxed");
});

/** The same match for people, in the words of before there were agents. */
function forPeople({ agent = false, if: condition, ...rest }: Match): Match {
  const holds = agent === false && (condition === undefined || expressions[condition.expression] === true);
  return holds ? rest : { ...rest, verbs: ["none"] };
}

test("Guarantee (agents): Policy settings for agents change no decision about a person's own request", async () => {
  const outcome = ({ because: _, ...decision }: Decision) => decision;
  const law = fc.property(policy, question, ({ agents, ...rules }, asked) => {
    const before = {
      ...rules,
      rules: rules.rules.map((rule) => ({ ...rule, match: forPeople(rule.match) })),
      freezes: rules.freezes.map((freeze) => ({ ...freeze, match: forPeople(freeze.match) })),
    };
    const now = decidePolicy({ ...rules, ...(agents && { agents }) }, asked);
    assert.deepEqual(outcome(now), outcome(decidePolicy(before, asked)));
  });
  await fc.assert(law, { numRuns: runs(1_000) });
});
