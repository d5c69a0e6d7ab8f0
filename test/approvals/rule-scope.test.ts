// Tests how far a rule or an exception reaches into edits, typed words, commands in pods, databases and stored output.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { findTextBar, withAnyName } from "../../src/approvals/policy/runs-text.ts";
import { execQuestion } from "./exec-policy.ts";
import { makeMatch, makePlace, makePolicy, makeQuestion, makeRequirement, makeRule, votes } from "./make.ts";
import { outcome } from "./yaml-policy.ts";

const allow = (name, match, replaces = null) => makeRule(name, match, { kind: "allow" }, replaces);
const deny = (match) => makeRule("denial", match, { kind: "deny", reason: "Not here." });
const changes = allow("changes", { verbKinds: ["change"] });
const oneLead = makeRequirement(votes(1, "leads"));

const policyOf = (...rules) => ({
  ...makePolicy(rules),
  podCommands: { production: { free: true, images: [] } },
  agents: { atLeast: oneLead },
});
const decide = (question, ...rules) => outcome(decidePolicy(policyOf(...rules), question));

test("rules that replace each other allow nothing", () => {
  assert.equal(decide(makeQuestion(), allow("one", {}, "other"), allow("other", {}, "one")), "no-rule");
});

test("an expression restricts the typed word only if it names that word", () => {
  const implied = [{ verb: "promote", args: {}, places: [makePlace()], isTypedWord: true }];
  const decideIf = (expression) =>
    decide(makeQuestion({ verb: "set image", implied }), changes, deny({ if: { expression, zone: "UTC" } }));
  assert.equal(decideIf('typed == "promote"'), "denial");
  assert.equal(decideIf('verb != "set image"'), "allowed");
});

describe("an edit", () => {
  const setEnv = (place = {}) => makeQuestion({ verb: "set env", places: [makePlace(place)] });

  test("it gets the exceptions that the same apply gets", () => {
    const rules = [
      changes,
      deny({ verbs: ["apply"] }),
      allow("shop", { verbs: ["apply"], namespaces: ["shop"] }, "denial"),
    ];
    assert.equal(decide(setEnv(), ...rules), "allowed");
    assert.equal(decide(setEnv({ namespace: "blog" }), ...rules), "denial");
  });

  test("a replaced denial that spells it out does not stand in for a rule that allows apply", () => {
    const rules = [deny({ verbs: ["set env"] }), allow("edits", { verbs: ["set *"] }, "denial")];
    assert.equal(decide(setEnv(), ...rules), "no-rule");
    assert.equal(decide(setEnv(), ...rules, allow("manifests", { verbs: ["apply"] })), "allowed");
  });

  for (const [what, place] of [
    ["a Rollout", { kind: "rollout.argoproj.io" }],
    ["a namespace, which may hold a workload,", { kind: "", name: "" }],
  ])
    test(`on ${what} it counts as a restart`, () => {
      assert.equal(decide(setEnv(place), changes), "allowed");
      assert.equal(decide(setEnv(place), changes, deny({ verbs: ["restart"] })), "denial");
    });
});

describe("a command in a pod", () => {
  const freeCommands = { verbs: ["exec"], risks: ["free-command"] };
  const noLogs = deny({ verbs: ["logs"] });

  test("an exception to a denial of logs no longer lets a free one run once it is replaced itself", () => {
    const exception = allow("exception", freeCommands, "denial");
    assert.equal(decide(execQuestion({}), noLogs, exception), "allowed");
    assert.equal(decide(execQuestion({}), noLogs, exception, allow("later", freeCommands, "exception")), "denial");
  });

  test("a rule that only adds approvals to a free one does not lift a denial of logs", () => {
    const general = makeRule("general", changes.match, { kind: "approvals", requirement: oneLead }, "denial");
    assert.equal(decide(execQuestion({}), noLogs, general, allow("free", freeCommands)), "denial");
  });

  test("in a pod without a workload, it needs a rule that matches the pod", () => {
    const places = [makePlace({ cluster: "production", kind: "pod", name: "debug" })];
    const decideWithRuleFor = (namespace) =>
      decide(execQuestion({ name: "flush" }, { places }), allow("named", { verbs: ["exec"], namespaces: [namespace] }));
    assert.deepEqual(["shop", "blog"].map(decideWithRuleFor), ["allowed", "no-rule"]);
  });

  test("a question about all clusters is barred only if none is open", () => {
    const anywhere = execQuestion({ name: "flush" }, { places: [makePlace({ cluster: "", kind: "", name: "" })] });
    assert.equal(findTextBar(policyOf(), anywhere), null);
    assert.match(findTextBar(makePolicy([]), anywhere), /^Commands in pods are off on every cluster\./);
  });
});

describe("a database", () => {
  const orders = makePlace({ system: "postgres", kind: "database", name: "orders" });
  const freeRead = makeQuestion({ verb: "sql", risks: ["free-sql"], places: [{ ...orders, sql: { kind: "read" } }] });

  test("only a rule that was written for databases lets somebody end a session", () => {
    const kill = makeQuestion({ verb: "db kill", places: [orders] });
    assert.equal(decide(kill, changes), "no-rule");
    assert.equal(decide(kill, allow("sessions", { verbs: ["db kill"] })), "allowed");
    assert.equal(decide(kill, allow("orders", { databases: ["orders"] })), "allowed");
  });

  test("free SQL can't print a pod's logs, so a denial of logs does not stop it", () => {
    const readers = allow("readers", { verbs: ["sql"], sql: ["read"] });
    assert.equal(decide(freeRead, readers, deny({ verbs: ["logs"] })), "allowed");
  });

  test("a denial of one name covers free text only if it is about that verb, or for SQL about databases", () => {
    for (const [question, param, when, covers] of [
      [freeRead, "query", { verbs: ["sql"] }, true],
      [freeRead, "query", { databases: ["orders"] }, true],
      [freeRead, "query", {}, false],
      [execQuestion({}), "name", { verbs: ["exec"] }, true],
      [execQuestion({}), "name", { databases: ["orders"] }, false],
      [execQuestion({}), "name", {}, false],
    ]) {
      const match = makeMatch({ ...when, args: { [param]: ["wipe"] } });
      const { args } = withAnyName(policyOf(), match, question);
      assert.deepEqual(args, covers ? {} : match.args, `${question.verb} ${JSON.stringify(when)}`);
    }
  });
});

describe("stored output", () => {
  const ofPerson = makeQuestion({ verb: "output", verbKind: "read" });
  const ofAgent = { ...ofPerson, who: { ...ofPerson.who, agent: "editor" } };
  const named = allow("output", { verbs: ["output"] });

  test("a person needs no rule to read it, and an agent needs one that names the verb", () => {
    assert.equal(decide(ofPerson), "allowed");
    assert.equal(decide(ofAgent, allow("reads", { verbKinds: ["read"] }), allow("all", { verbs: ["*"] })), "no-rule");
    assert.equal(decide(ofAgent, named), "allowed");
  });

  test("a denial keeps it from an agent without naming the verb", () => {
    assert.equal(decide(ofAgent, named, deny({ namespaces: ["shop"] })), "denial");
  });
});
