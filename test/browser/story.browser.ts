// Browser test of the main scenario on the installed package: one person requests a change and two approve it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Locator } from "playwright-core";
import { approve, cardOf, openCard, submitVote } from "./approving.ts";
import type { SlackPage } from "./slack-page.ts";
import { type BrowserEnv, openBrowserEnv } from "./story.ts";

let stage: BrowserEnv;
before(async () => {
  stage = await openBrowserEnv();
});
after(async () => {
  await stage?.close();
});

test("a newcomer is greeted, and a rollback is asked for, countersigned by two, carried out and recorded", async () => {
  const slackPage = await stage.slackPage("story", "ana");
  const { page } = slackPage;
  await slackPage.step("the page greets with the first things to type", async () => {
    for (const step of ["step-1", "step-2", "step-3"]) await page.getByTestId(step).waitFor();
    await slackPage.closeGreeting();
  });
  await slackPage.step("ana sees what is wrong with checkout", async () => {
    await slackPage.openChannel("payments");
    await slackPage.type("/ops status checkout");
    const answer = slackPage.message("production:shop/checkout", "checkout:v2.42.0", "3 of 4 pods ready");
    await answer.getByRole("button", { name: "Why?" }).waitFor();
  });
  const request = await slackPage.step("ana asks for the way back", async () => {
    await slackPage.type("/ops rollback checkout because checkout fails since 42");
    const answer = slackPage.message("to approve the rollback of checkout. Two must agree.");
    await answer.waitFor();
    return requestIn(answer);
  });
  await slackPage.step("ana can not approve her own request", async () => {
    await slackPage.openChannel("platform-approvals");
    await cardOf(slackPage, request).getByText("Review and approve").click();
    await slackPage.modal.getByText(`You can't approve ${request}: you requested it.`).waitFor();
    await slackPage.closeModal();
  });
  await slackPage.step("ben's home shows what waits for him", async () => {
    await slackPage.be("ben");
    await slackPage.openHome();
    const home = page.getByTestId("home");
    await home.getByText("Waiting for me").waitFor();
    await home.getByText(request).waitFor();
    await home.getByText(/Roll back checkout .* 42 to 41/).waitFor();
  });
  await slackPage.step("ben reads what exactly he would approve", async () => {
    await slackPage.openChannel("platform-approvals");
    await openCard(slackPage, request);
    assert.equal(await page.getByTestId("modal-title").textContent(), `Approve ${request}`);
    const text = await textOf(slackPage.modal);
    assert.match(text, /Roll back checkout in shop on production from revision 42 to 41/);
    assert.match(text, /checkout:v2\.42\.0 →\s+v2\.41\.3/);
    assert.doesNotMatch(text, /sha256:/);
    assert.match(text, /checkout fails since 42/);
    // What is approved is in sight at once, not scrolled away.
    assert.ok(await isInSight(slackPage.modal.getByText("Roll back checkout in shop").first()));
    await slackPage.modal.getByRole("button", { name: "Details" }).click();
    await slackPage.modal.getByText(/sha256:[0-9a-f]{64}/).waitFor();
  });
  await slackPage.step("ben approves, and one is still needed", async () => {
    await submitVote(slackPage);
    await cardOf(slackPage, request).getByText("Waiting for 1 approval from payments-leads or platform").waitFor();
  });
  await slackPage.step("finn approves, and it rolls back with its progress shown", async () => {
    await slackPage.be("finn");
    await slackPage.openChannel("platform-approvals");
    await approve(slackPage, request);
    await cardOf(slackPage, request)
      .getByText(/▰{7}▱{3} 3\/4/)
      .waitFor();
  });
  await slackPage.step("the card says done and verified", async () => {
    await cardOf(slackPage, request).getByText("Done and verified").waitFor({ timeout: 30_000 });
    const card = await textOf(cardOf(slackPage, request));
    assert.match(card, /@ben approved/);
    assert.match(card, /@finn approved/);
  });
  await slackPage.step("checkout is well again", async () => {
    await slackPage.be("ana");
    await slackPage.openChannel("payments");
    await slackPage.type("/ops status checkout");
    await slackPage.message("production:shop/checkout", "checkout:v2.41.3", "4 of 4 pods ready").waitFor();
  });
  await slackPage.step("the audit channel holds every step", async () => {
    await slackPage.be("eve");
    await slackPage.openChannel("countersign-audit");
    await slackPage.message("request.created", request).getByTestId("replies").click();
    const thread = page.getByTestId("thread-messages");
    await thread.getByText("execution.ended").waitFor();
    assert.deepEqual(codesIn(await textOf(thread)), [
      "request.created",
      "request.posted",
      "vote.refused",
      "vote.cast",
      "vote.cast",
      "request.approved",
      "execution.claimed",
      "write.intended",
      "write.done",
      "execution.verified",
      "execution.ended",
    ]);
  });
});

