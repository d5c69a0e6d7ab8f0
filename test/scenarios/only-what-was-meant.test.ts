// Tests that words before a mention and a cut code block start nothing that was not meant.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { sendCommand } from "../support/chat.ts";
import {
  lineOf,
  pressLabel,
  startIncidentTestEnv,
  until,
  waitForEphemeral,
  withIncidents,
} from "../support/incidents.ts";
import { ana, ben, writesOf } from "../support/test-env.ts";

const who = { groups: "engineers", assurance: "directory" };
const rules = [{ name: "free", when: { actions: ["read", "own", "change"], ...who }, allow: true }];
const testEnv = await startIncidentTestEnv(
  { after },
  {
    config: (text) => {
      const config = parse(withIncidents()(text));
      return stringify({ ...config, shortCommands: { grow: "scale cart" }, policy: { ...config.policy, rules } });
    },
    slack: { limits: "off" },
  },
);
const { slack, cluster } = testEnv;
const bot = `<@${slack.botUser}>`;
const fence = "```";

const told = (says: RegExp, deed: () => Promise<unknown>) => waitForEphemeral(testEnv, ana, says, deed);
const say = (text: string, says: RegExp) => told(says, () => slack.as(ana).say("#payments", text));
const press = (offer, says: RegExp) => told(says, () => pressLabel(testEnv, ana, offer, "Run it now"));
const lastTs = () => slack.messages("#payments").findLast(({ user }) => user === ana)?.ts ?? "";
const editLast = (text: string, says: RegExp) => told(says, () => slack.as(ana).edit("#payments", lastTs(), text));

/** Posts a private answer's buttons for everybody, so that another person can press them. */
async function postCopy({ channel, blocks }) {
  const response = await fetch(`${slack.apiUrl}chat.postMessage`, {
    method: "POST",
    headers: { authorization: `Bearer ${slack.botToken}`, "content-type": "application/json; charset=utf-8" },
    body: JSON.stringify({ channel, text: "copy", blocks: blocks.filter(({ type }) => type === "actions") }),
  });
  const { ts } = await response.json();
  return slack.waitForMessage((message) => message.ts === ts);
}

async function assertNoWrites(): Promise<void> {
  await testEnv.idle();
  assert.deepEqual(writesOf(cluster), []);
}

test("Guarantee (phrases): A change after other words is offered with them, and does not start", async () => {
  const commands = ["scale cart 7", "grow 8", "incident the cart is down", "roll cart back", "scale cart", "apply"];
  for (const command of commands) {
    const offer = await say(`after lunch ${bot} ${command}`, /Left out: “after lunch”/);
    assert.notDeepEqual(pressablesOf(offer.blocks), [], command);
  }
  for (const words of ["am Montag bitte nicht", "ne tapez pas", ":no_entry:"])
    assert.match(lineOf(await say(`${words} ${bot} scale cart 7`, /Do you want/)), new RegExp(words));

  await told(/Left out: “in eu”/, () => slack.as(ana).say("@countersign", `in eu ${bot} scale cart 7`));
  await told(/Left out: “in us”/, () =>
    slack.as(ana).say("#payments", `in us ${bot} scale cart 7`, { threadTs: lastTs() }),
  );
  await say(`${bot} status cart`, /cart/);
  await editLast(`at noon ${bot} scale cart 7`, /Left out: “at noon”/);
  await assertNoWrites();
  assert.equal(slack.channel("#inc-1-cart"), undefined);
});

test("Guarantee (phrases): A change after a negation or a question gets no button", async () => {
  const lines = [
    `never, ever type ${bot} scale cart 0`,
    `we shouldn’t ${bot} roll cart back`,
    `dont ${bot} apply`,
    `no need for ${bot} restart cart and restart search`,
    `<@${ben}> did you run ${bot} scale cart 0`,
    `is it safe? ${bot} grow 0`,
  ];
  for (const line of lines)
    assert.deepEqual(pressablesOf((await say(line, /read as a (negation|question)/)).blocks), [], line);
  await assertNoWrites();
});

test("a read runs after any words and names them, unless they hold a secret", async () => {
  assert.match(lineOf(await say(`is it not up? ${bot} status cart`, /Left out: “is it not up\?”/)), /cart/);
  const answer = await say(`with DB_PASSWORD=plum-Tree-77x ${bot} status cart`, /Left out: the words before/);
  assert.doesNotMatch(JSON.stringify(answer), /plum-Tree/);
});

test("Guarantee (input): A code block that never closes is refused", async () => {
  const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: sizes, namespace: shop }\ndata:\n  s: small\n";
  for (const command of ["apply", "diff", "set config sizes a.yaml", "exec cart -- sh"])
    await say(`${bot} ${command}\n${fence}${manifest}`, /never closes/);

  const shortcut = () =>
    slack.as(ana).messageShortcut("apply_manifest", { channel: slack.channel("#payments").id, ts: lastTs() });
  await told(/never closes/, shortcut);
  await say(`${bot} apply\n${fence}${manifest}  m: ${"m".repeat(3_800)}${fence}`, /nearly 4,000 characters.*file/s);
  await assertNoWrites();
});

test("a vote in words is told that it is none", async () => {
  assert.match(await sendCommand(testEnv, ben, "deny r-4k7m2qx because it is late"), /Nothing was denied/);
  assert.match(await sendCommand(testEnv, ben, "approve r-4k7m2qx"), /Nothing was approved/);
  assert.doesNotMatch(await sendCommand(testEnv, ben, "who can approve r-4k7m2qx"), /Nothing was approved/);
});

test("Guarantee (phrases): The button under other words runs once, for its author, while the message is unchanged", async () => {
  const edited = await say(`soon ${bot} scale cart 4`, /Do you want/);
  await editLast(`do not ${bot} scale cart 4`, /already handled/);
  await press(edited, /its message was edited/);

  const offer = await say(`soon ${bot} scale cart 5`, /Do you want/);
  const copy = await postCopy(offer);
  await waitForEphemeral(testEnv, ben, /Nothing was done/, () => pressLabel(testEnv, ben, copy, "Run it now"));
  await assertNoWrites();

  await press(offer, /Scale .* to 5/);
  await until(testEnv, () => writesOf(cluster).length === 1);
  await press(offer, /already used/);
});

test("a change starts after a greeting, and a halt after any words", async () => {
  await say(`hi <@${ben}> :wave: ${bot} scale search 6`, /Scale .* to 6/);
  await say(`this is not good, what now? ${bot} halt because a script is looping`, /Halt all changes/);
});
