// Tests which rules and freezes have a say on a question, and on the questions that it implies.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { getQuestions, impliedQuestions } from "../../src/approvals/policy/implied.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { asGroupName } from "../../src/core/ids.ts";
import type { Match } from "../../src/core/policy/match.ts";
import type { Decision, Freeze, Question, Rule } from "../../src/core/policy/policy.ts";
import { drillVerb } from "../../src/core/records/drill.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRule, minute, start } from "./make.ts";

const allow = { kind: "allow" } as const;
const deny = { kind: "deny", reason: "No." } as const;
const all = makeRule("all", {}, allow);
const outcomeOf = (decision: Decision): string =>
  decision.kind === "deny" ? `${decision.code} ${decision.rule}`.trim() : decision.kind;
const decide = (question: Partial<Question>, ...rules: readonly Rule[]): string =>
  outcomeOf(decidePolicy(makePolicy(rules), makeQuestion(question)));

const pod = makePlace({ kind: "pod", name: "postgres-0", namespace: "data", operation: "delete" });
const node = makePlace({ kind: "node", name: "node-2", namespace: null });
const drain = { verb: "drain", places: [node], implied: [{ verb: "delete", args: {}, places: [pod] }] };

for (const verb of [drillVerb, "watch"])
  describe(verb, () => {
    const named = makeRule("named", { verbs: [verb] }, allow);

    test("only a rule that names it allows it", () => {
      assert.equal(decide({ verb }, all, makeRule("star", { verbs: ["*"] }, allow)), "no-rule");
      assert.equal(decide({ verb }, named), "allow");
    });

    test("a rule denies it without naming it", () => {
      assert.equal(decide({ verb }, named, makeRule("shop", { namespaces: ["shop"] }, deny)), "denied-by-policy shop");
    });
  });

describe("an implied question", () => {
  test("under another verb, it is restricted by a rule about its arguments", () => {
    const apply = { verb: "apply", implied: [{ verb: "scale", args: { replicas: "0" }, places: [makePlace()] }] };
    assert.equal(decide(apply, all, makeRule("zero", { args: { replicas: ["0"] } }, deny)), "denied-by-policy zero");
  });

  test("under another verb, it is not restricted by an expression that reads neither verb nor arguments", () => {
    const onlyIf = (expression: string) => makeRule("data", { if: { expression, zone: "UTC" } }, deny);
    assert.equal(decide(drain, all, onlyIf('place.name == "postgres-0"')), "allow");
    assert.equal(decide(drain, all, onlyIf('place.name == "postgres-0" && verb != ""')), "denied-by-policy data");
  });

  test("under the same verb, it is restricted by a rule that names no verb", () => {
    const typed = { ...drain, implied: [{ verb: "drain", args: {}, places: [pod] }] };
    assert.equal(decide(typed, all, makeRule("data", { namespaces: ["data"] }, deny)), "denied-by-policy data");
  });

  test("it keeps the exceptions of its own verb, even those that do not apply to the typed verb", () => {
    const drill = { ...drain, verb: drillVerb };
    const rules = [makeRule("drills", { verbs: [drillVerb] }, allow), makeRule("never", { verbs: ["delete"] }, deny)];
    assert.equal(decide(drill, ...rules), "denied-by-policy never");
    assert.equal(decide(drill, ...rules, makeRule("pods", { kinds: ["pod"] }, allow, "never")), "allow");
  });

  test("under another verb, it is not restricted by a rule that names no verb, even one that replaces another", () => {
    const secrets = makeRule("secrets", { verbs: ["delete"], kinds: ["secret"] }, deny);
    assert.equal(decide(drain, all, secrets, makeRule("data", { namespaces: ["data"] }, deny, "secrets")), "allow");
  });

  test("a read of one object counts as `get` of its name and as `describe`", () => {
    assert.deepEqual(
      getQuestions(makePlace(), ["deployments.apps"]).map(({ verb, args }) => [verb, args]),
      [
        ["get", { cluster: "prod", namespace: "shop", kind: "deployments", name: "checkout" }],
        ["describe", { target: "prod:shop/deployments.apps/checkout" }],
      ],
    );
  });

  test("a read of an outside system alone counts as no read of a cluster", () => {
    const verbs = { search: { usableBy: [], stops: false, shows: ["logs"] } } as const;
    const shownAt = (...places: Question["places"]) =>
      impliedQuestions({ verbs }, makeQuestion({ verb: "search", verbKind: "read", places })).map(({ verb }) => verb);
    assert.deepEqual(shownAt(makePlace({ system: "loki" })), []);
    assert.deepEqual(shownAt(makePlace({ system: "loki" }), makePlace()), ["logs"]);
  });
});

