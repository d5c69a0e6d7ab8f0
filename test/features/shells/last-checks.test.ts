// Tests what is checked again between a shell's code and its opening.
import assert from "node:assert/strict";
import { test } from "node:test";
import { endings } from "../../../src/features/shells/endings.ts";
import { storeAsOpen } from "../../../src/features/shells/open.ts";
import { holder, ShellStage } from "./stage.ts";

const confirmed = () => new ShellStage({ state: "confirmed", openedAt: null });
const open = ({ session }) => storeAsOpen(session, holder, session.stored);

async function assertNotOpened(at, expected) {
  const { why, message } = await open(at);
  assert.match(why ?? message, expected);
  assert.notEqual(at.shell?.state, "open");
  assert.deepEqual(at.events("shell.opened"), []);
}

test("a confirmed shell is stored as open, with its audit event", async () => {
  const at = confirmed();
  await open(at);
  assert.equal(at.shell.state, "open");
  assert.equal(at.events("shell.opened").length, 1);
});

const sinceTheCode = [
  [
    "its holder has another user name",
    (at) => Object.assign(at.deps, { clusterNamesOf: () => ({ user: "other" }) }),
    /approved for the user ana/,
  ],
  ["its pod is gone", (at) => at.change("pod", null), /no longer exists/],
  ["another pod has the name", (at) => at.change("pod", { metadata: { uid: "uid-2" } }), /deleted or replaced/],
  ["the disk is nearly full", (at) => Object.assign(at, { hasDiskRoom: false }), /disk is nearly full/],
  ["the audit log lacks its grant", (at) => at.audit.pop(), /access \S+ has ended/],
];

for (const [what, happen, expected] of sinceTheCode)
  test(`a confirmed shell does not open if ${what}`, async () => {
    const at = confirmed();
    happen(at);
    await assertNotOpened(at, expected);
  });

test("a confirmed shell does not open if its pod has got a label that a rule closes", async () => {
  const at = confirmed();
  at.deny({ verbs: ["exec"], labels: { data: "cards" } });
  at.pod.metadata.labels = { data: "cards" };
  await assertNotOpened(at, /The rule closed closes/);
});

const atTheLastMoment = [
  ["changes are halted", (at) => at.halt(), /halted since/],
  ["its grant is revoked", (at) => at.change("grant", { state: "ending" }), /access \S+ has ended/],
  ["another replica ends it", (at) => at.change("shell", { state: "ended" }), /could not keep the shell/],
  ["its lease passes", (at) => at.change("shell", { leaseUntil: at.clock.now() }), /could not keep the shell/],
  ["its terminal leaves", (at) => at.session.end(endings.disconnected), /terminal has gone/],
  ["its holder signs out", (at) => Object.assign(at.session.service, { accountOf: () => null }), /no longer linked/],
];

for (const [what, happen, expected] of atTheLastMoment)
  test(`a shell does not open if ${what} right before it is stored`, async () => {
    const at = confirmed();
    at.beforeTransaction = () => happen(at);
    await assertNotOpened(at, expected);
  });
