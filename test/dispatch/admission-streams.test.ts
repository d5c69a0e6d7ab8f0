// Tests which streams into pods the admission webhook allows: a request's approved command, and those of a grant.
import assert from "node:assert/strict";
import { test } from "node:test";
import { admissionRoutes } from "../../src/app/server/admission-webhook.ts";
import { StoreUnavailable } from "../../src/core/ports/store.ts";
import { scanShellLine } from "../../src/core/verbs/shell-words.ts";
import { auditTx } from "./admission/make.ts";

const id = "r-4k7m2qx";
const now = 1_000_000;
const approval = { code: "request.approved", outcome: "ok", digest: "d", details: {} };

function webhook({
  request = { state: "done", plan: { changes: [] } },
  grants = [],
  log = [approval],
  blocker = null,
  installation,
  tx = {},
}) {
  const seen = new Set();
  const store = {
    requests: { get: async (wanted) => (wanted === id ? { id, ...request } : null) },
    grants: { list: async ({ states }) => grants.filter(({ state }) => states.includes(state)) },
    audit: { list: async ({ codes }) => log.filter(({ code }) => codes.includes(code)) },
    transact: (work) =>
      work({
        seen: { mark: async (key) => !seen.has(key) && !!seen.add(key) },
        grants: { get: async () => grants[0] },
        ...auditTx([]),
        ...tx,
      }),
  };
  const accounts = ["runbooks", "reports"].map((name) => ({ name, user: name }));
  const clusters = [{ name: "production" }, { name: "staging" }];
  const routes = admissionRoutes({
    store,
    config: { http: { admissionWebhook: true }, command: "/ops", clusters, installation },
    channels: {},
    inForce: () => ({ accounts, runbooks: [{ account: "runbooks" }] }),
    clock: { now: () => now },
    checkChangesAllowed: () => blocker,
  });
  return async ({ cluster = "production", object = {}, ...more }) => {
    const request = {
      uid: "1",
      operation: "CONNECT",
      resource: { group: "", resource: "pods" },
      subResource: "exec",
      namespace: "shop",
      name: "web-1",
      object: { container: "app", command: ["printf", "a b", ""], ...object },
      ...more,
    };
    const route = routes.find(({ path }) => path === `/admission/${cluster}`);
    return JSON.parse((await route.answer({ body: JSON.stringify({ request }) })).body).response;
  };
}

const ref = (kind, name) => ({ cluster: "production", kind: { group: "", kind }, namespace: "shop", name });
const execution = { leaseUntil: now + 1, steps: [{ index: 0, state: "intended" }] };
const sending = (input = {}, objects = [ref("ReplicationController", "web"), ref("Pod", "web-1")]) => {
  const change = {
    kind: "effect",
    effect: "exec",
    input: { mode: "exec", container: "app", command: ["printf", "a b", ""], ...input },
    objects: objects.map((object) => ({ object })),
  };
  return { state: "executing", execution, plan: { digest: "d", changes: [change] } };
};
const caller = (username, group = "", claim = id) => ({
  userInfo: { username, groups: [group], extra: { "countersign.dev/request": [claim] } },
});
const bot = caller("ana", "countersign:approved:exec");
const admitsCommand = async (stored, call = {}) =>
  (await webhook({ request: sending(), ...stored })({ ...bot, ...call })).allowed;

test("Guarantee (execution): The admission webhook admits a request's command word for word, in its pod and container, and only once", async () => {
  const ask = webhook({ request: sending() });
  for (const wrong of [
    { object: { command: ["printf", "a", "b", ""] } },
    { object: { command: ["printf", "a b"] } },
    { object: { command: ["printf", "a b", "", "more"] } },
    { object: { container: "sidecar" } },
    { object: { container: undefined } },
    { object: { stdin: true } },
    { object: { tty: true } },
    { name: "web-2" },
    { namespace: "data" },
    { cluster: "staging" },
    { resource: { group: "", resource: "nodes" } },
    { resource: { group: "acme.example", resource: "pods" } },
    ...["attach", "portforward", "proxy"].map((subResource) => ({ subResource })),
  ])
    assert.equal((await ask({ ...bot, ...wrong })).allowed, false, JSON.stringify(wrong));
  assert.deepEqual(await ask(bot), { uid: "1", allowed: true });
  assert.equal((await ask(bot)).allowed, false);
  const withScript = { request: sending({ script: "" }) };
  assert.equal(await admitsCommand(withScript, { object: { stdin: true } }), true);
  assert.equal(await admitsCommand(withScript), false);
});

