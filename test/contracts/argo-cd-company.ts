// The contract tests of `rollback`, `suspend` and `sync` for each kind of owner on Argo CD, real or fake.

import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { at, type JsonObject, mapAt, textAt } from "../../src/core/json/json.ts";
import { degradedWithinMs } from "../../src/kubernetes/judges/gitops.ts";
import type { ArgoAdmin } from "../cluster/company/argo-cd.ts";
import { appNamespaceOf, imageOf, namespaces, type Release, type Workload } from "../cluster/company/argo-cd-apps.ts";
import { until } from "../cluster/until.ts";
import { adviceFor, followAdvice } from "../support/advice.ts";
import {
  approve,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
import { waitForPost } from "../support/incidents.ts";
import type { JumpClock } from "../support/jump-clock.ts";
import { ana, type BotEnv, ben } from "../support/test-env.ts";

/** The second release is out, and the CRDs are those of Argo CD 2.14. */
export interface CompanyHarness extends Pick<ArgoAdmin, "edit"> {
  readonly place: BotEnv;
  readonly clock: JumpClock;
  readonly revisions: readonly [string, string];
  get(kind: string, namespace: string, name: string): Promise<JsonObject>;
  /** Installs CRDs that know `automated.enabled`. */
  upgradeCrds(): Promise<unknown>;
  /** Stops the bot, runs `meanwhile`, and starts it again. */
  restartBot(meanwhile: () => unknown): Promise<unknown>;
}

const workloads = Object.keys(appNamespaceOf) as Workload[];
const automated = { prune: true, selfHeal: true };

export async function companyContract(t: TestContext, bed: CompanyHarness): Promise<void> {
  const { place, clock } = bed;
  const [first, second] = bed.revisions;
  const say = (command: string) => sendCommand(place, ana, command);
  const appOf = (name: Workload) => bed.get("Application", appNamespaceOf[name], name);
  const policyOf = async (name: Workload) => at(await appOf(name), "spec", "syncPolicy", "automated");
  const imageNow = async (name: Workload) =>
    textAt(
      await bed.get("Deployment", namespaces.workloads, name),
      "spec",
      "template",
      "spec",
      "containers",
      0,
      "image",
    );
  const eventually = (what: string, holds: () => Promise<boolean>) =>
    until({ what, withinMs: 60_000 }, async () => (await holds()) || undefined);
  const settlesAt = (name: Workload, release: Release) =>
    eventually(`${name} is in sync at release ${release}`, async () => {
      const app = await appOf(name);
      const isSettled = app.operation === undefined && textAt(app, "status", "sync", "status") === "Synced";
      return isSettled && (await imageNow(name)) === imageOf(name, release);
    });
  /** Returns the verb and the target of each request that it took. */
  const rollBack = async (name: Workload): Promise<readonly string[]> => {
    const steps = await followAdvice(place, `rollback retail/${name}`);
    assert.equal(await imageNow(name), imageOf(name, 1));
    return steps.slice(0, -1).map((one) => one.replace(/ production:\S+\//, " "));
  };
  const unsuspend = async (name: string) => {
    await requestAndComplete(place, ana, `unsuspend ${name}`);
    await waitForMatch(`the suspension of ${name} is over`, () => say("temp"), new RegExp(`^(?!.* ${name} on)`, "s"));
  };
  const typeAllAdvice = async (names: readonly Workload[]) => {
    for (const name of names) {
      const app = `${appNamespaceOf[name]}/application/${name}`;
      const back = name === "search" ? `${first},${first}` : first;
      const reads = [`owner retail/${name}`, `apps ${app}`];
      const changes = [
        `rollback retail/${name}`,
        `scale retail/${name} 3`,
        `sync ${app} --to ${back}`,
        `suspend ${app}`,
      ];
      const advice = new Set<string>();
      for (const command of [...reads, ...changes.map((one) => `${one} --dry-run`)])
        for (const one of await adviceFor(place, command)) advice.add(one);
      assert.ok(advice.size > 0, `${name} gets advice`);
      for (const command of advice) {
        const isRead = /^(apps|temp|history)\b/.test(command);
        const answer = await say(isRead ? command : `${command} --dry-run`);
        assert.ok(isRead ? !answer.includes("⛔") : answer.startsWith("Dry run: "), `${command}: ${answer}`);
      }
    }
  };

  await t.test("owner finds the app by its label, in a team's namespace and behind a chart", async () => {
    for (const name of ["billing", "catalog", "search"])
      assert.match(await say(`owner retail/${name}`), new RegExp(`belongs to Argo CD application ${name}\\n`));
    assert.match(await say("scale retail/billing 3"), /application billing would revert spec\.replicas/);
    const [a, b] = [first, second].map((one) => one.slice(0, 7));
    assert.match(await say("apps search"), new RegExp(`${b},${b}, ${a},${a}`));
  });

  await t.test("a sync takes one revision for each source, and a termination takes none", async () => {
    for (const [command, says] of [
      [`sync search --to ${first} for 1h`, /takes 2 revisions, one for each source/],
      [`sync catalog --to ${first},${first} for 1h`, /takes one revision/],
      [`sync search --to ${first},main for 1h`, /“main” is not a full commit hash/],
      [`sync ledger --terminate --to ${first}`, /takes no revision or duration/],
    ] as const)
      assert.match(await say(command), says);
  });

  await t.test("a freeze stops the sync of an app whose grandchild deploys there", async () => {
    const name = /fz-\w+/.exec(
      await requestAndComplete(place, ana, "freeze production/retail for 1h because of stocktaking"),
    );
    assert.match(await say("sync platform"), /stocktaking/);
    for (const command of ["sync ledger --terminate", "suspend platform"])
      assert.match(await say(command), /stocktaking/);
    await requestAndComplete(place, ana, `unfreeze ${name?.[0]}`);
  });

  await t.test(
    "Guarantee (delivery): Every command that the bot suggests for an Argo CD app or its workload is accepted",
    () => typeAllAdvice(workloads),
  );

  await t.test(
    "before Argo CD 3.1 a suspension removes the automatic sync, and the app shows as suspended",
    async () => {
      assert.deepEqual(await rollBack("billing"), []);
      assert.equal(await policyOf("billing"), undefined);
      assert.match(await say("apps"), /argocd-legacy\/billing on production\s*: suspended/);
      assert.match(await say("apps billing"), /: suspended.*Unsuspend/s);
      assert.match(await say("suspend billing"), /already suspended/);
    },
  );

  await t.test("a parent that would put the automatic sync back is suspended first", async () => {
    await bed.edit(namespaces.argo, "accounts", { spec: { syncPolicy: { automated: null } } });
    await eventually("the parent heals its child", async () => (await policyOf("accounts")) !== undefined);
    assert.deepEqual(await rollBack("accounts"), ["suspend platform for 1h"]);
    await unsuspend("accounts");
    assert.deepEqual(await policyOf("accounts"), automated);
    await unsuspend("platform");
    await settlesAt("accounts", 2);
  });

  await bed.upgradeCrds();
  await waitForMatch("the new schema is served", () => say("suspend catalog --dry-run"), /automated\.enabled/);

  await t.test("the advice holds from Argo CD 3.1 on too", () => typeAllAdvice(["accounts", "store-eu"]));

  await t.test("rollback goes through an app in any namespace, one with two sources, and a child app", async () => {
    for (const name of ["catalog", "search", "accounts"] as const) assert.deepEqual(await rollBack(name), []);
  });

  await t.test(
    "Guarantee (delivery): An app is not suspended while its ApplicationSet would undo that, and the set can be suspended first",
    async () => {
      await bed.edit(namespaces.argo, "store-eu", { spec: { syncPolicy: { automated: { enabled: false } } } });
      await eventually("the set resets its app", async () => at(await policyOf("store-eu"), "enabled") === undefined);
      assert.match(
        await say("suspend store-eu"),
        /ApplicationSet stores manages store-eu and would end its suspension/,
      );
      assert.deepEqual(await rollBack("store-eu"), ["suspend platform for 1h", "suspend stores for 1h"]);
    },
  );

  await t.test(
    "Guarantee (delivery): A stuck sync is terminated only by a request, which the audit log records",
    async () => {
      const card = await requestChange(place, ana, "sync ledger --terminate");
      assert.match(messageText(card), /Terminate the sync of .*ledger.*waiting for healthy state/s);
      await say(`cancel ${idOf(card)}`);
      assert.equal(at(await appOf("ledger"), "status", "operationState", "phase"), "Running");
      assert.deepEqual(await rollBack("ledger"), ["sync ledger --terminate"]);
      assert.match(await say("audit"), /terminate the sync of Argo CD application ledger[^.]*approved[^.]*it was done/);
      assert.match(await say("sync ledger --terminate"), /is not syncing/);
    },
  );

  await t.test("Guarantee (delivery): A sync after which the app stays Degraded is reported as failed", async () => {
    const card = await requestChange(place, ana, "sync kiosk");
    const shown = messageText(card);
    assert.match(shown, new RegExp(`operation: \\(absent\\) → sync to ${second.slice(0, 7)}\\n`));
    assert.match(shown, /Out of sync now: Deployment kiosk\..*allows only manual syncs/s);
    await approve(place, ben, card);
    const current = () => place.slack.messages(card.channel).find(({ ts }) => ts === card.ts)?.text ?? "";
    await eventually("the wait is over", async () => {
      if (textAt(await appOf("kiosk"), "status", "health", "status") === "Degraded") clock.expire(degradedWithinMs);
      return /failed/.test(current());
    });
    assert.match(await waitForCardText(place, card, /failed/), /its health is Degraded/);
    assert.deepEqual(await rollBack("kiosk"), []);
  });

  await t.test(
    "Guarantee (delivery): Suspensions of apps and ApplicationSets hold, and are put back exactly, also if the bot was down meanwhile",
    async () => {
      const healing = ["billing", "catalog", "search", "accounts", "store-eu"] as const;
      await bed.restartBot(() => clock.jump(61 * 60_000));
      // The hour of the owners is over, and their end would end the suspensions below them.
      for (const owner of ["platform", "stores"])
        await waitForPost(place, "#general", new RegExp(`${owner} stays suspended after a rollback`));
      for (const name of healing) assert.equal(await imageNow(name), imageOf(name, 1));
      for (const name of [...healing, "ledger", "stores", "platform"]) await unsuspend(name);
      for (const name of healing) {
        await settlesAt(name, 2);
        assert.deepEqual(await policyOf(name), automated);
      }
      await waitForMatch("all suspensions are over", () => say("temp"), /^(?!.*on production)/s);
      const { ignoreApplicationDifferences } = mapAt(
        await bed.get("ApplicationSet", namespaces.argo, "stores"),
        "spec",
      );
      assert.deepEqual(ignoreApplicationDifferences, [{ jsonPointers: ["/spec/source/kustomize/images"] }]);
    },
  );
}
