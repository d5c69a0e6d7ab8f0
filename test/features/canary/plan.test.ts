// Tests what `canary` refuses, what its approval covers, and when a step passes.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { galleryRoute, meshDefinitions, storefront } from "../../../demo/cluster/seed/storefront.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { judgeTraffic } from "../../../src/features/canary/verdict.ts";
import { openVerbHarness, type VerbHarness } from "../../commands/harness.ts";

const to = (host: string, subset?: string) => ({ destination: { host, ...(subset && { subset }) }, weight: 1 });

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness({}, [
    ...[...meshDefinitions(), ...storefront("readers"), galleryRoute("half", 50)],
    galleryRoute("three", 0, { route: ["v1", "v2", "v3"].map((subset) => to("gallery", subset)) }),
    galleryRoute("mixed", 0, { route: [to("gallery"), to("gallery", "v3")] }),
    galleryRoute("abroad", 0, { route: [to("gallery"), to("gallery.shop")] }),
  ]);
});
after(() => bench.close());

async function planned(command: string) {
  const plan = await bench.plan(command);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}

test("Guarantee (delivery): The bot refuses a canary that it can't measure", async () => {
  for (const [command, says] of [
    ["canary storefront/gallery v3", /has no rule with “v3”/],
    ["canary storefront/three v2", /exactly one other backend/],
    ["canary storefront/mixed gallery", /selects 2 workloads/],
    ["canary storefront/mixed v3", /No DestinationRule/],
    ["canary storefront/abroad gallery.shop", /not a Service with a selector in storefront/],
    ["canary storefront/half v2 --steps 50,100", /already gets 50%/],
    ["canary storefront/gallery v2 --steps 50,10", /rising/],
    ["canary storefront/gallery v2 --every 1s", /from 10s to 1h/],
    ["canary storefront/gallery v2 --max-errors 0.05", /with its sign/],
  ] as const) {
    const plan = await bench.plan(command);
    assert.match(isRefusal(plan) ? plan.message : "planned", says, command);
  }
});

test("a canary's later steps and its limits are part of what is approved", async () => {
  const flags = ["", "--steps 10,25,90,100", "--every 1m", "--max-errors 2%", "--min-requests 1"];
  const plans = await Promise.all(flags.map((flag) => planned(`canary storefront/gallery v2 ${flag}`)));
  assert.equal(new Set(plans.map(({ digest }) => digest)).size, flags.length);
});

test("Guarantee (delivery): A canary step never passes early, without metrics or with too few requests", async () => {
  const canary = (await planned("canary storefront/gallery v2")).end?.canary;
  assert.ok(canary !== undefined);
  for (const [served, expected] of [
    [{ count: 100, errors: 0.01 }, "wait pass fail"],
    [{ count: 100, errors: 0.011 }, "fail fail fail"],
    [{ count: 99.9, errors: 0 }, "wait wait fail"],
    ["No data.", "wait wait fail"],
  ] as const) {
    const kinds: string[] = [4, 5, 7].map(
      (minutes) => judgeTraffic(canary, { writtenAt: 0, countsFrom: 0, now: minutes * 60_000 }, served).kind,
    );
    assert.equal(kinds.join(" "), expected);
  }
});