test("a command is admitted only in the approved group of exec, or as an account that runs runbooks", async () => {
  assert.equal(await admitsCommand({}, caller("runbooks")), true);
  for (const other of [
    caller("ana", "countersign:approved:scale"),
    caller("ana", "countersign.team-b:approved:exec"),
    caller("reports"),
    caller("ana", "countersign:approved:exec", "r-2222222"),
    caller("ana", "countersign:approved:exec", `undo-${id}`),
    { userInfo: { username: "ana", groups: ["countersign:approved:exec"] } },
  ])
    assert.equal(await admitsCommand({}, other), false, JSON.stringify(other));
  assert.equal(await admitsCommand({ installation: "team-b" }), false);
});

test("a command is admitted only while it is being sent, with its digest approved in the audit log", async () => {
  assert.equal(await admitsCommand({ log: [{ ...approval, code: "breakglass.used" }] }), true);
  const withExecution = (more) => ({ request: { ...sending(), execution: { ...execution, ...more } } });
  for (const stored of [
    ...["pending", "approved", "verifying", "unknown"].map((state) => ({ request: { ...sending(), state } })),
    withExecution({ leaseUntil: now }),
    withExecution({ steps: [{ index: 0, state: "unknown" }] }),
    withExecution({ steps: [{ index: 1, state: "intended" }] }),
    { request: sending({ mode: "job" }, [ref("ReplicationController", "web-1")]) },
    { request: { ...sending(), plan: { digest: "d", changes: [] } } },
    { log: [] },
    { log: [{ ...approval, digest: "another" }] },
    { log: [{ ...approval, outcome: "refused" }] },
    { blocker: { kind: "refusal" } },
  ])
    assert.equal(await admitsCommand(stored), false, JSON.stringify(stored));
});

const activated = { code: "grant.activated", outcome: "ok", details: { until: now + 1 } };

function granted({ rule = {}, subject = { kind: "User", name: "dev" }, namespace = "shop", grant = {} } = {}) {
  const object = { ...ref("RoleBinding", "grant"), namespace };
  const rules = [{ apiGroups: [""], resources: ["pods/exec"], verbs: ["create"], resourceNames: [], ...rule }];
  const changes = [{ kind: "object", object, call: { body: null }, after: { subjects: [subject] } }];
  return {
    request: { state: "done", plan: { digest: "d", access: { rules }, changes } },
    grants: [
      { id, state: "active", objects: [object], probe: null, beneficiary: { userId: "U1" }, endsAt: now + 1, ...grant },
    ],
    log: [approval, activated],
  };
}
const admitsHolder = async (stored, call = {}) =>
  (await webhook(stored)({ userInfo: { username: "dev" }, ...call })).allowed;

test("a grant admits its holder to the streams, pods and namespace of its approved rules", async () => {
  const account = { kind: "ServiceAccount", namespace: "grants", name: "dev" };
  for (const [stored, call, expected] of [
    [{}, { object: { stdin: true, tty: true } }, true],
    [{}, { userInfo: { username: "eve", groups: ["dev"] } }, false],
    [{}, { namespace: "data" }, false],
    [{}, { cluster: "staging" }, false],
    [{}, { subResource: "portforward" }, false],
    [{}, caller("dev", "countersign:approved:exec"), false],
    [{ namespace: null }, { namespace: "data" }, true],
    [{ subject: account }, { userInfo: { username: "system:serviceaccount:grants:dev" } }, true],
    [{ subject: account }, {}, false],
    [{ rule: { resources: ["pods/portforward"] } }, { subResource: "portforward" }, true],
    [{ rule: { resources: ["pods"] } }, {}, false],
    [{ rule: { resources: ["*"], verbs: ["*"] } }, { subResource: "attach" }, true],
    [{ rule: { resources: ["*"], verbs: ["get"] } }, {}, false],
    [{ rule: { resourceNames: ["web-1"] } }, {}, true],
    [{ rule: { resourceNames: ["web-2"] } }, {}, false],
    [{ grant: { objects: [{ cluster: "staging" }] } }, { cluster: "staging" }, true],
  ])
    assert.equal(await admitsHolder(granted(stored), call), expected, JSON.stringify([stored, call]));
});

test("a grant in several namespaces admits its holder in each of them, and in no other", async () => {
  const [inShop, inData] = [granted(), granted({ namespace: "data" })];
  const changes = [...inShop.request.plan.changes, ...inData.request.plan.changes];
  const both = { ...inShop, request: { state: "done", plan: { ...inShop.request.plan, changes } } };

  const admitted = ["shop", "data", "monitoring"].map((namespace) => admitsHolder(both, { namespace }));
  assert.deepEqual(await Promise.all(admitted), [true, true, false]);
});

