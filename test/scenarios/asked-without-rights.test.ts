// Tests that a person without any cluster rights can request, extend and end access, given the printed RBAC.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, idOf, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { withCatalogue } from "../support/grants.ts";
import { linkOf, startLinkedTestEnv } from "../support/linked.ts";
import { ana, ben, dev } from "../support/test-env.ts";

const config = (text: string): string => withCatalogue(oneApproval(text));

/** Dev has signed in, and may see nothing at all. */
async function arrive(t: Parameters<typeof startLinkedTestEnv>[0]) {
  const testEnv = await startLinkedTestEnv(t, { config, rbac: ["--namespaces", "shop,data"] });
  testEnv.links.set(dev, linkOf("dev@acme.example"));
  await testEnv.startBot();
  return testEnv;
}

test("who may see nothing gets a role, and they and who may see other things get more time for it", async (t) => {
  const testEnv = await arrive(t);
  for (const what of ["read-logs on production:data/", "read-logs on data --as token", "see-nodes on production"]) {
    const card = await requestChange(testEnv, dev, `grant me ${what} for 1h because of an alarm`);
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    for (const user of [dev, ana]) {
      const longer = await requestChange(testEnv, user, `extend ${idOf(card)} for 30m because it takes longer`);
      await approve(testEnv, ben, longer);
      await waitForCardText(testEnv, longer, /is done and verified/);
    }
    assert.match(await sendCommand(testEnv, dev, `done ${idOf(card)}`), /is revoked: /, what);
  }
});

test("a place is found however it is written, and nothing else of the cluster is told", async (t) => {
  const testEnv = await arrive(t);
  const plan = (user: string, place: string) =>
    sendCommand(testEnv, user, `grant me read-logs ${place} for 1h --dry-run because of an alarm`);
  for (const place of ["data", "data/", "Data", "ns/data", "production:data", "production:data/", "production/data"])
    assert.match(await plan(dev, `on ${place}`), /read-logs in data on production for 1h/, place);
  assert.match(await plan(dev, "-n data"), /read-logs in data on production for 1h/);

  for (const typo of ["dat", "daat/", "production:date/", "sho", "-n datas"]) {
    const answer = await plan(dev, typo.startsWith("-") ? typo : `on ${typo}`);
    assert.match(answer, /There is no namespace “[a-z]+” in production/, typo);
    assert.match(answer, /Check the spelling with its owner/, typo);
    assert.doesNotMatch(answer, /\b(data|shop|monitoring|kube-system)\b/, typo);
  }
  const offered = await plan(ana, "on shpo");
  assert.match(offered, /Did you mean [\s\S]*production:shop\//);
  assert.doesNotMatch(offered, /\bdata\b/);
  assert.match(await plan(dev, "on data/ledger"), /is one object.*on data\//s);
  assert.match(await plan(dev, "on prod:data/"), /There is no cluster “prod”/);
});
