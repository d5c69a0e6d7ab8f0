// Tests which new requests are refused, and which are answered with an open request for the same change.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import type { Tx } from "../../../src/core/ports/store.ts";
import { agentsOff } from "../../../src/core/records/agent.ts";
import type { OutboxMessage } from "../../../src/core/records/outbox.ts";
import type { Plan } from "../../../src/core/records/plan.ts";
import { refuse } from "../../../src/core/refusal.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { createRequest } from "../../../src/dispatch/request/create.ts";
import type { NewRequest } from "../../../src/dispatch/request/new-request.ts";
import { allow, asker, ben, both } from "../../approvals/fixtures.ts";
import {
  codeOf,
  makePlan,
  makePolicy,
  makeQuestion,
  makeRequirement,
  makeRule,
  minute,
  requestId,
  start,
  votes,
} from "../../approvals/make.ts";
import { sampleIncident } from "../../store/incident-samples.ts";
import { newChange } from "../execute/approved-request.ts";
import { depsOn, nextId, sharedStore } from "../on-store.ts";

const store = await sharedStore();
const deps = depsOn(store);
const step = { under: { request: requestId, met: null, step: "one", account: "ops" }, claim: async () => true };
const undoes = { request: requestId, met: null, left: {}, why: "It got worse.", until: start + minute };

const newPlan = () => ({ ...makePlan("Set the mode"), changes: [newChange()] }) as Plan;

function asking(plan: Plan, more: object = {}, person = asker): NewRequest {
  const id = nextId();
  return {
    invoked: { invocation: { verb: "rollback", args: {} } },
    plan,
    question: makeQuestion(),
    decision: allow,
    commandContext: { person, requestId: id, requestedAt: start, reason: null, channelId: "C1" },
    reason: null,
    authors: [],
    askedIn: { channelId: "C1", ts: null },
    digestKey: "k",
    deliveryKey: id,
    ...more,
  } as unknown as NewRequest;
}

async function outcomeOf(asked: NewRequest, given = deps): Promise<string> {
  const made = await createRequest(given, asked);
  const isStored = (await store.requests.get(asked.commandContext.requestId ?? assert.fail())) !== null;
  assert.equal(isStored, made.kind === "created");
  if (made.kind === "created") return "stored";
  return made.kind === "asked-before" ? made.kind : codeOf(made);
}

test("a change without the undo that a rule demands is refused, unless it is an approved undo itself", async () => {
  const policy = makePolicy([{ ...makeRule("with-undo", {}, { kind: "allow" }), undoIfWorse: true }]);
  const demanding = depsOn(store, { policy: () => policy });
  assert.equal(await outcomeOf(asking(newPlan(), { step }), demanding), "no-exact-undo");
  assert.equal(await outcomeOf(asking(newPlan(), { undoes }), demanding), "stored");
});

test("a step of a run can't approve a deployment", async () => {
  const plan = { ...newPlan(), triggeredBy: { userIds: [], requests: "shop" } };
  assert.equal(await outcomeOf(asking(plan, { step })), "not-eligible");
  assert.equal(await outcomeOf(asking(plan)), "stored");
});

test("only a typed command is answered with somebody else's request for the same change", async () => {
  const plan = newPlan();
  assert.equal(await outcomeOf(asking(plan)), "stored");
  assert.equal(await outcomeOf(asking(plan, { isTyped: true }, ben)), "asked-before");
  assert.equal(await outcomeOf(asking(plan, {}, ben)), "stored");
});

test("a repeated command is answered with its first request, but a step or an undo gets its own", async () => {
  const plan = newPlan();
  assert.equal(await outcomeOf(asking(plan)), "stored");
  assert.equal(await outcomeOf(asking(plan)), "asked-before");
  assert.equal(await outcomeOf(asking(plan, { step })), "stored");
  assert.equal(await outcomeOf(asking(plan, { undoes })), "stored");
});

test("the workers are woken only for a request that is stored", async (t) => {
  const nudge = t.mock.fn();
  const admits = async () => refuse("busy", "Too many requests are open.", "Try again later.");
  assert.equal(await outcomeOf(asking(newPlan(), { admits }), { ...deps, nudge }), "busy");
  assert.equal(nudge.mock.callCount(), 0);
  assert.equal(await outcomeOf(asking(newPlan()), { ...deps, nudge }), "stored");
  assert.equal(nudge.mock.callCount(), 1);
});

