// Tests what the whole bot does with a restored store, as docs/operate/accept.md describes it.

import assert from "node:assert/strict";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { checkChanges } from "../../src/cli/doctor/changes.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { runCli } from "../cli/capture.ts";
import { assertClearedEverywhere, assertReportedEverywhere, captureLog } from "../support/blocked-changes.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  saysOf,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { bindingOf, clusterNamesOf, grantAndApprove, startGrantsEnv } from "../support/grants.ts";
import { declareIncident, startIncidentTestEnv } from "../support/incidents.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { accept, acceptAsPrinted, takeSnapshot } from "../support/restore.ts";
import {
  grantAccountRights,
  noRateLimit,
  replicasOf,
  startApprovedRun,
  waitForRunText,
  withRunbooks,
} from "../support/runbooks.ts";
import { advanceTime, withFastTime, writesFor } from "../support/scenario-steps.ts";
import { ana, ben, finn, startTestEnv, type TestEnv, withStore, writesOf } from "../support/test-env.ts";

const scale = "scale shop/search 3 because of load";
const restart = "restart shop/payments because it hangs";

async function stop(testEnv: TestEnv): Promise<void> {
  await testEnv.idle();
  await testEnv.stopBot();
}

/** A card of the same request that is newer than all of these. */
const newCard = (testEnv: TestEnv, says: RegExp, ...known: readonly [Message, ...Message[]]): Promise<Message> =>
  testEnv.card(
    (one) => known.every(({ ts }) => ts !== one.ts) && one.text.includes(idOf(known[0])) && says.test(messageText(one)),
  );

test("Guarantee (audit): After a restore, no request that ran after the backup runs again, and no earlier vote counts", async (t) => {
  const options = { clock: new JumpClock(), pace: noRateLimit };
  const testEnv = await startTestEnv(t);
  await testEnv.startBot(options);
  const cards = [];
  for (const command of [restart, scale, "scale shop/cart 5 because of load"]) {
    const card = await requestChange(testEnv, ana, command);
    await approve(testEnv, ben, card);
    cards.push(card);
  }
  const [restarted, scaled, waiting] = cards as [Message, Message, Message];
  await testEnv.idle();
  const backup = [join(testEnv.directory, "backup"), "--config", testEnv.configFile];
  assert.equal((await runCli(["backup", ...backup])).code, 0);
  for (const card of [restarted, scaled]) {
    await approve(testEnv, finn, card);
    await waitForCardText(testEnv, card, /is done and verified/);
  }
  await completeWithTwo(testEnv, "scale shop/search 6 because of more load");
  await testEnv.press(finn, waiting, "open-approve");
  await testEnv.slack.waitForModal(finn);
  await stop(testEnv);
  rmSync(join(testEnv.directory, "data", "store.db"));
  assert.equal((await runCli(["restore", ...backup])).code, 0);
  const { length: backupEntries } = await testEnv.records();
  const { length: writes } = writesOf(testEnv.cluster);

  await testEnv.startBot(options);
  assert.match(await sendCommand(testEnv, ana, restart), /restored from a backup.*countersign accept restore/s);
  assert.match(await accept(testEnv), new RegExp(`at least \\d+ audit log entries, #${backupEntries} to`));
  assert.match(await acceptAsPrinted(testEnv, "restore"), /^Accepted the restore/);
  assert.equal(await accept(testEnv), "Nothing waits to be accepted.");
  await newCard(testEnv, /It may have run after that backup/, restarted);
  await waitForCardText(testEnv, restarted, /is done and verified/);
  const scaledAgain = await newCard(testEnv, /waits to be approved.*from a restored backup/s, scaled);
  const waitingAgain = await newCard(testEnv, /waits to be approved/, waiting);
  await testEnv.slack.as(finn).submit({});
  for (const voter of [ben, finn]) await approve(testEnv, voter, scaledAgain);
  await waitForCardText(testEnv, scaledAgain, /cancelled/);
  await approve(testEnv, ben, waitingAgain);
  await testEnv.idle();
  assert.equal(writesOf(testEnv.cluster).length, writes);
  await approve(testEnv, finn, waitingAgain);
  await waitForCardText(testEnv, waitingAgain, /is done and verified/);
  assert.equal(writesFor(testEnv.cluster, idOf(waiting)).length, 1);
  await stop(testEnv);
  const since = (await testEnv.records()).slice(backupEntries);
  assert.equal(since[0]?.code, "store.restored");
  assert.ok(
    since.some(({ code, request }) => code === "vote.refused" && request === idOf(waiting)),
    "the old form",
  );
  assert.equal(since.filter(({ code }) => code === "restore.accepted").length, 1);
  assert.ok(readdirSync(join(testEnv.directory, "checkpoints")).some((name) => name.startsWith("abandoned-")));
});

