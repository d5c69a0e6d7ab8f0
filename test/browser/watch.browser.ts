// Browser test on a phone: a watching channel shows a bad release, which is rolled back from that message.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";

test("a bad release appears in #shop with its cause, is rolled back from that message, and turns green", async (t) => {
  const phoneOf = await demoOnPhones(t, "watch");
  const ana = await phoneOf("ana", "shop");
  const messages = ana.page.getByTestId("messages");
  const look = (step: string, ...texts: (string | RegExp)[]) =>
    ana.step(step, async () => {
      await ana.message(...texts).waitFor({ timeout: 180_000 });
      await ana.message(...texts).evaluate((element) => element.scrollIntoView());
      assert.equal(await messages.evaluate((all) => all.scrollWidth - all.clientWidth), 0, "wider than the phone");
      return ana.message(...texts);
    });

  await ana.type("/ops watch shop");
  await look("the watch", "now watches");
  const cause = /Revision 42 ends with exit code 1.*PAYMENTS_API_VERSION is not set/;
  const problem = await look("the problem", "shop/checkout is failing", cause, "Mute");
  const ts = await problem.getAttribute("data-ts");

  await problem.getByRole("button", { name: "Roll back to 41" }).click();
  const requested = await look("the request", "Roll back checkout", "Two must agree");
  const [request] = /r-[0-9a-z]{7}/.exec(await requested.innerText());
  for (const name of ["ben", "finn"] as const) await approve(await phoneOf(name, "platform-approvals"), request);
  await look("it is done", request, "is done and verified");

  const over = await look("it is over", /Over after \d+m/, cause);
  assert.equal(await over.getAttribute("data-ts"), ts, "the same message");
  assert.match(await over.innerText(), /✅/);
  assert.equal(await over.getByRole("button", { name: "Roll back to 41" }).count(), 0);
  assert.equal(await ana.message("shop/checkout is failing").count(), 0, "no message is still red");
});
