// Tests the plan of an edit that has `for`, or that touches a field with a temporary value.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Edit } from "../../../src/core/records/edit.ts";
import type { Plan } from "../../../src/core/records/plan.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse, withDetail } from "../../../src/core/refusal.ts";
import { planWithTime } from "../../../src/features/timed-edits/plan/change.ts";
import { findTakeOver } from "../../../src/features/timed-edits/plan/take-over.ts";
import { codeOf, makePlan, minute, requestId } from "../../approvals/make.ts";
import { commandContext } from "../../commands/make.ts";
import { unreachable } from "../../dispatch/execute/samples.ts";
import { type Read, scriptedObject } from "../../dispatch/scripted-object.ts";
import { checkout, commit, envPath, level, mode, setting, timedEdit, workload } from "./make.ts";

interface Case {
  /** Without it, the command sets LEVEL from "debug" to "trace". */
  readonly fields?: readonly Edit[];
  /** The command has no `for`. */
  readonly isLasting?: true;
  readonly args?: object;
  readonly typed?: Readonly<Record<string, string>>;
  readonly intent?: string;
  readonly context?: object;
  /** Replaces parts of the planner's input. */
  readonly input?: object;
  /** Replaces parts of the verb's plan. */
  readonly plan?: object;
  readonly refusal?: Refusal;
  readonly risksOfReturn?: readonly object[];
  readonly others?: readonly TimedEdit[];
  readonly temporaryChanges?: readonly object[];
  readonly live?: Read;
}

const trace = setting("LEVEL", "debug", "trace");
const own = makePlan("Set LEVEL");

function planned(given: Case): Promise<Plan | Refusal> {
  const { fields = [trace], isLasting, others = [], live = workload(), risksOfReturn = [] } = given;
  const { clusters } = scriptedObject({ reads: [live], more: { hide: (shown) => shown } });
  const store = {
    incidents: { privateIncidentsFor: async () => new Map() },
    temporaryChanges: { all: async () => given.temporaryChanges ?? [] },
    requests: { get: async () => ({ plan: own }) },
  };
  const input = {
    action: { name: "set-env", kind: "change", params: {}, intent: given.intent },
    args: { ...(!isLasting && { for: 60 * minute }), ...given.args },
    invocation: { verb: "set-env", args: { ...(!isLasting && { for: "1h" }), ...given.typed } },
    commandContext: { ...commandContext, ...given.context },
    ...given.input,
  };
  const build = async () => ({ ...makePlan("Planned ahead"), risks: risksOfReturn });
  const planning = { deps: { store, clusters, verbs: new Map() }, ports: { clusters }, input, build };
  const edits = { object: checkout, fields };
  const answer = given.refusal ? withDetail({ kind: "edits", edits }, given.refusal) : { ...own, ...given.plan, edits };
  return planWithTime(planning as never, answer as never, others);
}

async function accepted(given: Case): Promise<Plan> {
  const plan = await planned(given);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}

const held = { others: [timedEdit()] };
const heldInGit = { others: [timedEdit({ owner: "git" })] };
const alreadySo = refuse("already-so", "It has this value already.", "See what runs: `/ops status`");
const [update] = own.changes;
const creating = (kind: string) => {
  const object = { ...checkout, kind: { ...checkout.kind, kind } };
  return { plan: { changes: [update, { ...update, object, operation: "create" }] } };
};
const twice = [1, 2].map((value) => ({ name: "LEVEL", value: String(value) }));
const usingHost = workload({ HOST: "db", URL: "https://$(HOST)/" });
const host = { path: [...envPath, { name: "HOST" }], before: { name: "HOST", value: "db" } };
const drill = { id: "r-0000009", object: checkout, outcome: null, title: "Scale checkout to 0" };

const refused: readonly (readonly [string, Case, RegExp])[] = [
  ["is a step of a runbook", { context: { isStep: true } }, /^no-exact-undo: .*Only its run undoes a step/],
  ["is planned ahead for a runbook", { context: { isAhead: true } }, /^no-exact-undo: .*Only its run undoes a step/],
  ["removes a whole list", { fields: [{ path: envPath, before: twice, after: undefined }] }, /^no-exact-undo: .*twice/],
  ["adds a whole list", { fields: [{ path: envPath, before: undefined, after: twice }] }, /^no-exact-undo: .*twice/],
  [
    "sets a password",
    { fields: [setting("DB_PASSWORD", undefined, "correct-horse-7")] },
    /^no-exact-undo: .*DB_PASSWORD of app that looks like a secret/,
  ],
  [
    "removes a variable that another one uses",
    { fields: [{ ...host, after: undefined }], live: usingHost },
    /^no-exact-undo: .*HOST of app would come back at the end/,
  ],
  ["gives its object another name", creating("Deployment"), /^no-exact-undo: .*another name with each change/],
  ["meets a temporary change of its object", { temporaryChanges: [drill] }, /^already-so: r-0000009 is not over/],
  ["sets the original value", { ...held, fields: [setting("LEVEL", "debug", "info")] }, /^bad-argument: .*original/],
  ["goes to the cluster while Git has a temporary value", heldInGit, /^unsupported-strategy: .*for a time in Git/],
  [
    "restarts less than the edit that it takes over",
    { ...held, typed: { restart: "needed" } },
    /^unsupported-strategy: .*restarts more/,
  ],
];

async function refusalOf(given: Case): Promise<string> {
  const plan = await planned(given);
  return isRefusal(plan) ? `${plan.code}: ${plan.message}` : "not refused";
}

for (const [what, given, says] of refused)
  test(`a change for a time is refused if it ${what}`, async () => assert.match(await refusalOf(given), says));

