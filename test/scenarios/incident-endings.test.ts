// Tests what ends when an alert ends, and when an incident that was made private ends.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import {
  alertOn,
  declareIncident,
  startIncidentTestEnv,
  until,
  waitForEphemeral,
  waitForPost,
  withIncidents,
} from "../support/incidents.ts";
import { ana, chloe } from "../support/test-env.ts";

const approvals = { count: 1, from: "payments-leads" };
const p0 = { name: "p0", when: { actions: "change", severity: "P0" }, approvals, replaces: "two-people" };
const testEnv = await startIncidentTestEnv(
  { after },
  { slack: { limits: "off" }, config: withIncidents({ archiveAfter: "1h" }, [p0]) },
);
const { slack } = testEnv;

test("Guarantee (incidents): A trusted alert stops relaxing rules when it stops firing", async () => {
  const room = "#inc-1-checkout";
  const down = (pod: string, more = {}) => alertOn("checkout", { alertname: "CheckoutDown", pod }, more);
  const type = (text: string) => slack.as(ana).command(room, "/ops", text);
  const rule = (name: string) =>
    waitForEphemeral(testEnv, ana, new RegExp(`\\(rule ${name}\\)`), () => type("can-i scale cart"));
  await testEnv.fire([down("a"), down("b"), alertOn("checkout")]);
  await waitForPost(testEnv, room, /Alert CheckoutDown set the severity/);
  await slack.as(ana).join(room);
  await testEnv.fire([down("a", { status: "resolved" })]);
  await rule("p0");
  await type("scale cart 4");
  await waitForPost(testEnv, "#platform-approvals", /to 4.*Relaxed by rule p0/);
  await testEnv.fire([down("b", { status: "resolved" })]);
  await waitForPost(testEnv, room, /stays P0, but relaxes no rule.*incident severity inc-1 P0/);
  await rule("two-people");
  await waitForPost(testEnv, "#platform-approvals", /to 4.*2 approvals.*has stopped firing/);

  await testEnv.fire([down("c")]);
  await rule("p0");
  await testEnv.fire([down("c", { status: "resolved" })]);
  await rule("two-people");
  await sendCommand(testEnv, chloe, "incident severity inc-1 P0");
  await waitForPost(testEnv, room, /confirmed the severity P0/);
  await rule("p0");
});

test("the public channel of an incident that was made private is archived with the private one", async () => {
  const { id, room: old } = await declareIncident(testEnv, "odd logins");
  await sendCommand(testEnv, ana, `incident private ${id}`);
  const room = `#${id}-private-2`;
  await until(testEnv, () => slack.channel(room)?.members.includes(ana));
  await slack.as(ana).command(room, "/ops", "incident resolve");
  await waitForPost(testEnv, room, /resolved it/);
  await testEnv.idle();
  assert.equal(slack.channel(old).archived, false);
  testEnv.clock.jump(3_600_000);
  await until(testEnv, () => slack.channel(old).archived && slack.channel(room).archived);
});
