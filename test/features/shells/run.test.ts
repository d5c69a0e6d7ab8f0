// Tests a terminal's connection from its line to its end, and what refuses it before it gets a code.
import assert from "node:assert/strict";
import { test } from "node:test";
import { endings } from "../../../src/features/shells/endings.ts";
import { runSession } from "../../../src/features/shells/run.ts";
import { forbidden, ShellStage } from "./stage.ts";

async function waitingForCode() {
  const at = new ShellStage(null);
  const finished = runSession(at.session);
  await at.nextRound();
  assert.deepEqual(at.errors, []);
  assert.match(at.said[0].text, /login shell/);
  return { at, finished };
}

async function typeCode(at) {
  at.change("shell", { state: "confirmed", code: undefined });
  await at.nextRound();
}

test("a shell opens after its code, gives its exit code, and needs no store once its end is recorded", async () => {
  const { at, finished } = await waitingForCode();
  at.beforeTransaction = () => {
    if (at.shell.state === "ended") throw new Error("the database is down");
  };
  await typeCode(at);
  at.exit.resolve({ kind: "exited", exitCode: 3 });
  await finished;

  assert.deepEqual(at.said.at(-1), { type: "exited", exitCode: 3 });
  assert.equal(at.shell.end.exitCode, 3);
  assert.deepEqual(at.errors, []);
});

test("a shell that is refused after its code is audited and removed", async () => {
  const { at, finished } = await waitingForCode();
  at.pod = null;
  await typeCode(at);
  await finished;

  assert.match(at.said.at(-1).text, /no longer exists/);
  assert.equal(at.events("request.refused").length, 1);
  assert.equal(at.shell, null);
});

test("a terminal that leaves before its code is not audited as refused", async () => {
  const { at, finished } = await waitingForCode();
  at.session.end(endings.disconnected);
  await finished;

  assert.deepEqual(at.events("request.refused"), []);
  assert.deepEqual(at.errors, []);
  assert.equal(at.shell, null);
});

const types = (line) => (at) => {
  at.session.connection.line = Promise.resolve({ words: line.split(" "), context: null });
};

const refusals = [
  [
    "its holder is not admitted",
    (at) => Object.assign(at.session.service, { admit: async () => forbidden }),
    /forbids/,
  ],
  ["changes are halted", (at) => at.halt(), /halted since/],
  [
    "its token has expired",
    (at) => Object.assign(at.session.bearer, { expiresAt: at.clock.now() }),
    /token has expired/,
  ],
  ["the disk is nearly full", (at) => Object.assign(at, { hasDiskRoom: false }), /disk is nearly full/],
  ["its holder may not see the pod", (at) => at.deny({ verbs: ["describe"] }), /that you may see/],
  ["its line has no command", types("exec -it cart-0 -n shop"), /and then its command/],
  ["its pod lacks the container", types("exec -it cart-0 -n shop -c db -- sh"), /has no container “db”/],
  [
    "the bot keeps its grants in that namespace",
    (at) => Object.assign(at.deps.config.access, { namespace: "shop" }),
    /belongs to a Countersign bot/,
  ],
];

/** No round passes meanwhile. */
async function firstAnswer(at) {
  void runSession(at.session);
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(at.errors, []);
  return at.said[0].text;
}

for (const [what, prepare, expected] of refusals)
  test(`a terminal gets no code if ${what}`, async () => {
    const at = new ShellStage(null);
    prepare(at);
    assert.match(await firstAnswer(at), expected);
    assert.equal(at.shell, null);
  });

test("only a holder who may list namespaces learns that a forbidden one does not exist", async () => {
  for (const [namespace, mayList, expected] of [
    ["shpo", true, /There is no namespace “shpo”/],
    ["shpo", false, /The cluster forbids it/],
    ["shop", true, /The cluster forbids it/],
  ]) {
    const at = new ShellStage(null);
    at.change("cluster", { find: async () => forbidden, mayRead: async () => mayList });
    types(`exec -it cart-0 -n ${namespace} -- sh`)(at);
    assert.match(await firstAnswer(at), expected);
  }
});
