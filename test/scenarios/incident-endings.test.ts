// Tests what ends when an alert ends, and when an incident that was made private ends.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { alertOn, declareIncident, startIncidentTestEnv, waitForPost, until, waitForEphemeral, withIncidents } from "../support/incidents.ts";
import { sendCommand } from "../support/chat.ts";
import { ana, chloe } from "../support/test-env.ts";

const approvals = { count: 1, from: "payments-leads" };
const p0 = { name: "p0", when: { actions: "change", severity: "P0" }, approvals, replaces: "two-people" };
const town = await startIncidentTestEnv(
  { after },
  { slack: { limits: "off" }, config: withIncidents({ archiveAfter: "1h" }, [p0]) },
);
const { slack } = town;

test("Guarantee (incidents): The powers that a trusted alert gave end when it stops firing", async () => {
  const room = "#inc-1-checkout";
  const down = (pod: string, more = {}) => alertOn("checkout", { alertname: "CheckoutDown", pod }, more);
  const type = (text: string) => slack.as(ana).command(room, "/ops", text);
  const rule = (name: string) => waitForEphemeral(town, ana, new RegExp(`\\(rule ${name}\\)`), () => type("can-i scale cart"));
  await town.fire([down("a"), down("b"), alertOn("checkout")]);
  await waitForPost(town, room, /Alert CheckoutDown set the severity/);
  await slack.as(ana).join(room);
  await town.fire([down("a", { status: "resolved" })]);
  await rule("p0");
  await type("scale cart 4");
  await waitForPost(town, "#platform-approvals", /to 4.*Relaxed by rule p0/);
  await town.fire([down("b", { status: "resolved" })]);
  await waitForPost(town, room, /stays P0, but relaxes no rule.*incident severity inc-1 P0/);
  await rule("two-people");
  await waitForPost(town, "#platform-approvals", /to 4.*2 approvals.*has stopped firing/);

  await town.fire([down("c")]);
  await rule("p0");
  await town.fire([down("c", { status: "resolved" })]);
  await rule("two-people");
  await sendCommand(town, chloe, "incident severity inc-1 P0");
  await waitForPost(town, room, /confirmed the severity P0/);
  await rule("p0");
});

test("the public channel of an incident that was made private is archived with the private one", async () => {
  const { id, room: old } = await declareIncident(town, "odd logins");
  await sendCommand(town, ana, `incident private ${id}`);
  const room = `#${id}-private-2`;
  await until(town, () => slack.channel(room)?.members.includes(ana));
  await slack.as(ana).command(room, "/ops", "incident resolve");
  await waitForPost(town, room, /resolved it/);
  assert.equal(slack.channel(old).archived, false);
  town.clock.jump(3_600_000);
  await until(town, () => slack.channel(old).archived && slack.channel(room).archived);
});
