// Tests one bot on all the real programs of an ordinary company, where the features meet.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startCompany } from "../cluster/company/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { adviceFor, followAdvice } from "../support/advice.ts";
import { sendCommand } from "../support/chat.ts";
import { ana } from "../support/test-env.ts";

test("an ordinary company", async (t) => {
  const { cluster, place, trino } = await startCompany(t);
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  const saysSoon = (command: string, wanted: RegExp) =>
    until({ what: command, withinMs: 120_000, everyMs: 1_000 }, async () => {
      const answer = (await sendCommand(place, ana, command)).replaceAll(/\s+/g, " ");
      assert.match(answer, wanted);
      return answer;
    });
  /** Presses the button of the diagnosis, and does what its refusals advise. Returns the requests that it took. */
  const fixAsOffered = async (target: string) => {
    const advice = await adviceFor(place, `diagnose ${target}`);
    const fix = advice.find((one) => /^(rollback|abort|undo) /.test(one)) ?? assert.fail(advice.join("\n"));
    return followAdvice(place, fix);
  };

  await t.test("a bad release behind a stuck sync is diagnosed, and the offered fix ends it", async () => {
    await saysSoon("diagnose retail/ledger", /is failing.*ledger:v2-missing/);
    assert.match((await fixAsOffered("retail/ledger")).join("\n"), /--terminate\nrollback /);
    assert.match(await admin("-n", "retail", "get", "deploy/ledger", "-o=jsonpath={..image}"), /ledger:v1$/);
    await saysSoon("diagnose retail/ledger", /looks well/);
  });

  await t.test("a Rollout's bad canary fires an alert about its pod, and the offered fix ends it", async () => {
    await admin("-n", "releases", "set", "image", "deploy/ranking", "*=registry.test/ranking:v2-broken");
    assert.doesNotMatch(await saysSoon("alerts", /pod ranking-\w+-\w+ in releases/), /kube-state-metrics/);
    await saysSoon("diagnose releases/ranking --why", /is failing.*KubePodCrashLooping fires for pod ranking/);
    await saysSoon("diagnose production:", /ranking/);
    assert.doesNotMatch(await saysSoon("status releases/", /ranking/), /✅/);
    await fixAsOffered("releases/ranking");
    await saysSoon("alerts", /^(?!.*pod ranking)/);
  });

  await t.test("a value reaches a subchart, and the release's workloads stay well", async () => {
    await followAdvice(place, "helm upgrade web --set sessions.size=large -n shop");
    assert.equal(await admin("-n", "shop", "get", "configmap/web-sessions", "-o=jsonpath={.data.size}"), "large");
    await saysSoon("diagnose shop/web-store", /looks well/);
  });

  await t.test("search finds a part of a word in OpenSearch, and queries lists what Trino runs", async () => {
    await saysSoon("search API_VERS shop/", /PAYMENTS_API_VERSION/);
    const id = await trino.submit("SELECT * FROM TABLE(sequence(start => 1, stop => 20000000))");
    await saysSoon("queries", new RegExp(id));
  });
});
