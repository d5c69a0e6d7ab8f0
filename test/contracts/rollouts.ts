// The contract tests of the Argo Rollouts verbs through the whole bot, on the fake or the real controller.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { releaseOf, rollout } from "../../demo/cluster/seed/rollouts.ts";
import { selectorOf, service } from "../../demo/cluster/seed/workload.ts";
import { rolloutTimeoutMs } from "../../src/changes/drafts/change.ts";
import { at, type Json, textAt } from "../../src/core/json/json.ts";
import type { Clock } from "../../src/core/ports/clock.ts";
import { until } from "../cluster/until.ts";
import { objectOf } from "../support/backup-tools.ts";
import {
  approve,
  messageText,
  oneApproval,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { viewBinding } from "../support/linked.ts";
import { ana, type BotEnv, ben } from "../support/test-env.ts";

export const namespace = "releases";

export interface RolloutHarness {
  readonly place: BotEnv;
  put(object: JsonObject): unknown;
  edit(kind: string, name: string, patch: JsonObject): unknown;
  get(kind: string, name: string): Promise<Json>;
  /** Names of its pods that are not being deleted. */
  pods(name: string): Promise<readonly string[]>;
  /** Installs a Rollout under an autoscaler, with a Deployment in its `workloadRef`. */
  migrate(name: string, deployment: string): unknown;
  stopController(): unknown;
  /** Lets the bot's deadline for a result pass. */
  readonly expire: () => void;
}

/** As Argo's own role for viewers: without the status subresource. */
export function viewers(group: string): readonly JsonObject[] {
  const apiGroup = "rbac.authorization.k8s.io";
  const rules = [{ apiGroups: ["argoproj.io"], resources: ["rollouts"], verbs: ["get", "list", "watch"] }];
  return [
    viewBinding(group, namespace),
    objectOf(apiGroup, `${namespace}/Role/rollouts`, { rules }),
    objectOf(apiGroup, `${namespace}/RoleBinding/rollouts`, {
      roleRef: { apiGroup, kind: "Role", name: "rollouts" },
      subjects: [{ apiGroup, kind: "Group", name: group }],
    }),
  ];
}

/** The tier's usual clock, on which a test can end the wait for a result. */
export function expiringClock(): { readonly clock: Clock; readonly expire: () => void } {
  const base = new JumpClock();
  const over = new AbortController();
  const wait: Clock["wait"] = (ms, signal) =>
    base.wait(ms, ms === rolloutTimeoutMs && signal !== undefined ? AbortSignal.any([signal, over.signal]) : signal);
  return { clock: { now: () => base.now(), wait }, expire: () => over.abort() };
}

export const livingPods = (pods: readonly Json[], of: string): readonly string[] =>
  pods
    .filter((pod) => at(pod, "metadata", "deletionTimestamp") === undefined)
    .map((pod) => textAt(pod, "metadata", "name"))
    .filter((name) => name.startsWith(`${of}-`));

/** The contract has more commands and votes in a minute than one person may send. */
export const contractConfig = (text: string): string =>
  `${oneApproval(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;

export const ended = /is done and verified|failed|not confirmed|interrupted/;

/** Approves the command, and waits until its card shows the Rollout at a pause. It must not end before that. */
export async function atPause(place: BotEnv, command: string, name: string) {
  const card = await requestChange(place, ana, command);
  await approve(place, ben, card);
  const now = await until({ what: `${command} waits`, withinMs: 60_000 }, async () => {
    const shown = place.slack.messages(card.channel).find(({ ts }) => ts === card.ts);
    const isThere = shown !== undefined && messageText(shown).includes(`Rollout ${name} waits at a pause`);
    return isThere || ended.test(shown?.text ?? "") ? shown : undefined;
  });
  assert.doesNotMatch(now.text, ended, messageText(now));
  return card;
}

export async function rolloutContract(t: TestContext, bed: RolloutHarness): Promise<void> {
  const { place } = bed;
  const done = async (command: string, says: RegExp) => {
    const card = await requestAndComplete(place, ana, `${command} -n ${namespace}`, ended);
    assert.match(card, /is done and verified/);
    assert.match(card, says);
  };
  const status = async (name: string, field: string) => at(await bed.get("Rollout", name), "status", field);
  const reaches = (name: string, phase: string, from?: Json) =>
    until({ what: `${name} is ${phase}`, withinMs: 60_000 }, async () => {
      const now = at(await bed.get("Rollout", name), "status");
      assert.ok(at(now, "phase") === phase && at(now, "currentPodHash") !== from, JSON.stringify(now));
      return true;
    });
  const release = async (name: string, tag: string, kind = "Rollout") => {
    const from = await status(name, "currentPodHash");
    await bed.edit(kind, name, { spec: { template: releaseOf(name, tag) } });
    await reaches(name, "Paused", from);
  };
  const image = async (kind: string, name: string) =>
    textAt(await bed.get(kind, name), "spec", "template", "spec", "containers", 0, "image");

  const blueGreen = { activeService: "blue", autoPromotionEnabled: false };
  const spec = { replicas: 0, selector: { matchLabels: selectorOf("blue") }, template: releaseOf("blue", "v1") };
  const workloadRef = { apiVersion: "apps/v1", kind: "Deployment", name: "blue" };
  await bed.put(service({ namespace, name: "blue" }));
  await bed.put(objectOf("apps", `${namespace}/Deployment/blue`, { spec }));
  await bed.put(rollout("blue", { replicas: 1, workloadRef, strategy: { blueGreen } }));
  await bed.put(rollout("web", { template: releaseOf("web", "v1") }));
  await Promise.all([reaches("web", "Healthy"), reaches("blue", "Healthy")]);
  await Promise.all([release("web", "v2"), release("blue", "v2", "Deployment")]);

  await t.test("a canary is shown, paused, resumed, promoted, aborted and retried", async () => {
    assert.match(
      await sendCommand(place, ana, "rollouts releases/web"),
      /canary, paused\s+Revision 2 has 25% of the pods, at step 2 of 4/,
    );
    await done("pause web", /Paused\./);
    await done("resume rollout/web", /waits at a pause.*step 2 of 4/);
    await done("promote web", /waits at a pause.*50% of the pods, at step 4 of 4/);
    assert.doesNotMatch(await sendCommand(place, ana, "diagnose releases/web"), /failing/);
    await done("abort web", /Aborted.*has 0%/);
    assert.match(
      await sendCommand(place, ana, "diagnose releases/web"),
      /is failing.*revision 2 was aborted.*Go back to 1/s,
    );
    await done("retry web", /waits at a pause.*step 2 of 4/);
  });

  await t.test("an approval does not promote a newer revision at the same step", async () => {
    const card = await requestChange(place, ana, "promote releases/web --full");
    await release("web", "v3");
    await approve(place, ben, card);
    assert.match(await waitForCardText(place, card, /done|failed|cancelled/), /has changed since you looked/);
    assert.equal(await status("web", "currentStepIndex"), 1);
  });

  await t.test(
    "a full promotion skips the steps, and an undo after it is done only when it has passed them",
    async () => {
      await done("promote web --full", /Fully rolled out. Revision 3 has 100%/);
      const undo = await atPause(place, "undo releases/web --to 1", "web");
      assert.match(
        await sendCommand(place, ben, "undo releases/web --to 4"),
        /has not rolled it out. Revision 4 has 25%/,
      );
      await done("promote web", /waits at a pause.*Revision 4 has 50%/);
      await done("promote web", /Fully rolled out/);
      assert.match(await waitForCardText(place, undo, ended), /is done and verified.*Revision 4 has 100%/s);
      assert.match(await image("Rollout", "web"), /:v1$/);
    },
  );

  await t.test("blue-green switches its Service, and an undo changes the workload that it refers to", async () => {
    await done("promote blue", /Fully rolled out. Revision 2 has 100% of the traffic/);
    const selected = at(await bed.get("Service", "blue"), "spec", "selector", "rollouts-pod-template-hash");
    assert.equal(selected, await status("blue", "currentPodHash"));
    await release("blue", "v3", "Deployment");
    await done("abort blue", /Aborted/);
    await done("undo blue", /Fully rolled out. Revision 4/);
    assert.match(await image("Deployment", "blue"), /:v2$/);
  });

  await t.test("a restart replaces the pods and starts no release", async () => {
    const hash = await status("blue", "currentPodHash");
    const before = await bed.pods("blue");
    assert.notDeepEqual(before, []);
    const began = Date.now();
    // Pods of the same second are not older than the request.
    await until({ what: "the next second", withinMs: 5_000 }, async () => Date.now() > began + 1_000 || undefined);
    await done("restart rollout/blue", /Restarted\. 1 of 1 pods/);
    const kept = (await bed.pods("blue")).filter((name) => before.includes(name));
    assert.deepEqual(kept, []);
    assert.equal(await status("blue", "currentPodHash"), hash);
  });

  await t.test("without a controller nothing is confirmed, and an abort does not wait for a promotion", async () => {
    await release("web", "v5");
    await bed.stopController();
    const followed = async (command: string) => {
      const card = await requestChange(place, ana, command);
      await approve(place, ben, card);
      await until({ what: `${command} is followed`, withinMs: 60_000 }, async () =>
        place.slack
          .messages(card.channel)
          .find((one) => one.ts === card.ts && /▱ 25\/100 Waiting for the Argo/.test(messageText(one))),
      );
      return card;
    };
    const promotion = await followed("promote releases/web");
    assert.match(await sendCommand(place, ben, "promote releases/web"), /controller has not reacted/);
    const abort = await followed("abort releases/web");
    await waitForCardText(place, promotion, /superseded/);
    bed.expire();
    assert.match(await waitForCardText(place, abort, ended), /Not confirmed within 20 minutes.*25% of the pods/);
  });
}