test("a grant admits only while both the store and the audit log say that it is active", async () => {
  const withLog = (...log) => ({ ...granted(), log });
  const expired = { ...activated, details: { until: now } };
  assert.equal(await admitsHolder(withLog(approval, expired, { ...activated, code: "grant.extended" })), true);
  const refusedRevoke = { code: "grant.ending", outcome: "refused", details: {} };
  assert.equal(await admitsHolder(withLog(approval, activated, refusedRevoke)), true);
  for (const stored of [
    ...["planned", "ending", "ended"].map((state) => granted({ grant: { state } })),
    granted({ grant: { endsAt: now } }),
    granted({ grant: { id: "r-2222222" } }),
    withLog(activated),
    withLog(approval),
    withLog(approval, expired),
    withLog(approval, { ...activated, outcome: "failed" }),
    ...["grant.ending", "grant.ended"].map((code) =>
      withLog(approval, activated, { code, outcome: "ok", details: {} }),
    ),
    { ...granted(), blocker: { kind: "refusal" } },
  ])
    assert.equal(await admitsHolder(stored), false, JSON.stringify(stored));
});

test("Guarantee (audit): The admission webhook admits a stream into a pod only once the audit log has it", async () => {
  const records = [];
  const tx = auditTx(records);
  assert.equal(
    await admitsHolder({ ...granted(), tx }, { object: { command: ["login", "hunter2"], tty: true } }),
    true,
  );
  assert.equal(await admitsCommand({ tx }), true);
  assert.equal(await admitsHolder({ ...granted(), tx }, { namespace: "data" }), false);
  const justRevoked = { ...tx, grants: { get: async () => ({ state: "ending" }) } };
  assert.equal(await admitsHolder({ ...granted(), tx: justRevoked }), false);
  assert.deepEqual(
    records.map(({ code, request, details }) => [code, request, details.holder, details.pod, details.program]),
    [
      ["stream.admitted", id, "U1", "web-1", "login"],
      ["stream.admitted", id, null, "web-1", "printf"],
    ],
  );
  assert.doesNotMatch(JSON.stringify(records), /hunter2/);
  const broken = { audit: { append: () => Promise.reject(new Error("disk full")) } };
  await assert.rejects(admitsHolder({ ...granted(), tx: broken }), /disk full/);
  await assert.rejects(admitsCommand({ tx: broken }), /disk full/);
});

test("a stream that the bot can't record is refused with that reason, and with none of its details", async () => {
  const refusal = async (stored) =>
    (await webhook({ ...granted(), ...stored })({ userInfo: { username: "dev" } })).status.message;
  const message = "only 3 MiB free under /data";
  const full = { audit: { append: () => Promise.reject(new StoreUnavailable(message)) } };
  const blocked = (code) => ({ blocker: { kind: "refusal", code, message } });
  for (const [stored, reason] of [
    [{ tx: full }, /its disk is full/],
    [blocked("store-unavailable"), /its disk is full/],
    [blocked("clock-jumped"), /its clock is wrong/],
    [blocked("another"), /it refuses all changes/],
  ]) {
    assert.match(await refusal(stored), reason);
    assert.doesNotMatch(await refusal(stored), /\/data/);
  }
});

test("a refusal depends only on the call, and spells its command so that the bot reads the same words", async () => {
  const call = (command) => ({ ...bot, object: { command } });
  const refusal = async (stored, sent) => (await webhook(stored)(sent)).status.message;
  const command = ["sh", "-c", 'echo "$HOME" \\; x', "", "because", "--dry-run"];
  const message = await refusal({}, call(command));
  assert.equal(await refusal({ request: sending() }, call(command)), message);
  const [, typed] = /Type \/ops exec production:shop\/pod\/web-1 --container app -- (.*)\n/.exec(message);
  assert.equal(typed, `sh -c 'echo "$HOME" \\; x' '' 'because' '--dry-run'`);
  assert.deepEqual(scanShellLine(typed).words, command);
  assert.match(message, /\/ops grant me ROLE on production:shop\/ for 1h/);
  for (const sent of [["it's"], ["a\nb"], ["\u202e"], ["x".repeat(501)], []].map(call))
    assert.match(await refusal({}, sent), / -- COMMAND\n/);
  assert.match(await refusal({}, { object: { stdin: true } }), / -- COMMAND\n/);
  assert.match(await refusal({}, { subResource: "attach" }), /\/ops logs production:shop\/pod\/web-1 --container app/);
  assert.match(await refusal({}, { subResource: "portforward" }), /\/ops reach FROM TO:PORT/);
});