const withReturn: Readonly<Record<string, Case>> = {
  "also creates an object of another kind": creating("ConfigMap"),
  "replaces a variable that another one uses": {
    fields: [{ ...host, after: { name: "HOST", value: "replica" } }],
    live: usingHost,
  },
  "removes a key of a map, whatever the other keys refer to": {
    fields: [{ path: ["data", "HOST"], before: "db", after: undefined }],
    live: { ...workload(), data: { HOST: "db", script: "echo $(HOST) $(undefined)" } },
  },
  "restarts the same pods as the edit that it takes over": {
    others: [timedEdit({ typedArgs: { restart: "needed" } })],
    typed: { restart: "needed" },
  },
};

for (const [what, given] of Object.entries(withReturn))
  test(`a change for a time gets its return if it ${what}`, async () => {
    assert.equal((await accepted(given)).timed?.wayBack?.fields.length, 1);
  });

const risk = (says: string, more = {}) => ({ kind: "scale-down", level: "high", object: "", says, ...more });

test("a return lists only the risks that are neither known nor the change's own", async () => {
  const risksOfReturn = [risk("new"), risk("shared"), risk("known", { isKnown: true })];
  const { timed } = await accepted({ plan: { risks: [risk("shared")] }, risksOfReturn });
  assert.deepEqual(timed?.wayBack?.risks, [risk("new")]);
});

test("only a high risk of the return changes the digest that people approve", async () => {
  const digestWith = async (...risksOfReturn: object[]) => (await accepted({ risksOfReturn })).digest;
  assert.equal(await digestWith(risk("some", { level: "medium" })), await digestWith());
  assert.notEqual(await digestWith(risk("some")), await digestWith());
});

test("a lasting change keeps its plan if it touches no temporary value, or has no typed command", async () => {
  const plain = { ...own, edits: { object: checkout, fields: [trace] } };
  assert.deepEqual(await planned({ isLasting: true, others: [timedEdit({ fields: [mode] })] }), plain);
  assert.deepEqual(await planned({ isLasting: true, ...held, input: { invocation: undefined } }), plain);
});

test("the verb's refusal stands unless the command repeats a temporary value", async () => {
  const repeating = (value: string) => ({
    ...held,
    refusal: alreadySo,
    fields: [setting("LEVEL", value, value)],
    live: workload({ LEVEL: value }),
  });
  assert.match((await accepted(repeating("debug"))).title, /^Keep: /);
  assert.equal(codeOf(await planned(repeating("warn"))), "already-so");
  assert.equal(codeOf(await planned({ ...held, refusal: alreadySo })), "already-so");
  assert.equal(codeOf(await planned({ refusal: alreadySo, live: unreachable })), "already-so");
});

test("keeping a temporary value asks the first request's questions again only if it went through an owner", async () => {
  const keeping = { isLasting: true, refusal: alreadySo, fields: [setting("LEVEL", "debug", "debug")] } as const;
  const asksAgain = async (owner: TimedEdit["owner"]) => {
    const { timed } = await accepted({ ...keeping, others: [timedEdit({ owner, typedArgs: { via: owner } })] });
    return timed?.questions.some(({ step }) => step === "as the first time");
  };
  assert.deepEqual([await asksAgain("git"), await asksAgain("cluster")], [true, false]);
});

test("a change of a temporary value gets no automatic undo", async () => {
  const says = await refusalOf({ ...held, isLasting: true, args: { undoIfWorse: true } });
  assert.match(says, /^no-exact-undo: .*would restore the temporary value for good/);
});

test("a change of a temporary value is also decided from the original value, unless it is a rollback", async () => {
  const { timed } = await accepted({ ...held, isLasting: true });
  assert.equal(timed?.questions[0]?.step, "from the original value");
  const rollback = await accepted({ ...held, isLasting: true, intent: "rollback" });
  assert.deepEqual([rollback.timed, rollback.takes?.paths], [undefined, [level.path]]);
});

test("the card names the temporary field that a change replaces, and says if it does not reach it", async () => {
  const lines = async (given: Case) => (await accepted({ ...given, isLasting: true })).highlights;
  const set = `${requestId} has set LEVEL of app for a time`;
  const ends = [`${set}. This change lasts, and ends that.`];
  assert.deepEqual(await lines({ others: [timedEdit({ fields: [level, mode] })] }), ends);
  assert.deepEqual(await lines({ ...heldInGit, plan: { changes: [commit] } }), ends);
  assert.deepEqual(await lines(heldInGit), [`${set} in Git, which this change does not reach.`]);
});

test("a change takes over only from the edits whose field it sets", () => {
  const [ofLevel, ofMode] = [timedEdit(), timedEdit({ fields: [mode] })];
  const { holders, fields } = findTakeOver(workload(), [trace], [ofLevel, ofMode]);
  assert.deepEqual([holders, fields], [[ofLevel], [setting("LEVEL", "info", "trace")]]);
});

test("a value that somebody has set since is the original one for the next change", () => {
  const next = setting("LEVEL", "warn", "trace");
  const { holders, fields } = findTakeOver(workload({ LEVEL: "warn" }), [next], [timedEdit()]);
  assert.deepEqual([holders, fields], [[], [next]]);
});

test("Guarantee (approvals): What the forecast says of a return enters no digest, so a waiting edit keeps its votes", async () => {
  const digestWith = async (...risksOfReturn: readonly object[]) => (await accepted({ risksOfReturn })).digest;
  const outage = { kind: "outage", level: "high", says: "No pod is left.", object: "checkout" };

  assert.equal(await digestWith({ ...outage, isIndirect: true }), await digestWith());
  assert.notEqual(await digestWith(outage), await digestWith());
});
