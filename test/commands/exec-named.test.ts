// Tests which targets a named command is for, and which values may be filled into its words.
import assert from "node:assert/strict";
import { test } from "node:test";
import { chooseEntry, fillEntry } from "../../src/commands/exec/named.ts";
import { maxCommandLength } from "../../src/core/verbs/command-checks.ts";
import { kind } from "../dispatch/clusters.ts";
import { refTo, refusedAs } from "./make.ts";

const entry = {
  name: "flush",
  description: "Flushes a key.",
  workloads: [{ cluster: "*", namespace: "shop", kind: null, name: "*" }],
  job: false,
  command: ["cache", "flush", "{key}"],
  parameters: [{ name: "key", type: "string" }],
};
const target = refTo("Deployment");
const ofKind = (group, name) => ({ ...target, kind: kind(`${name.toLowerCase()}s`, group, { kind: name }) });
const choose = (ref, chosen = entry) => chooseEntry([chosen], { target: ref, name: "flush" });
const fill = (schema, value) =>
  fillEntry(
    { ...entry, parameters: [{ ...entry.parameters[0], ...schema }] },
    { target, values: [{ key: "key", value }] },
  );

test("KEY=VALUE can't go with a free command", () => {
  assert.equal(chooseEntry([entry], { target, command: ["ls"] }), null);
  const chosen = chooseEntry([entry], { target, command: ["ls"], values: [{ key: "key", value: "a" }] });
  assert.match(refusedAs(chosen), /^bad-argument: A name or KEY=VALUE can't go with a command/);
});

test("a named command is only for pods, and for the workloads that its entry names", () => {
  for (const ref of [target, ofKind("", "Pod")]) assert.equal(choose(ref), entry);
  const others = [
    { ...target, namespace: "bank" },
    ofKind("apps.kruise.io", "StatefulSet"),
    ofKind("example.com", "Pod"),
    ofKind("", "Service"),
  ];
  for (const ref of others) assert.match(refusedAs(choose(ref)), /^bad-argument: flush is not for/);
});

test("only a named command that runs in a Job is for a CronJob", () => {
  const [cronJob, inJob] = [ofKind("batch", "CronJob"), { ...entry, job: true }];
  assert.equal(choose(cronJob, inJob), inJob);
  assert.match(refusedAs(choose(cronJob)), /^bad-argument: flush is not for/);
});

test("a value that matches its pattern must still be short enough and visible", () => {
  const schema = { pattern: ".+", maxLength: 3 };
  assert.deepEqual(fill(schema, "a b").command, ["cache", "flush", "a b"]);
  assert.match(refusedAs(fill(schema, "abcd")), /^bad-argument: .* must have at most 3 characters/);
  assert.match(refusedAs(fill(schema, "a\u00a0b")), /^bad-value: The value of key has a no-break space/);
});

test("valid values are refused if they make the command too long for a card", () => {
  assert.match(refusedAs(fill({ maxLength: maxCommandLength }, "a".repeat(maxCommandLength))), /^too-long/);
});

test("only a number with a negative minimum may start a word with a dash", () => {
  assert.deepEqual(fill({ type: "integer", minimum: -9 }, "-1").command, ["cache", "flush", "-1"]);
  assert.match(refusedAs(fill({ pattern: ".+", minimum: -9 }, "-1")), /^bad-argument: .* can't start with - or \+/);
});
