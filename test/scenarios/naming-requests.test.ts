// Tests naming a request without typing its id: by its card's thread, and by a form's picker.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve, idOf, oneApproval, requestChange, requestIn } from "../support/chat.ts";
import { fieldsOf, openFormOf, search, submitForm } from "../support/forms.ts";
import { startGrantsEnv } from "../support/grants.ts";
import {
  declareIncident,
  startIncidentTestEnv,
  waitForEphemeral,
  waitForPost,
  withIncidents,
} from "../support/incidents.ts";
import { until } from "../support/scenario-steps.ts";
import { ana, ben, dev, eve, finn } from "../support/test-env.ts";

const noList = JSON.stringify({ name: "no-list", when: { verbs: "approvals", subjects: eve }, deny: "Not yours." });
const config = (text: string): string => withIncidents()(text).replace("  rules:\n", `  rules:\n    - ${noList}\n`);

test("in a card's thread, a verb without an id takes the card's request", async (t) => {
  const testEnv = await startIncidentTestEnv(t);
  const card = await requestChange(testEnv, ana, "restart cart");
  const other = idOf(await requestChange(testEnv, ana, "restart payments"));
  await until(testEnv, card, /Asked: /);
  const say = (text: string, answer: string) =>
    waitForEphemeral(testEnv, ana, new RegExp(answer), () =>
      testEnv.slack.as(ana).say(card.channel, `<@${testEnv.slack.botUser}> ${text}`, { threadTs: card.ts }),
    );
  const id = idOf(card);
  await say("why", `Why ${id}`);
  await say(`why ${other}`, `Why ${other}`);
  await say("request", `${id}: Restart cart`);
  await say("remind", `Reminded .* of ${id}`);
  await say("cancel because it is the wrong one", `${id} is cancelled`);
  await until(testEnv, card, /it is the wrong one/);
});

test("Guarantee (incidents): A form lists only the requests that its reader may see, their own first", async (t) => {
  const testEnv = await startIncidentTestEnv(t, { config });
  const { slack } = testEnv;
  const own = idOf(await requestChange(testEnv, dev, "restart cart"));
  const open = idOf(await requestChange(testEnv, finn, "restart payments"));
  const { room } = await declareIncident(testEnv, "a leak --private");
  await slack.as(ana).command(room, "/ops", "restart search");
  const secret = requestIn((await waitForPost(testEnv, room, /^Restart search.*waits to be approved/)).text);
  const listed = async (user: string) => {
    await openFormOf(slack, user, "cancel");
    return search(slack, user, "request");
  };
  assert.deepEqual(await listed(ana), [secret, open, own]);
  assert.deepEqual(await listed(eve), []);
  assert.deepEqual(await listed(dev), [own, open]);
  const { title, close, submit } = slack.openModalOf(dev)?.view ?? {};
  assert.match(JSON.stringify([title, close, submit]), /Cancel a request.*"Close".*Cancel the request/);
  assert.match((await submitForm(slack, dev, { request: own })).answer, /is cancelled/);
});

test("a form lists a person's own access, and says how many replicas a workload has", async (t) => {
  const { testEnv } = await startGrantsEnv(t, oneApproval);
  const { slack } = testEnv;
  const grant = await requestChange(testEnv, dev, "grant me read-logs on shop for 1h because I debug");
  await approve(testEnv, ben, grant);
  await until(testEnv, grant, /Done and verified/);
  for (const [user, ids] of [
    [dev, [idOf(grant)]],
    [ana, []],
  ] as const) {
    await openFormOf(slack, user, "done");
    assert.equal(fieldsOf(slack, user).grant?.type, "external_select");
    assert.deepEqual(await search(slack, user, "grant"), ids);
  }
  await openFormOf(slack, ana, "scale shop/payments");
  assert.match(JSON.stringify(slack.openModalOf(ana)?.view), /payments has 3 now/);
});
