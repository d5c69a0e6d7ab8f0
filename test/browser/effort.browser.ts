// Browser test on phones: the words and taps of six stories, and that the bare command and the usual cards fit one screen.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Locator } from "playwright-core";
import { requestIn } from "../support/chat.ts";
import { readCsv } from "../support/csv.ts";
import { waitForVote } from "./approving.ts";
import { assertFitsScreen, countEffort, type Effort, tap } from "./effort.ts";
import { demoOnPhones } from "./phones.ts";
import type { SlackPage } from "./slack-page.ts";

const docs = readFileSync(new URL("../../docs/use/names.md", import.meta.url), "utf8");

/** The table in the docs has the expected figures. */
function assertEffort(story: string, { words, taps }: Effort): void {
  const row = docs.split("\n").find((line) => line.startsWith(`| ${story} |`)) ?? `no row for ${story}`;
  assert.ok(row.endsWith(`| ${words} | ${taps} |`), `${words} words and ${taps} taps, but the docs say: ${row}`);
}

const receiptIn = (phone: SlackPage, title: string): Locator => phone.message(title, "Its card is in");
const idIn = async (message: Locator): Promise<string> => requestIn(await message.innerText());

test("the card of an incident's rollback fits one screen", async (t) => {
  const ana = await (await demoOnPhones(t, "effort-incident"))("ana", "payments");
  await ana.type("/ops alerts");
  await tap("Declare an incident", ana.message("HighErrorRate"));
  await tap("#inc-2-checkout", ana.message("#inc-2-checkout", "Lead:"));
  await tap("Roll back to 41", ana.message("shop/checkout is failing", "Roll back to 41"));
  const id = await idIn(receiptIn(ana, "Roll back checkout"));
  await ana.openChannel("platform-approvals");
  const card = ana.message(id, "#inc-2-checkout", "Diagnosis", "Health:", "Review and approve");
  t.diagnostic(`${await assertFitsScreen(ana, "the card", card)} px`);
});

