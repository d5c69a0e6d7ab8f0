// Plays the demo's story of a change through Git, with no program on the PATH and a restart in the middle.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { loadRepository } from "../../demo/git/persistence.ts";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { gitGreeting } from "../../demo/greeting.ts";
import { mergeConfig, signInAll } from "../../demo/say/prepare.ts";
import { type Demo, startDemo } from "../../demo/start.ts";
import { freePort } from "../cluster/ports.ts";
import { silent } from "../store/samples.ts";
import { messageText, requestIn, saysOf, sendCommandUntilSettled } from "../support/chat.ts";
import { demoClocks } from "../support/slack-clock.ts";
import { actionIdOf, ana, ben, finn } from "../support/test-env.ts";

const ask = async (demo: Demo, typed: string) =>
  requestIn(await sendCommandUntilSettled(demo, ana, typed.replace("/ops ", ""), /Still loading/));

/** Returns the card before the votes, and at the end. */
async function approveTwice({ slack }: Demo, id: string): Promise<readonly [string, string]> {
  const cardThat = (says: string) =>
    slack.waitForMessage(
      (one) => one.channel === slack.channel("#platform-approvals")?.id && saysOf(id, says)(one),
      120_000,
    );
  const card = await cardThat("waits to be approved");
  for (const user of [ben, finn]) {
    await slack.as(user).click(card, actionIdOf(card, "open-approve"));
    await slack.waitForModal(user);
    await slack.as(user).submit({});
  }
  return [messageText(card), messageText(await cardThat("is done and verified"))];
}

test("the demo sets an image by a pull request, and rolls it back after a restart", async (t) => {
  const typed = [gitGreeting.text, "/ops rollback coupons"] as const;
  const page = readFileSync(new URL("../../demo/README.md", import.meta.url), "utf8");
  for (const text of typed) assert.ok(page.includes(`\`${text}\``), text);
  const directory = mkdtempSync(join(tmpdir(), "countersign-demo-"));
  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  writeFileSync(join(directory, "countersign.yaml"), mergeConfig(directory, addresses, null).text, { mode: 0o600 });
  await signInAll(join(directory, "data"), addresses, silent);
  const start = async () => {
    const where = { directory, fresh: false, port: 0, kubeconfig: null, context: null };
    const started = await startDemo({ ...where, isFast: true, ...demoClocks(), log: silent });
    await started.slack.waitForConnections(1, 60_000);
    return started;
  };
  const { PATH } = process.env;
  process.env.PATH = "";
  let demo: Demo | null = null;
  t.after(async () => {
    process.env.PATH = PATH;
    await demo?.stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  const runningImage = () =>
    JSON.stringify(demo?.sample?.objects.get({ kind: "Deployment", namespace: "marketing", name: "coupons" })?.spec);

  demo = await start();
  const [waiting, done] = await approveTwice(demo, await ask(demo, typed[0]));
  assert.match(waiting, /Pull request into main of acme\/deploy.*-\s+image: \S+:v1\.4\.0.*\+\s+image: \S+:v1\.5\.0/s);
  assert.match(done, /Committed.*Merged.*pull request #1.*Synced.*Rolled out and healthy/s);
  assert.ok(runningImage().includes(imageOf("coupons", "v1.5.0")));

  const rollback = await ask(demo, typed[1]);
  await demo.stop();
  demo = await start();
  assert.match((await approveTwice(demo, rollback))[1], /Merged.*pull request #2.*Rolled out and healthy/s);
  assert.ok(runningImage().includes(imageOf("coupons", "v1.4.0")));
  const saved = loadRepository(join(directory, "repository.json"));
  assert.equal(saved.read("main", manifestPath("coupons")), manifestOf("coupons", "v1.4.0"));
  assert.deepEqual(
    saved.pullRequests.map(({ state }) => state),
    ["merged", "merged"],
  );
});
