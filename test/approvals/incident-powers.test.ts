// Tests which incidents relax a rule and which restrict it, from the stored incident to the decision.

import assert from "node:assert/strict";
import { test } from "node:test";
import { features } from "../../src/app/features.ts";
import { step } from "../../src/approvals/lifecycle/lifecycle.ts";
import { explain } from "../../src/approvals/policy/explain.ts";
import { mayEverUse } from "../../src/approvals/policy/may-ever.ts";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { formatRemainingNeed } from "../../src/approvals/quorum/format-need.ts";
import { PolicyReplayer } from "../../src/approvals/simulate/replay.ts";
import { type Person, toPersonRef } from "../../src/core/person.ts";
import type { Question, Rule } from "../../src/core/policy/policy.ts";
import { toPolicyRequester } from "../../src/core/policy/question.ts";
import { enrolVerb } from "../../src/core/records/enrolment.ts";
import type { Incident } from "../../src/core/records/incident.ts";
import { severities } from "../../src/core/records/incident-status.ts";
import { isRefusal, refuse } from "../../src/core/refusal.ts";
import { incidentGuard } from "../../src/dispatch/decide/incident-guard.ts";
import { type RequestOrigin, withIncidents } from "../../src/dispatch/decide/with-incidents.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { bindToIncident } from "../../src/features/incidents/record/bound.ts";
import {
  eligibilityByHuman,
  makePerson,
  makePlace,
  makePolicy,
  makeQuestion,
  makeRequirement,
  makeRule,
  ok,
  opened,
  start,
  votes,
} from "./make.ts";

const needs = (count: number) => ({ kind: "approvals", requirement: makeRequirement(votes(count, "ops")) }) as const;
const usual = makeRule("usual", {}, needs(2));
const p0 = makeRule("p0", { incident: ["P0"] }, needs(1), "usual");
const calm = makeRule("calm", { incident: severities }, { kind: "deny", reason: "Not now." });
const [ana, ben, dev] = [makePerson("ana", ["ops"]), makePerson("ben", ["ops"]), makePerson("dev")];
const twin = { ...makePerson("twin", ["ops"]), alsoKnownAs: [ana.human] };
const by = (person: Person) => ({ severityBy: { kind: "person", person: toPersonRef(person) } }) as const;

interface Scene {
  readonly incident?: Partial<Incident>;
  readonly origin?: Partial<RequestOrigin>;
  readonly question?: Partial<Question>;
  readonly rules?: readonly Rule[];
}

function depsOf({ incident: more, rules = [usual, p0] }: Scene): Deps {
  const service = { cluster: "prod", namespace: "shop", name: "checkout" };
  const incident = { id: "inc-1", state: "open", severity: "P0", mergedInto: null, service, ...by(ben), ...more };
  return {
    clock: { now: () => start },
    policy: () => makePolicy(rules),
    inForce: () => ({ incidents: { alerts: { trusted: { Down: "P0", Slow: "P1" } } } }),
    people: {
      person: async (id: string) =>
        [ana, ben, dev, twin].find(({ name }) => name === id) ?? refuse("not-a-member", "Gone.", ""),
    },
    store: {
      incidents: {
        get: async () => incident,
        list: async () => (incident.state === "open" ? [incident] : []),
        alertsOf: async () =>
          ["Down", "Slow"].map((name) => ({ key: `${name}@1`, name, isFiring: true, heardAt: start })),
      },
    },
    systems: { signals: () => [] },
    features,
  } as unknown as Deps;
}

async function decided(scene: Scene) {
  const deps = depsOf(scene);
  const origin = { incident: "inc-1", verb: "rollback", requester: toPersonRef(ana), authors: [], ...scene.origin };
  const question = await withIncidents(deps, makeQuestion(scene.question), origin);
  assert.ok(!isRefusal(question));
  const decision = decidePolicy(deps.policy(), question);
  const powers = decision.kind === "approvals" ? decision.powers : undefined;
  return {
    question,
    decision,
    powers,
    says: `${decision.kind === "deny" ? "denied" : decision.rules} | ${powers?.says}`,
  };
}

