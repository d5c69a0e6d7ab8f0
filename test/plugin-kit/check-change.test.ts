// Tests that the test kit passes a correct plugin, and fails those that get lost answers or repeats wrong.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createFake } from "../../examples/plugins/starter/fake.ts";
import { checkChange, runCommand } from "../../src/plugin-kit/index.ts";
import type { Fake } from "../../src/plugin-kit/types.ts";
import flags, { enable, type Flag } from "../plugin/fixtures/flags.ts";

type Functions = Partial<typeof enable>;

const command = "flags enable new-cart";
const withEnable = (functions: Functions) => ({ ...flags, verbs: { enable: { ...enable, ...functions } } });
const verify = () => ({ state: "done", message: "It is on." }) as const;
const apply = async (context: Parameters<typeof enable.apply>[0]) => enable.apply(context);

test("a correct change passes", () => checkChange(flags, command, { createFake }));

const sentKeys = new Set<string>();
let planCount = 0;

const mistakes: readonly (readonly [string, Functions, RegExp])[] = [
  ["retries", { apply: (context) => apply(context).catch(() => apply(context)) }, /403, it is sent again/],
  ["hides an error", { apply: (context) => apply(context).catch(() => {}), verify }, /403, it ends as done/],
  ["can't find its change", { check: () => "pending", verify }, /its answer is lost, it ends as unknown/],
  ["writes nothing", { apply: () => {}, verify }, /sent no write/],
  ["plans differently each time", { plan: () => ({ title: "Enable", target: `${planCount++}` }) }, /plan differs/],
  [
    "trusts its memory",
    {
      check: ({ idempotencyKey }) => (sentKeys.has(idempotencyKey) ? "done" : "pending"),
      apply: (context) => apply(context).finally(() => sentKeys.add(context.idempotencyKey)),
    },
    /lost before it arrives, it ends as done/,
  ],
  [
    "checks only the first of two writes",
    { apply: (context) => apply(context).then(() => apply({ ...context, target: "dark-mode" })) },
    /PUT \/flags\/dark-mode is lost before it arrives, it ends as done/,
  ],
];

for (const [mistake, functions, message] of mistakes)
  test(`a change that ${mistake} fails`, () =>
    assert.rejects(checkChange(withEnable(functions), command, { createFake }), message));

test("a change that leaves no trace must not claim to find one", async () => {
  await assert.rejects(checkChange(flags, command, { createFake, leavesNoTrace: true }), /must say "pending"/);
});

test("a mistake in the test is an error, and never a refusal", async () => {
  await assert.rejects(runCommand(flags, "flags list", { fake: () => assert.fail("broken fake") }), /broken fake/);
  await assert.rejects(runCommand(flags, "flags lost", { fake: createFake() }), /must begin with one of/);
  await assert.rejects(runCommand(flags, command, { fake: createFake(), settings: { colour: "red" } }), /colour/);
});

test("a POST that reads is no write, also on the path of one", async () => {
  const createServer = (): Fake => {
    let enabled = false;
    return ({ body }) => {
      enabled ||= body === "mutation";
      return { status: 200, body: { enabled } };
    };
  };
  const functions: Functions = {
    plan: () => ({ title: "Enable", target: "new-cart" }),
    check: async ({ http }) => ((await http.query<Flag>("/graphql", "query"))?.enabled ? "done" : "pending"),
    apply: async ({ http }) => void (await http.post("/graphql", "mutation")),
  };
  const plugin = { ...withEnable(functions), apiVersion: 2, readOnlyPosts: ["/graphql"] } as const;
  await checkChange(plugin, command, { createFake: createServer });
});