async function completeWithTwo(testEnv: TestEnv, command: string): Promise<void> {
  const card = await requestChange(testEnv, ana, command);
  for (const voter of [ben, finn]) await approve(testEnv, voter, card);
  await waitForCardText(testEnv, card, /is done and verified/);
}

test("Guarantee (audit): After a restore, changes are refused until a person accepts it, also where no checkpoint shows it", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  await stop(testEnv);
  const snapshot = takeSnapshot(testEnv);
  const first = await snapshot.restore();
  const { log, lines } = captureLog();
  const here = { testEnv, lines, bot: await testEnv.startBot({ clock, log, pace: noRateLimit }) };
  const says = await assertReportedEverywhere(here, "restore");
  assert.match(says, /^All changes are refused: the store was restored from a backup of .* UTC/);
  for (const command of [restart, "status"])
    assert.ok((await sendCommand(testEnv, ana, command)).includes(says), command);
  const probe = await fetch(`http://127.0.0.1:${here.bot.operationsPort}/readyz?exclude=record&exclude=cluster`);
  assert.doesNotMatch(JSON.stringify(((await probe.json()) as { notReady: unknown }).notReady), /restore/);
  assert.match(await accept(testEnv, "restore 000000000000"), /^refused: No restore waits/);
  assert.match(await accept(testEnv, `restore ${first}`), /No checkpoint shows how much/);
  await assertClearedEverywhere(here, "restore");

  const announcements = () =>
    testEnv.slack
      .messages("#countersign-audit")
      .map(({ blocks }) => JSON.stringify(blocks))
      .filter((text) => /(?<!refused: )the store was restored from a backup/i.test(text));
  // `idle` does not wait for the audit channel, and the next restore would lose what is unsent.
  await testEnv.slack.waitUntil(() => announcements()[0], "the first restore in the audit channel");
  await stop(testEnv);

  // A second restore, and the checkpoints are lost too. It is accepted before the bot starts.
  const second = await snapshot.restore();
  rmSync(join(testEnv.directory, "checkpoints"), { recursive: true });
  assert.match(await accept(testEnv, `restore ${first}`), /^refused/);
  assert.match(await accept(testEnv, `restore ${second} --halt`), /All changes are halted/);
  await testEnv.startBot({ clock, pace: noRateLimit });
  assert.match(await sendCommand(testEnv, ana, restart), /halted since .*the store was restored/);
  await requestAndComplete(testEnv, ana, "unhalt because the freezes are set");
  await requestAndComplete(testEnv, ana, scale);
  await testEnv.idle();
  // Both entries have the same number, and the audit channel must get both.
  await testEnv.slack.waitUntil(() => announcements()[1], "the second restore in the audit channel");
  assert.equal(announcements().length, 2, announcements().join("\n"));
});

test("a volume snapshot ends the runs and schedules that it holds, and a second use of it does so again", async (t) => {
  const steps = [
    { name: "ask", confirm: "Go on?" },
    { name: "grow", command: "scale search 5" },
  ];
  const testEnv = await startTestEnv(t, { config: withRunbooks({ grow: { steps } }) });
  grantAccountRights(testEnv);
  const options = { clock: new JumpClock(), pace: noRateLimit };
  await testEnv.startBot(options);
  const run = await startApprovedRun(testEnv, "run runbook grow because of load");
  await waitForRunText(testEnv, run, /Go on\?/);
  await requestAndComplete(testEnv, ana, 'schedule "restart shop/search" daily at 03:00 because it leaks');
  const open = await requestChange(testEnv, ana, "scale shop/cart 5 because of load");
  await stop(testEnv);
  const snapshot = takeSnapshot(testEnv);
  const replicas = replicasOf(testEnv, "search");
  const known: [Message, ...Message[]] = [open];
  await testEnv.startBot(options);
  for (const _ of [1, 2]) {
    await stop(testEnv);
    snapshot.putBack();
    await testEnv.startBot(options);
    assert.match(
      await sendCommand(testEnv, ana, restart),
      /shorter than its last signed checkpoint.*may be tampering/s,
    );
    await acceptAsPrinted(testEnv, "restore");
    known.push(await newCard(testEnv, /waits to be approved/, ...known));
    assert.match(await sendCommand(testEnv, ana, `confirm ${run}`), /has already ended/);
  }
  await stop(testEnv);
  assert.deepEqual(await withStore(testEnv.directory, (store) => store.schedules.active(10)), []);
  assert.equal(replicasOf(testEnv, "search"), replicas);
  assert.ok(saysOf(idOf(open), "waits to be approved")(known[2] as Message));
});

