// Checks the fake Alertmanager's behaviour against a real one: the same queries, silences and errors.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { loadFake } from "../../../demo/fakes/index.ts";
import type { EffectChange } from "../../../src/core/records/plan.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { effects } from "../../../src/integrations/alertmanager/effects.ts";
import { readMatchers } from "../../../src/integrations/alertmanager/matchers.ts";
import type { Alertmanager } from "../../../src/integrations/alertmanager/port.ts";
import { system } from "../../../src/integrations/alertmanager/system.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";
import { startAlertmanager } from "./server.ts";

const settings = { longestSilenceMs: 86_400_000 };

const real = async (t: TestContext): Promise<Alertmanager> => {
  const base = await startAlertmanager(t);
  return system.open(
    new JsonApi({ system: "Alertmanager", base, headers: { accept: "application/json" }, privateAddresses: true }),
    settings,
  );
};

const fakeSystem = async (t: TestContext): Promise<Alertmanager> =>
  portOf(t, system, await serveFake(t, await loadFake(system)), { settings });

async function firing(port: Alertmanager, text: string): Promise<readonly string[] | string> {
  const matchers = readMatchers(text);
  assert.ok(!isRefusal(matchers));
  const found = await port.alerts(matchers);
  return isRefusal(found) ? found.message : found.map(({ labels, state }) => `${labels.alertname} ${state}`).sort();
}

const change = (effect: string, on: string, input: EffectChange["input"]): EffectChange => ({
  kind: "effect",
  system: "alertmanager",
  effect,
  on,
  input,
  before: null,
});

for (const [name, open] of [
  ["Debian's Alertmanager", real],
  ["its stand-in", fakeSystem],
] as const)
  test(`${name} shows alerts, judges matchers, and keeps a silence by its request`, async (t) => {
    const port = await open(t);
    assert.equal(await system.examine(port), null);
    const both = ["HighErrorRate active", "SlowRequests inhibited"];
    assert.deepEqual(await firing(port, "service=checkout"), both);
    assert.deepEqual(await firing(port, 'service="checkout", severity=~"crit.*"'), ["HighErrorRate active"]);
    assert.deepEqual(await firing(port, "service=checkout severity!=critical"), ["SlowRequests inhibited"]);
    assert.match(String(await firing(port, "service=~(")), /can't read these matchers: error parsing regexp/);

    const { open: effect, temporary } = effects(port);
    const input = { for: "2h", by: "ana", why: "a \\ “release”" };
    const made = effect(change("silence", 'service="checkout", severity=~"crit.*"', input), "r-abc1234-0");
    assert.equal(await made?.readState(), "undone");
    assert.deepEqual(await made?.send(5_000, Date.now()), { kind: "done" });
    assert.equal(await made?.readState(), "done");
    assert.deepEqual(await firing(port, "service=checkout"), ["HighErrorRate silenced", "SlowRequests inhibited"]);
    const things = await temporary?.();
    assert.ok(things !== undefined && !isRefusal(things));
    assert.deepEqual(
      things.map(({ id, what }) => [id, what]),
      [["r-abc1234", 'Silence of service="checkout", severity=~"crit.*" by ana']],
    );

    const all = await port.silences();
    const silence = isRefusal(all) ? undefined : all.find(({ key }) => key === "r-abc1234-0");
    assert.equal(silence?.why, input.why);
    const ended = effect(change("end", "silence r-abc1234", { id: silence?.id ?? "" }), "r-abc1235-0");
    assert.equal(await ended?.readState(), "undone");
    assert.deepEqual(await ended?.send(5_000, Date.now()), { kind: "done" });
    assert.deepEqual(await ended?.readState(), { stays: "the silence is over" });
    // Nor is it made again.
    assert.equal(await made?.readState(), "other");
    assert.deepEqual(await firing(port, "service=checkout"), both);

    const wrong = effect(change("silence", 'service="checkout", pod=~"("', input), "r-abc1236-0");
    const sent = await wrong?.send(5_000, Date.now());
    assert.match(
      sent?.kind === "refused" ? sent.refusal.message : "",
      /says no: .*silence invalid.*error parsing regexp/,
    );
  });