const elsewhere = { origin: { incident: undefined } };
const at = (...places: Parameters<typeof makePlace>[0][]) => ({ question: { places: places.map(makePlace) } });

test("Guarantee (incidents): An incident relaxes a rule only if a trusted alert, or an eligible person other than the requester, set its severity", async () => {
  const alert = (name: string) => ({ incident: { severityBy: { kind: "alert", name } } }) as const;
  const linked = {
    ...p0,
    effect: { ...needs(1), requirement: makeRequirement(votes(1, "ops"), { assurance: "linked" }) },
  };
  for (const [scene, says] of [
    [{}, /^p0 \| Relaxed by rule p0: ben set inc-1 to P0/],
    [alert("Down"), /^p0 \| .*the alert Down set/],
    [alert("Slow"), /^usual \| .*no longer trusted/],
    [alert("Other"), /^usual \| .*no longer trusted/],
    [{ incident: { severityBy: { kind: "proposed" } } }, /^usual \| .*no approver has confirmed/],
    [{ incident: by(ana) }, /^usual \| .*requested this/],
    [{ incident: by(twin) }, /^usual \| .*requested this/],
    [{ origin: { authors: [toPersonRef(ben)] } }, /^usual \| .*wrote it/],
    [{ question: { beneficiary: toPolicyRequester(ben) } }, /^usual \| .*gets the access/],
    [{ incident: by(dev) }, /^usual \| .*can't approve/],
    [{ incident: by(makePerson("left", ["ops"])) }, /^usual \| .*can't approve/],
    [{ rules: [usual, linked] }, /^usual \| .*can't approve/],
  ] as const)
    assert.match((await decided(scene)).says, says);
});

test("Guarantee (incidents): An incident relaxes rules only in its own channel and namespace, and never for schedules, extensions or policy changes", async () => {
  const only = [{ ...p0, replaces: null }];
  assert.match((await decided({ rules: only })).says, /^p0 \| Relaxed/);
  const scenes: readonly Scene[] = [
    ...[elsewhere, at({ cluster: "other" }), at({}, { namespace: "data" }), at({ namespace: null }), at()],
    ...(
      [{ isDrill: true }, { state: "resolved" }, { state: "merged" }, { severity: "P1" }, { service: null }] as const
    ).map((incident) => ({ incident })),
    ...["policy apply", "schedule", "reschedule", "extend"].map((verb) => ({ origin: { verb } })),
  ];
  for (const scene of scenes) {
    assert.match((await decided(scene)).says, /^usual \| Rule p0 does not apply/, JSON.stringify(scene));
    assert.match((await decided({ ...scene, rules: only })).says, /^denied/, JSON.stringify(scene));
  }
});

test("Guarantee (incidents): No incident relaxes the approvals of a passkey", async () => {
  assert.match((await decided({ question: { verb: enrolVerb } })).says, /^usual \|/);
});

test("Guarantee (incidents): A restricting rule considers every open incident that affects the target, wherever the command is typed", async () => {
  const rules = [usual, calm];
  const kindOf = async (scene: Scene) => (await decided({ rules, ...elsewhere, ...scene })).decision.kind;
  for (const scene of [{ incident: by(ana) }, at({ namespace: null }), { incident: { service: null } }])
    assert.equal(await kindOf(scene), "deny");
  for (const scene of [at({ namespace: "data" }), at(), { incident: { isDrill: true } }])
    assert.equal(await kindOf(scene), "approvals");
  assert.match((await decided({ ...elsewhere, rules: [usual, { ...p0, effect: needs(3) }] })).says, /^usual,p0/);
  assert.equal(decidePolicy(makePolicy(rules), makeQuestion()).kind, "deny", "nobody has looked");
  assert.ok(mayEverUse(makePolicy(rules), "rollback", "change", ana));
});

test("a decision names a private incident by its id only", async () => {
  for (const scene of [{}, at({ namespace: "data" }), { ...elsewhere, rules: [usual, calm] }]) {
    const { decision, says } = await decided({ ...scene, incident: { isPrivate: true } });
    const all = [says, ...explain(decision)].join("\n");
    assert.match(all, /inc-1/);
    assert.doesNotMatch(all, /ben|shop|P0/);
  }
});

test("a policy without such conditions reads no incident", async () => {
  const deps = { ...depsOf({ rules: [usual] }), store: null as never };
  const question = makeQuestion();
  assert.equal(await withIncidents(deps, question), question);
  assert.equal(await (await incidentGuard(deps, {}))(deps.store), null);
});

test("Guarantee (incidents): A request that an incident relaxed needs the usual approvals if the incident ends before it starts", async () => {
  const { powers = assert.fail("not relaxed") } = await decided({});
  const context = { now: start, eligibilities: eligibilityByHuman([ana, ben]), halted: false };
  const { request } = ok(
    step({ ...opened(needs(1).requirement, [ana, ben]), powers }, { kind: "posted", cardTs: "1" }, context),
  );
  const {
    id,
    nonce,
    version,
    plan: { digest },
  } = request;
  const approved = ok(
    step(
      request,
      { kind: "vote", by: ben, choice: "approve", reason: null, request: id, nonce, version, digest },
      context,
    ),
  ).request;
  const claimed = async (scene: Scene) =>
    ok(
      step(
        approved,
        { kind: "claim", runner: "r", leaseMs: 1, digest, drift: [], decision: (await decided(scene)).decision },
        context,
      ),
    ).request;
  assert.equal((await claimed({})).state, "executing");
  const over = { incident: { state: "resolved" } } as const;
  const late = await claimed(over);
  assert.deepEqual([late.state, late.powers?.says], ["pending", "Rule p0 does not apply: inc-1 is resolved."]);
  const guard = await incidentGuard(depsOf({}), {});
  assert.equal(await guard(depsOf({}).store), null);
  assert.equal((await guard(depsOf(over).store))?.code, "busy", "resolved between the decision and the claim");
});

test("a grant that becomes active after the resolution is ended at once", async () => {
  const deps = depsOf({ incident: { state: "resolved" } });
  const jobs: string[] = [];
  const tx = { ...deps.store, jobs: { put: ({ id }: { id: string }) => jobs.push(id) } };
  await bindToIncident(deps, tx as never, {
    ...opened(null, []),
    state: "done",
    endsWith: "inc-1",
    execution: {} as never,
  });
  assert.deepEqual(jobs, ["incident:inc-1:end-bound:r-4k7m2qx"]);
});

test("replay counts the recorded incident, with the groups of the new policy", async () => {
  const details = JSON.parse(JSON.stringify({ question: (await decided({})).question, needs: "1 of ops" }));
  const differing = (members: readonly string[]) => {
    const replaying = new PolicyReplayer({
      ...makePolicy([usual, p0]),
      groups: ben.groups.map((name) => ({ name, members, slackUserGroup: null })),
    });
    replaying.take({ code: "request.created", details } as never);
    return replaying.result().differing.map(({ now }) => now);
  };
  assert.deepEqual([differing(["ben"]), differing(["ana"])], [[], ["needs 2 of ops"]]);
});

test("two approvals that meet both the relaxed and the usual rule do not read like three", () => {
  const words = (kind: "each" | "all", ...groups: string[]) =>
    formatRemainingNeed({ kind, of: [votes(1, "ops"), votes(2, ...groups)] }, []);
  assert.equal(words("each", "ops", "leads"), "2 approvals from ops or leads, at least 1 of them from ops");
  assert.equal(words("each", "leads"), "1 approval from ops and 2 approvals from leads");
  assert.equal(words("all", "ops", "leads"), "1 approval from ops and 2 approvals from ops or leads");
});
