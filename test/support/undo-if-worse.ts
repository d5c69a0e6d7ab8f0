// Helpers for tests of `--undo-if-worse`: healthy workloads, bad images, and what was written to them.
import assert from "node:assert/strict";
import { asObjects, at } from "../../demo/cluster/json.ts";
import { apiTime, type KubeObject } from "../../demo/cluster/object.ts";
import { BROKEN_CHECKOUT } from "../../demo/cluster/seed/shop.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import type { Message } from "../../demo/slack/records.ts";
import { numberAt, textAt } from "../../src/core/json/json.ts";
import { hourMs } from "../../src/core/time/duration.ts";
import { lineOf } from "./incidents.ts";
import { pause } from "./pause.ts";
import { isWriteTo, shop } from "./scenario-steps.ts";
import { type BotEnv, type TestEnv, writesOf } from "./test-env.ts";

export const imageOf = (tag: string): string => `registry.acme.example/shop/web:${tag}`;

export const imageTrouble = { [imageOf("crashes")]: "crash", [imageOf("missing")]: "missing" } as const;

export const withRules = (text: string, ...rules: readonly object[]): string =>
  text.replace("  rules:\n", `  rules:\n${rules.map((rule) => `    - ${JSON.stringify(rule)}\n`).join("")}`);

/** A Deployment in shop whose two pods are ready. */
export async function seedHealthy({ cluster }: TestEnv, name: string): Promise<void> {
  cluster.objects.put(deployment({ namespace: "shop", name, image: imageOf("v1"), replicas: 2 }));
  while (numberAt(cluster.objects.get(shop(name)), 0, "status", "availableReplicas") < 2) await pause();
}

export const setImage = (name: string, tag: string): string => `set image shop/${name} ${name}=${imageOf(tag)}`;

/** The tags or replicas that the bot's writes set, in order. */
export const writtenTo = ({ cluster }: TestEnv, name: string): readonly string[] =>
  writesOf(cluster)
    .filter((one) => one.done && isWriteTo(name)(one))
    .flatMap(({ body }) => /web:(\w+)|"replicas":(\d+)/.exec(body)?.slice(1).filter(Boolean) ?? []);

export const podsOf = ({ cluster }: TestEnv, name: string, namespace = "shop") =>
  cluster.objects.list("Pod", namespace).filter((pod) => textAt(pod, "metadata", "name").startsWith(`${name}-`));

/**
 * The demo's checkout begins to crash when the cluster starts. The bot takes trouble that begins in two namespaces within
 * seconds for a shared outage, so the verdict would depend on how fast the test has been.
 */
function backdateCheckoutFailure(testEnv: TestEnv): void {
  const lastTransitionTime = apiTime(Date.now() - hourMs);
  for (const pod of podsOf(testEnv, "checkout")) {
    if (textAt(pod, "spec", "containers", 0, "image") !== BROKEN_CHECKOUT) continue;

    const conditions = asObjects(at(pod, "status", "conditions")).map((one) => ({ ...one, lastTransitionTime }));
    testEnv.cluster.objects.editStatus({ kind: "Pod", namespace: "shop", name: pod.metadata.name }, { conditions });
  }
}

/** The pods of the earlier revision may still be there when a rollout is done, and their crash would mean nothing. */
export function crashOnePod(testEnv: TestEnv, name: string, namespace = "shop"): void {
  if (namespace !== "shop") backdateCheckoutFailure(testEnv);

  const pod = podsOf(testEnv, name, namespace).findLast(({ metadata }) => metadata.deletionTimestamp === undefined);
  crashPod(testEnv, pod ?? assert.fail(`${name} has no pod`));
}

export function crashPod(testEnv: TestEnv, pod: KubeObject): void {
  setWaiting(testEnv, pod, "CrashLoopBackOff", 3);
}

/**
 * Unlike a crash, a missing image can't be caused by a later scale. It takes all pods: if others run the image, the change is not
 * to blame.
 */
export function failPulls(testEnv: TestEnv, name: string, namespace = "shop"): void {
  for (const pod of podsOf(testEnv, name, namespace)) setWaiting(testEnv, pod, "ImagePullBackOff", 0);
}

function setWaiting(testEnv: TestEnv, pod: KubeObject, reason: string, restartCount: number): void {
  const name = textAt(pod, "spec", "containers", 0, "name");
  const waiting = { name, ready: false, restartCount, state: { waiting: { reason } } };
  testEnv.cluster.objects.editStatus(
    { kind: "Pod", namespace: textAt(pod, "metadata", "namespace"), name: pod.metadata.name },
    { conditions: [{ type: "Ready", status: "False" }], containerStatuses: [waiting] },
  );
}

export async function cardSaying({ slack }: BotEnv, { channel, ts }: Message, says: RegExp): Promise<string> {
  const line = (): string =>
    slack
      .messages(channel)
      .flatMap((one) => (one.ts === ts ? lineOf(one) : []))
      .join();
  return slack
    .waitUntil(() => (says.test(line()) ? line() : undefined), says.source, 60_000)
    .catch((cause: unknown) => {
      throw new Error(`the card says: ${line()}`, { cause });
    });
}