const needing = (requirement: object) => ({ decision: { ...allow, kind: "approvals", requirement } });

test("where the policy now asks for less, a person gets a new request, and an agent its earlier proposal", async () => {
  const limits = { openProposals: 5, proposalsPerHour: 5 };
  const withAgents = depsOn(store, { inForce: () => ({ agents: { limits } }) } as unknown as Partial<Deps>);
  const repeatedBy = async (person: typeof asker, more: object) => {
    const plan = newPlan();
    assert.equal(await outcomeOf(asking(plan, { ...needing(both), ...more }, person), withAgents), "stored");
    return outcomeOf(asking(plan, { ...needing(makeRequirement(votes(1, "platform"))), ...more }, person), withAgents);
  };
  assert.equal(await repeatedBy(asker, {}), "stored");
  const agent = { ...asker, agent: { client: "editor" } } as typeof asker;
  assert.equal(await repeatedBy(agent, { proposal: { key: null, manifest: null } }), "asked-before");
});

test("the approvals channel hears of a private incident's request only if it needs votes", async () => {
  const incident = sampleIncident("inc-1", { isPrivate: true });
  await store.transact((tx) => tx.incidents.put(incident));
  const traces = async (more: object) => {
    const keys: string[] = [];
    const admits = async (tx: Tx) => {
      const put = tx.outbox.put.bind(tx.outbox);
      mock.method(tx.outbox, "put", (outgoing: OutboxMessage) => {
        keys.push(outgoing.key);
        return put(outgoing);
      });
      return null;
    };
    const asked = asking(newPlan(), { admits, ...more });
    assert.equal(await outcomeOf(asked), "stored");
    mock.restoreAll();
    const id = asked.commandContext.requestId ?? assert.fail();
    return {
      isPrivate: (await store.incidents.privateIncidentsFor([id])).has(id),
      isTold: keys.includes(`private:${id}`),
    };
  };
  assert.deepEqual(await traces({ incident: incident.id, ...needing(both) }), { isPrivate: true, isTold: true });
  assert.deepEqual(await traces({ incident: incident.id }), { isPrivate: true, isTold: false });
  assert.deepEqual(await traces(needing(both)), { isPrivate: false, isTold: false });
});

test("SQL that ends in ROLLBACK never becomes a request", async () => {
  const running = (more: object) => {
    const input = { text: "DELETE FROM carts", kind: "write", tables: [], maxRows: 10, ...more };
    const database = { name: "orders", environment: "production", workloads: [] };
    const change = { kind: "effect", system: "postgres/orders", effect: "sql", on: "orders", database, input };
    return asking({ ...makePlan("Empty the carts"), changes: [change] } as Plan);
  };
  assert.equal(await outcomeOf(running({ endsInRollback: true })), "sql-refused");
  assert.equal(await outcomeOf(running({})), "stored");
});

test("an agent's proposal is refused if agents were turned off while it was planned", async () => {
  const agent = { ...asker, agent: { client: "terminal" } } as typeof asker;
  const proposeUnder = (agents?: object) => {
    const proposed = asking(newPlan(), { ...needing(both), proposal: { key: null, manifest: null } }, agent);
    return outcomeOf(proposed, depsOn(store, { inForce: () => ({ agents }) } as unknown as Partial<Deps>));
  };
  assert.equal(await proposeUnder({ limits: { openProposals: 5, proposalsPerHour: 5 } }), "stored");
  assert.equal(await proposeUnder(), agentsOff().code);
});

test("a grant ends with its incident, and an ordinary change does not", async () => {
  const incident = sampleIncident("inc-2", { state: "open", endedAt: null });
  await store.transact((tx) => tx.incidents.put(incident));
  const endsWith = async (more: object) => {
    const made = await createRequest(deps, asking({ ...newPlan(), ...more }, { incident: incident.id }));
    return made.kind === "created" ? made.request.endsWith : assert.fail(made.kind);
  };

  const beneficiary = { human: asker.human, userId: asker.account.userId, name: asker.name };
  const access = {
    kind: "grant",
    role: "read-logs",
    beneficiary,
    where: "shop",
    lengthMs: minute,
    rules: [],
    gains: [],
  };
  assert.equal(await endsWith({ access }), incident.id);
  assert.equal(await endsWith({}), undefined);
});