test("slash commands are completed as one types", async () => {
  const slackPage = await stage.slackPage("completion", "ana");
  await slackPage.closeGreeting();
  await slackPage.step("the verbs that begin with ro are offered", async () => {
    await slackPage.openChannel("payments");
    await slackPage.page.getByTestId("compose").click();
    await slackPage.page.keyboard.type("/ops ro");
    await slackPage.page.getByTestId("completion-option").filter({ hasText: "rollback" }).first().waitFor();
  });
});

test("an approver on a phone reads a change and countersigns it", async () => {
  const asker = await stage.slackPage("phone-asker", "dev");
  await asker.closeGreeting();
  const request = await asker.step("dev asks for another number of replicas", async () => {
    await asker.openChannel("payments");
    await asker.type("/ops scale search 3 because the sale begins at noon");
    const answer = asker.message("Scale search", "Two must agree");
    await answer.waitFor();
    return requestIn(answer);
  });
  const phone = await stage.slackPage("phone", "chloe", "phone");
  await phone.closeGreeting();
  await phone.step("chloe sees on her phone what is wrong", async () => {
    await phone.openChannel("payments");
    await phone.type("/ops status shop");
    await phone.message("production:shop").waitFor();
  });
  await phone.step("chloe reads the card", async () => {
    await phone.openChannel("platform-approvals");
    await cardOf(phone, request).waitFor();
    await assertNoSideways(phone);
  });
  await phone.step("chloe reads the form", async () => {
    await openCard(phone, request);
    await assertNoSideways(phone);
  });
  await phone.step("chloe approves", async () => {
    await submitVote(phone);
  });
  await asker.step("finn approves too, and it is done", async () => {
    await asker.be("finn");
    await asker.openChannel("platform-approvals");
    await approve(asker, request);
    await cardOf(asker, request).getByText("Done and verified").waitFor({ timeout: 30_000 });
  });
});

test("a manifest goes through the form, with a diff of every object before anybody votes", async () => {
  const slackPage = await stage.slackPage("apply", "ana");
  await slackPage.closeGreeting();
  await slackPage.step("the form asks for a manifest", async () => {
    await slackPage.openChannel("payments");
    await slackPage.type("/ops apply");
    await slackPage.modal.waitFor();
    const manifest = slackPage.modal.locator('[data-block-id="manifest"] textarea');
    await manifest.fill(
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: banner\n  namespace: shop\ndata:\n  text: closed on Sunday\n",
    );
    await slackPage.modal.locator('[data-block-id="reason"] input').fill("the shop is closed on Sunday");
  });
  const request = await slackPage.step("the request is asked for", async () => {
    await slackPage.page.getByTestId("modal-submit").click();
    await slackPage.modal.getByText("Two must agree").waitFor();
    const id = await requestIn(slackPage.modal);
    await slackPage.closeModal();
    return id;
  });
  for (const name of ["ben", "finn"] as const)
    await slackPage.step(`${name} approves it`, async () => {
      await slackPage.be(name);
      await slackPage.openChannel("platform-approvals");
      await approve(slackPage, request);
    });
  await slackPage.step("it is applied", async () => {
    await cardOf(slackPage, request).getByText("Done and verified").waitFor({ timeout: 30_000 });
    await slackPage.type("/ops get configmap/banner -n shop");
    await slackPage.message("banner").waitFor();
  });
});

async function textOf(of: Locator): Promise<string> {
  return (await of.textContent()) ?? "";
}

/** The id of the request that an answer names. */
async function requestIn(answer: Locator): Promise<string> {
  const id = /r-[a-z0-9]{7}/.exec(await textOf(answer))?.[0];
  assert.ok(id, "the answer names the request");
  return id;
}

/** Event codes in the order they stand, each line once. */
function codesIn(text: string): readonly string[] {
  return [...text.matchAll(/([a-z]+\.[a-z-]+) #\d+/g)].map((match) => match[1] ?? "");
}

async function isInSight(of: Locator): Promise<boolean> {
  return of.evaluate((element) => {
    const { top, bottom } = element.getBoundingClientRect();
    return top >= 0 && bottom <= element.ownerDocument.documentElement.clientHeight;
  });
}

/** Nothing makes the page itself wider than the phone. */
async function assertNoSideways(slackPage: SlackPage): Promise<void> {
  const wide = await slackPage.page.locator("html").evaluate((element) => element.scrollWidth - element.clientWidth);
  assert.ok(wide <= 0, `the page is ${wide} pixels wider than the screen`);
}
