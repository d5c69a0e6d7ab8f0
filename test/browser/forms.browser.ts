// Browser test at a phone's width: `rollback` and `grant` are requested through their forms' pickers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { demoOnPhones } from "./phones.ts";
import { signIn } from "./signing-in.ts";

test("a rollback and a grant need no more than their verb", async (t) => {
  const ana = await (await demoOnPhones(t, "forms"))("ana", "general");
  const { modal, page } = ana;
  const field = (name: string) => modal.locator(`[data-block-id="${name}"]`);
  const pick = async (name: string, typed: string, option: RegExp): Promise<void> => {
    await field(name).getByRole("combobox").click();
    await page.keyboard.type(typed);
    await field(name).getByRole("option", { name: option }).click();
  };
  await ana.step("the picker lists the workloads", async () => {
    await ana.type("/ops rollback ");
    await field("target").getByRole("combobox").click();
    await field("target")
      .getByRole("option", { name: /shop\/checkout/ })
      .waitFor();
    const box = await field("target").getByRole("listbox").boundingBox();
    assert.ok(box !== null && box.x >= 0 && box.x + box.width <= 390);
  });
  await ana.step("the target brings its revisions", async () => {
    await pick("target", "check", /shop\/checkout/);
    await field("to").locator("select").selectOption("41");
    await field("reason").locator("input").fill("it crashes");
  });
  await ana.step("the rollback is requested", async () => {
    await page.getByTestId("modal-submit").click();
    await modal.filter({ hasText: /from revision 42 to 41/ }).waitFor();
  });
  await ana.closeModal();
  await signIn(ana, "Ana");
  await ana.step("a wrong length is refused, and the input stays", async () => {
    await ana.type("/ops grant ");
    await field("role").locator("select").selectOption("read-logs");
    await pick("on", "data", /data on production/);
    await pick("for", "9h", /^9h/);
    await page.getByTestId("modal-submit").click();
    await modal.filter({ hasText: "9h is too long" }).waitFor();
    assert.equal(await field("on").getByRole("combobox").inputValue(), "data on production");
  });
  await ana.step("the grant is requested", async () => {
    await pick("for", "", /30 minutes/);
    await page.getByTestId("modal-submit").click();
    await modal.filter({ hasText: /read-logs in data on production for 30m/ }).waitFor();
  });
});
