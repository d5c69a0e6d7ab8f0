// Types the everyday changes into the whole demo as people spell them, and checks what each line is offered.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { ana } from "../support/test-env.ts";
import { demoWithoutLimits } from "./demo.ts";
import { outcomeOf } from "./table.ts";

const testEnv = await demoWithoutLimits();

async function assertOffers(rows: readonly (readonly [string, string])[]): Promise<void> {
  const found = [];
  for (const [line] of rows) found.push([line, (await outcomeOf(testEnv, line)).commands.join("; ")]);
  assert.deepEqual(found, rows);
}

const cartClaims = [0, 1, 2].map((n) => `expand production:shop/persistentvolumeclaim/data-cart-${n} 20Gi`).join("; ");

test("a line that nearly is an everyday change gets it as a button, and requests nothing", async () => {
  await assertOffers([
    ["set env checkout LOG_LEVEL debug", "set env checkout LOG_LEVEL=debug"],
    ["set env checkout LOG_LEVEL = debug for an hour", "set env checkout LOG_LEVEL=debug for 1h"],
    ["setenv checkout LOG_LEVEL=debug", "set env checkout LOG_LEVEL=debug"],
    ["set RETRIES to 5 on checkout", "set env checkout RETRIES=5"],
    ["set RETRIES to 5 in checkout-settings", "set config checkout-settings RETRIES=5"],
    ["set env checkout-settings RETRIES=5", "set config checkout-settings RETRIES=5"],
    ["set checkout CONFIG_DIR to /etc/app", "set env checkout CONFIG_DIR=/etc/app"],
    ["set limits search memory=1Gi because it dies", "set resources search --limits memory=1Gi because it dies"],
    ["autoscale payments 5-20 for 6 hours", "autoscale payments --min 5 --max 20 for 6h"],
    ["autoscale payments to 20", "autoscale payments --max 20; autoscale payments --min 20"],
    ["resize data-cart-0 to 20GB", "expand data-cart-0 20Gi"],
    ["expand the disk of cart to 20Gi", cartClaims],
    ["expand cart 20Gi", cartClaims],
    ["can-i set env checkout LOG_LEVEL=debug for 1h", "can-i set-env on checkout for 1h --sets LOG_LEVEL=debug"],
    ["right-size shop", "rightsize shop"],
    ["how much room is left", "capacity"],
    ["show env of checkout", "describe checkout"],
  ]);
  assert.doesNotMatch(await sendCommand(testEnv, ana, "approvals --mine"), /r-\w{7}/);
});

test("words that may be a time or a value are still refused, with a button for the time", async () => {
  const { text } = await outcomeOf(testEnv, "set env checkout LOG_LEVEL=debug for an hour");
  assert.match(text, /may be a time/);
  assert.match(JSON.stringify(testEnv.slack.ephemerals(ana).at(-1)), /"set env checkout LOG_LEVEL=debug for 1h"/);
});

test("a credential, an unknown name and a size that may be memory get no such button", async () => {
  for (const line of ["set env checkout DB_PASSWORD = madeup123", "autoscale nowhere 5-20", "increase cart to 1Gi"])
    assert.doesNotMatch((await outcomeOf(testEnv, line)).text, /madeup123|--min 5|expand production/, line);
});

test("a card spells a value with a comma as one value, and the undo of a new key as its removal", async () => {
  assert.match(await sendCommand(testEnv, ana, "set env checkout A=1,B=2 --dry-run"), /Set A=“1,B=2” in/);
  assert.match(await sendCommand(testEnv, ana, "set config checkout-settings N=5 --dry-run"), /Undo: Remove N again/);
});

test("a list with spaces and slips gets its fixed command, and no read", async () => {
  const { text } = await outcomeOf(testEnv, "set resources search --limits cpu=500, memory=1gi");
  assert.match(text, /--limits cpu=500m,memory=1Gi/);
});
