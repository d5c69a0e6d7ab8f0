// Starts a bot for the tests of applied releases, with only the rights that `countersign rbac` prints, and gives their steps.

import assert from "node:assert/strict";
import { after } from "node:test";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import type { Message } from "../../demo/slack/records.ts";
import { parsePress } from "../../src/integrations/slack/render/controls.ts";
import { applySteps, goodImage, hasEnded } from "./applied.ts";
import { approve, idOf, messageText, oneApproval, requestChange, sendCommand } from "./chat.ts";
import { user } from "./config-maps.ts";
import { JumpClock } from "./jump-clock.ts";
import { startLinkedTestEnv, viewBinding } from "./linked.ts";
import { noRateLimit } from "./runbooks.ts";
import { errorsOf } from "./scenario-steps.ts";
import { ana, ben, writesOf } from "./test-env.ts";
import { cardSaying } from "./undo-if-worse.ts";

export const [nextImage, crashingImage, missingImage] = ["v2", "crashes", "missing"].map(
  (tag) => `registry.example/web:${tag}`,
);

/** As `init` opens them. */
export const rbacFlags = [
  ...["--kinds", "deployments.apps,statefulsets.apps,jobs.batch,pods,services,ingresses.networking.k8s.io,configmaps"],
  ...["--added-kinds", "*/serviceaccounts,*/persistentvolumeclaims,/namespaces,*/secrets,shop/secrets"],
  "--admission-policy",
];

export const workload = (name, image = goodImage, container = {}) => user(name, { container: { image, ...container } });

export const annotated = (object, annotations) => ({ ...object, metadata: { ...object.metadata, annotations } });

export const claim = (name, storage = "1Gi") => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name, namespace: "shop" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } },
});

/** `rules` come first in the demo's policy. `changes` says what its general rule covers. */
export async function startReleaseEnv(rules = "", changes = "actions: change") {
  const withRules = (text) =>
    oneApproval(text).replace("{ actions: change,", `{ ${changes},`).replace("  rules:\n", `  rules:\n${rules}`);
  const config = (text) => `${withRules(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
  const imageTrouble = { [crashingImage]: "crash", [missingImage]: "missing" };
  const testEnv = await startLinkedTestEnv({ after }, { config, imageTrouble, crashBackOffMs: 50, rbac: rbacFlags });
  const { cluster, slack } = testEnv;
  const viewers = viewBinding("oidc:readers", "shop");
  cluster.objects.put({ ...viewers, kind: "ClusterRoleBinding", metadata: { name: viewers.metadata.name } });
  const clock = new JumpClock();
  const startBot = () => testEnv.startBot({ clock, pace: noRateLimit });
  await startBot();
  after(() => assert.deepEqual(errorsOf(testEnv), []));

  const steps = applySteps(testEnv);
  const now = (card: Message) => slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card;
  const ended = (card: Message) => cardSaying(testEnv, card, hasEnded);

  /** Approves the card, and returns its words before the vote and at its end. */
  async function finish(card: Message) {
    const before = messageText(card);
    await approve(testEnv, ben, card);
    const end = await ended(card);
    // The result's message follows the card, and must not be taken for the next answer.
    await testEnv.idle();
    return { id: idOf(card), card, before, end };
  }

  return {
    ...steps,
    testEnv,
    cluster,
    clock,
    startBot,
    now,
    ended,
    finish,
    type: (text: string) => sendCommand(testEnv, ana, text),
    release: async (objects, flags = "") => finish(await steps.request(objects, flags)),
    run: async (text: string) => finish(structuredClone(await requestChange(testEnv, ana, text))),
    get: (kind: string, name: string, namespace = "shop") => cluster.objects.get({ kind, namespace, name }),
    /** The commands behind a message's buttons. */
    commandsOf: (message: Message) =>
      pressablesOf(now(message).blocks).map(({ actionId, value }) => parsePress(actionId, value)?.value),
    /** Such as `PATCH deployments/web`, in their order. */
    writes: (id: string) =>
      writesOf(cluster)
        .filter(({ userAgent }) => userAgent.includes(`request/${id})`))
        .map(({ method, path }) => `${method} ${path.split("/").slice(-2).join("/")}`),
  };
}
