// Tests one bot on all the real programs of an ordinary company, where the features meet.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { watchAccount, watchesSection, watchRules } from "../../demo/watches.ts";
import { watchReads } from "../../src/cli/rbac/verbs.ts";
import { watchAccountObjects } from "../../src/kubernetes/rbac-watches.ts";
import { startCompany } from "../cluster/company/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { adviceFor, followAdvice } from "../support/advice.ts";
import { approve, messageText, sendCommand, waitForCardText } from "../support/chat.ts";
import { ana, ben } from "../support/test-env.ts";

const withWatches = (config: string): string =>
  `${config.replace("  rules:\n", `  rules:\n${watchRules("groups: engineers")}`)}accounts:\n${watchAccount}${watchesSection}`;

test("an ordinary company", async (t) => {
  const { cluster, place, trino } = await startCompany(t, withWatches);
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

  await t.test(
    "a bad release in a watched namespace is posted once, is rolled back from there, and turns green",
    async () => {
      const { slack } = place;
      const rights = { apiVersion: "v1", kind: "List", items: watchAccountObjects(watchReads(), null) };
      await output(cluster.kubectlWithInput("admin", JSON.stringify(rights), "apply", "-f", "-"));
      await createNamespace(cluster, "sales");
      await admin("-n", "sales", "create", "deployment", "cart", "--image=registry.test/cart:v1", "--replicas=2");
      await admin("-n", "sales", "rollout", "status", "deploy/cart", "--timeout=60s");
      // The bot caches the list of namespaces for two seconds.
      await saysSoon("status sales/", /^(?!.*There is no namespace)/);
      await slack.as(ana).command("#shop", "/ops", "watch sales/ --topics problems");
      const problems = () => slack.messages("#shop").filter(({ text }) => text.includes("sales/cart"));

      await admin("-n", "sales", "set", "image", "deploy/cart", "*=registry.test/cart:v2-broken");
      const posted = await slack.waitUntil(() => problems()[0], "the problem in #shop", 30_000);
      assert.match(
        messageText(posted),
        /sales\/cart is failing.*Revision 2 ends with exit code 1.*cart:v1 → cart:v2-broken/s,
      );

      const fix =
        pressablesOf(posted.blocks).find(({ value }) => value.includes("rollback")) ?? assert.fail(posted.text);
      await slack.as(ana).click({ channel: posted.channel, ts: posted.ts }, fix.id);
      const card = await place.card(({ text }) => /cart.*waits to be approved/.test(text));
      await approve(place, ben, card);
      await waitForCardText(place, card, /is done and verified/);
      assert.match(await admin("-n", "sales", "get", "deploy/cart", "-o=jsonpath={..image}"), /cart:v1$/);

      const green = await slack.waitUntil(
        () => problems().find(({ text }) => /^Over after/.test(text)),
        "green",
        60_000,
      );
      assert.equal(green.ts, posted.ts);
      assert.equal(problems().filter(({ text }) => /exit code/.test(text)).length, 1);
    },
  );
});