test("the intent “other” is no verb that a wildcard could match", () => {
  const rules = [all, makeRule("operators", { verbs: ["o*"] }, deny)];
  const verbs = { rotate: { usableBy: [], stops: false, intent: "other" } } as const;
  assert.equal(outcomeOf(decidePolicy({ ...makePolicy(rules), verbs }, makeQuestion({ verb: "rotate" }))), "allow");
});

test("a risk from the catalogue does not bring in a rule that replaces a stricter one", () => {
  const risks = ["pod-privileged"] as const;
  const rules = [makeRule("never", {}, deny), makeRule("risky", { risks }, allow, "never")];
  assert.equal(decide({ risks }, ...rules), "allow");
  assert.equal(decide({ risks, cataloguedRisks: risks }, ...rules), "denied-by-policy never");
});

test("a rule's limits count only the places that it matches", () => {
  const one = { ...makeRule("one", { namespaces: ["shop"] }, allow), limits: { objects: 1 } };
  const withCartIn = (namespace: string) => ({
    places: [makePlace({ operation: "update" }), makePlace({ operation: "update", name: "cart", namespace })],
  });
  assert.equal(decide(withCartIn("shop"), all, one), "over-limit one");
  assert.equal(decide(withCartIn("data"), all, one), "allow");
});

describe("a denial that reaches a Rollout", () => {
  const places = [makePlace({ kind: "rollout.argoproj.io" })];
  const exceptFor = (name: string) => makeRule("except", { kinds: ["deployment.apps"], names: [name] }, allow, "never");

  test("as a Deployment, it is lifted only by an exception that would match that Deployment", () => {
    const never = makeRule("never", { kinds: ["deployment.apps"] }, deny);
    assert.equal(decide({ places }, all, never, exceptFor("checkout")), "allow");
    assert.equal(decide({ places }, all, never, exceptFor("cart")), "denied-by-policy never");
  });

  test("by its own kind, it is not lifted by an exception for Deployments", () => {
    const never = makeRule("never", { kinds: ["*"] }, deny);
    assert.equal(decide({ places }, all, never, exceptFor("checkout")), "denied-by-policy never");
  });
});

describe("a freeze", () => {
  const window = { kind: "between", from: start, until: start + minute } as const;
  const sale: Freeze = { name: "sale", match: makeMatch(), window, reason: "The sale is on." };

  function underFreeze(match: Partial<Match>, question: Partial<Question>): string {
    const freeze: Freeze = { ...sale, match: makeMatch(match) };
    const rules = [all, makeRule("secrets", { verbs: ["delete"], kinds: ["secret"] }, deny)];
    return outcomeOf(decidePolicy(makePolicy(rules, [freeze]), makeQuestion(question)));
  }

  test("it does not stop a change of the bot's own settings", () => {
    assert.equal(underFreeze({}, {}), "frozen sale");
    assert.equal(underFreeze({}, { verb: "unfreeze", places: [] }), "allow");
  });

  test("with an exception, it stops only the places that it matches outside that exception", () => {
    const except = { environments: [], clusters: [], namespaces: ["shop"] };
    const policy = makePolicy([all], [{ ...sale, match: makeMatch({ namespaces: ["shop", "data"] }), except }]);
    const outcomeIn = (namespace: string) =>
      outcomeOf(decidePolicy(policy, makeQuestion({ places: [makePlace({ namespace })] })));
    assert.deepEqual(["data", "shop", "search"].map(outcomeIn), ["frozen sale", "allow", "allow"]);
  });

  test("it is among the reasons of a decision only if it stops the change", () => {
    const elsewhere = { ...sale, name: "migration", match: makeMatch({ namespaces: ["data"] }) };
    const { because } = decidePolicy(makePolicy([all], [elsewhere, sale]), makeQuestion());
    assert.deepEqual(
      because.map(({ rule }) => rule),
      ["sale", "all"],
    );
  });

  test("it reaches a question implied under another verb only if it tells verbs apart", () => {
    assert.equal(underFreeze({ namespaces: ["data"], verbs: ["delete"] }, drain), "frozen sale");
    assert.equal(underFreeze({ namespaces: ["data"] }, drain), "allow");
  });
});

test("a denial waits for fresh groups only if they could allow the place that is denied", () => {
  const groups = [asGroupName("platform")];
  const who = { userId: "U1", groups: [], unknownGroups: groups, assurance: "linked", subject: "i#s" } as const;
  const waits = (namespace: string): boolean => {
    const policy = makePolicy([makeRule("platform", { groups, namespaces: [namespace] }, allow)]);
    const decision = decidePolicy(policy, makeQuestion({ who }));
    assert.ok(decision.kind === "deny");
    return decision.needsFreshGroups === true;
  };
  assert.deepEqual([waits("shop"), waits("payments")], [true, false]);
});