test("Guarantee (access): A grant ends while a restore waits to be accepted, and a token is not handed over again", async (t) => {
  const here = await startGrantsEnv(t);
  const { testEnv, clock } = here;
  const brief = await grantAndApprove(here, "grant me read-logs on shop for 15m because of an incident");
  const token = await grantAndApprove(here, "grant me read-logs on shop for 30m --as token because of an incident");
  await stop(testEnv);
  const snapshot = takeSnapshot(testEnv);
  const options = { clock, clusterNamesOf, pace: noRateLimit };
  assert.ok("kubeconfig" in (await (await testEnv.startBot(options)).handOverKubeconfig(token as never, ana)));
  await stop(testEnv);
  await snapshot.restore();
  const bot = await testEnv.startBot(options);
  await advanceTime(here, 16 * 60_000);
  const isGone = () => (bindingOf(testEnv.cluster, brief) ? undefined : true);
  await withFastTime(clock, testEnv.slack.waitUntil(isGone, "the end of the grant", 30_000));
  await acceptAsPrinted(testEnv, "restore");
  assert.match(JSON.stringify(await bot.handOverKubeconfig(token as never, ana)), /"no-token"/);
});

test("a backup without its keys needs them accepted first, and its incident relaxes nothing any more", async (t) => {
  const testEnv = await startIncidentTestEnv(t);
  const { id } = await declareIncident(testEnv, "checkout is failing");
  await sendCommand(testEnv, ana, `incident severity ${id} P1`);
  await stop(testEnv);
  const severityBy = async () =>
    (await withStore(testEnv.directory, (store) => store.incidents.get(id)))?.severityBy.kind;
  assert.equal(await severityBy(), "person");
  const backup = [join(testEnv.directory, "backup"), "--config", testEnv.configFile];
  assert.equal((await runCli(["backup", ...backup])).code, 0);
  rmSync(join(testEnv.directory, "data"), { recursive: true });
  assert.equal((await runCli(["restore", ...backup])).code, 0);
  const [finding] = await checkChanges({ config: readConfig(testEnv.configFile), database: null, bot: null } as never);
  assert.match(`${finding?.saw} ${finding?.fix}`, /^All changes are refused: the store was restored.*accept restore/);
  assert.doesNotMatch(await accept(testEnv), /accept restore/);
  const [restore = ""] = /restore [0-9a-f]{12}/.exec(finding?.fix ?? "") ?? [];
  assert.match(await accept(testEnv, restore), /^refused: Keys are missing/);
  assert.match(await acceptAsPrinted(testEnv, "keys"), /^Accepted new keys/);
  assert.match(await accept(testEnv), /was signed with key/);
  assert.match(await acceptAsPrinted(testEnv, "restore"), /^Accepted the restore/);
  await testEnv.start();
  assert.doesNotMatch(await sendCommand(testEnv, ana, scale), /All changes are refused/);
  await stop(testEnv);
  assert.equal(await severityBy(), "proposed");
  assert.equal((await runCli(["audit", "verify", "--config", testEnv.configFile])).code, 0);
});

test("Guarantee (audit): After a restore, the admin is told which returns, grants and halts only the replaced store has", async (t) => {
  const here = await startGrantsEnv(t, oneApproval, () => ({ pace: noRateLimit }));
  const { testEnv, clock } = here;
  const options = { clock, clusterNamesOf, pace: noRateLimit };
  const file = join(testEnv.directory, "one.backup");
  const run = async (verb: string) =>
    assert.equal((await runCli([verb, file, "--config", testEnv.configFile])).code, 0);
  await run("backup");
  await requestAndComplete(testEnv, ana, "grant me read-logs on shop for 30m because of an incident");
  await requestAndComplete(testEnv, ana, "scale shop/search 3 for 1h because of load");
  await requestAndComplete(testEnv, ana, "freeze production for 1h because of the audit");
  await sendCommand(testEnv, ana, "halt because we look");
  await stop(testEnv);
  await run("restore");
  const whileStopped = await accept(testEnv);
  await testEnv.startBot(options);
  for (const printed of [whileStopped, await acceptAsPrinted(testEnv, "restore", "--halt")]) {
    assert.match(printed, /Halts:\n- All changes were halted by /);
    assert.match(printed, /Freezes:\n- fz-\w+: \w+ froze .*production/);
    assert.match(printed, /Returns:\n- r-\w+: .*search, due at .* `\/ops scale \S+search \d/);
    assert.match(printed, /Grants:\n- r-\w+: .* delete production:shop\/rolebinding/);
  }
});