test("on a phone", async (t) => {
  const phoneOf = await demoOnPhones(t, "effort");
  const [ana, ben, finn] = [
    await phoneOf("ana", "payments"),
    await phoneOf("ben", "general"),
    await phoneOf("finn", "platform-approvals"),
  ];
  const assertCardFits = async (name: string, ...texts: readonly string[]): Promise<void> => {
    const card = finn.message(...texts, "Health:", "Review and approve");
    t.diagnostic(`${name}: ${await assertFitsScreen(finn, name, card)} px`);
  };
  const approveFromMessage = async (phone: SlackPage, id: string): Promise<Effort> => {
    await phone.openDirect();
    const call = phone.message(id, "Review and approve");
    await phone.step("the direct message", () => call.waitFor());
    return countEffort(phone, async () => {
      await tap("Review and approve", call);
      await phone.step("the approval form", () => phone.modal.getByText("Deny", { exact: true }).waitFor());
      await tap("Approve", phone.modal);
      await phone.modal.filter({ hasNotText: "is recorded" }).waitFor({ state: "hidden" });
    }).finally(() => waitForVote(phone));
  };

  await t.test("the bare command fits one screen, and its last button leads to all commands", async () => {
    await ana.type("/ops ");
    const intro = ana.message("Changes need approval");
    t.diagnostic(`the bare command: ${await assertFitsScreen(ana, "the bare command", intro)} px`);
    await tap("What can I ask?", intro);
    await ana.message("All commands").waitFor();
  });

  await t.test("the developer finds the cause in plain words", async () => {
    const dev = await phoneOf("dev", "general");
    const effort = await countEffort(dev, async () => {
      await dev.type("/ops why is my pod failing");
      await dev.step("the cause", () => dev.message("PAYMENTS_API_VERSION is not set").waitFor());
    });
    assertEffort("developer: the cause", effort);
    await dev.page.close();
  });

  await t.test("on call goes from the alert to the rollback, and two approve from their direct messages", async () => {
    const effort = await countEffort(ana, async () => {
      await ana.type("/ops alerts");
      await tap("Why?", ana.message("HighErrorRate"));
      await tap("Roll back to 41", ana.message("Revision 42 ends with exit code 1", "Roll back to 41"));
      await ana.step("the receipt", () => ana.message("the rollback of checkout. Two must agree.").waitFor());
    });
    assertEffort("on call: from the alert to a verified rollback", effort);
    const id = await idIn(receiptIn(ana, "Roll back checkout"));
    await assertCardFits("the rollback with its finding", id, "Diagnosis");
    assertEffort("approver: approve", await approveFromMessage(ben, id));
    await assertCardFits("the rollback after a vote", id, "Diagnosis", "@ben approved");
    assertEffort("approver: approve", await approveFromMessage(finn, id));
    await finn.openChannel("platform-approvals");
    await ana.step("the result", () => ana.message(id, "is done and verified").waitFor());
  });

  await t.test("the developer sets one variable, and an approver denies it from the direct message", async () => {
    const dev = await phoneOf("dev", "general");
    const effort = await countEffort(dev, async () => {
      await dev.type("/ops set env payments PAYMENTS_API_VERSION=2");
      await dev.step("the variable", () => receiptIn(dev, "PAYMENTS_API_VERSION=2").waitFor());
    });
    assertEffort("developer: one variable", effort);
    const id = await idIn(receiptIn(dev, "PAYMENTS_API_VERSION=2"));
    await assertCardFits("set env", id, "PAYMENTS_API_VERSION=2 (new)");
    // Three of the four approvers get a direct message, and who they are changes daily.
    await Promise.all([ben.openDirect(), finn.openDirect()]);
    const [name, approver] = await Promise.any(
      Object.entries({ ben, finn }).map(async ([name, phone]) => {
        await phone.message(id, "Review and approve").waitFor();
        return [name, phone] as const;
      }),
    );
    const denial = await countEffort(approver, async () => {
      await tap("Deny", approver.message(id, "Review and approve"));
      await approver.modal.locator("textarea").click();
      await approver.step("the denial", () => approver.page.keyboard.type("not now"));
      await approver.page.getByTestId("modal-submit").click();
      await dev.step("the denial is told", () => dev.message(id, "was denied").waitFor());
    });
    assertEffort("approver: deny", denial);
    // The channel is public, so the whole message about a variable goes to the requester alone.
    await dev.openDirect();
    await dev.step("the reason", () => dev.message(`Denied by ${name}`, "not now").waitFor());
    await waitForVote(approver);
    await finn.openChannel("platform-approvals");
    await dev.page.close();
  });

  await t.test("the cards of restart, scale and set image fit one screen", async () => {
    await ben.openChannel("general");
    for (const [command, title, heading] of [
      ["restart cart", "Restart cart", "Restart cart"],
      ["scale search 4", "Scale search", "Scale search"],
      ["set image search search=registry.acme.example/shop/search:v1.20.0", "Set search", "Release search v1.20.0"],
    ] as const) {
      await ben.type(`/ops ${command} because the sale begins at noon`);
      await assertCardFits(title, heading, await idIn(receiptIn(ben, title)));
    }
  });

  await t.test("the data engineer goes from the list to the re-run", async () => {
    const dev = await phoneOf("dev", "general");
    const effort = await countEffort(dev, async () => {
      await dev.type("/ops spark list");
      await dev.step("the list", () => dev.message("orders-rollup", "Why?").waitFor());
      await tap("Why?", dev.message("orders-rollup", "Why?"));
      await tap("Re-run with 2g overhead", dev.message("executors were killed", "Re-run with 2g overhead"));
      await dev.step("the re-run", () => receiptIn(dev, "Re-run Spark application").waitFor());
    });
    assertEffort("data engineer: from a failure to the re-run", effort);
    await dev.page.close();
  });

  await t.test("the auditor asks with dates, and gets the file", async () => {
    const eve = await phoneOf("eve", "general");
    // The day before is in the past in every time zone.
    const since = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);
    const effort = await countEffort(eve, async () => {
      await eve.type(`/ops who approved what since ${since}`);
      await eve.step("who approved", () => eve.message("ben and finn approved").waitFor());
      await tap("Get as CSV", eve.message("ben and finn approved"));
      await eve.message("audit.csv").waitFor();
    });
    assertEffort("auditor: who approved what, as a file", effort);
    await eve.openDirect();
    const link = eve.page.getByTestId("messages").getByRole("link", { name: /^Download .*\.csv$/ });
    const url = await eve.step("the file", () => link.evaluate((anchor) => String(anchor.href)));
    const rows = readCsv(await (await eve.page.request.get(url)).text());
    assert.match(rows.map((row) => row.join(" ")).join("\n"), /ana .*rollback .*checkout.*ben .*finn .*done/);
    await eve.page.close();
  });

  await t.test("on call hears that it is better where she asked", async () => {
    const better = ana.message(/@ana (?:Better|Errors)/, "Roll back checkout");
    await ana.step("it is better", () => better.waitFor({ timeout: 120_000 }));
  });
});
