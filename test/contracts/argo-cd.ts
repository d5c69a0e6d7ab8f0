// The contract tests of `sync` against Argo CD's application controller, real or fake.

import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { appRights, website } from "../../demo/gitops/seed.ts";
import type { Message } from "../../demo/slack/records.ts";
import { rolloutTimeoutMs } from "../../src/changes/drafts/change.ts";
import { at, type JsonObject, mapAt, textAt } from "../../src/core/json/json.ts";
import { blockedWithinMs } from "../../src/kubernetes/judges/gitops.ts";
import { until } from "../cluster/until.ts";
import {
  approve,
  cardOf,
  idOf,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
import type { JumpClock } from "../support/jump-clock.ts";
import { jumpWhenIdle } from "../support/runbooks.ts";
import { ana, type BotEnv, ben } from "../support/test-env.ts";

export interface ArgoHarness {
  readonly place: BotEnv;
  readonly clock: JumpClock;
  /** Its folder apps/website has the Deployment at v1.0.0 in the first commit and at v1.1.0 in the second. */
  readonly repoURL: string;
  readonly revisions: readonly string[];
  put(object: JsonObject): unknown;
  /** A merge patch of an object in argocd. */
  edit(kind: string, name: string, patch: JsonObject): unknown;
  get(kind: string, namespace: string, name: string): Promise<JsonObject>;
  startController(): Promise<{ stop(): Promise<void> }>;
  /** Stops the bot, runs `meanwhile`, and starts it again. */
  restartBot(meanwhile: () => unknown): Promise<unknown>;
  /** Whether Ana has signed in. */
  setLinked(isLinked: boolean): void;
}

const project = (name: string) => ({
  apiVersion: website.apiVersion,
  kind: "AppProject",
  metadata: { name, namespace: "argocd" },
  spec: { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] },
});

const always = {
  kind: "deny",
  schedule: "* * * * *",
  duration: "1h",
  namespaces: ["market*"],
  description: "stocktaking",
};

/** People read applications, but no project. */
export const appReaders = (group: string) =>
  JSON.parse(JSON.stringify(appRights(group, ["get", "list"])).replace('"appprojects",', ""));

/** A sync may read the project `default` alone. For the other one, the rights are those of an earlier release. */
export const onlyDefaultProject = (role: object) =>
  JSON.parse(
    JSON.stringify(role).replaceAll(
      '"resources":["appprojects"]',
      '"resources":["appprojects"],"resourceNames":["default"]',
    ),
  );

export async function argoContract(t: TestContext, bed: ArgoHarness): Promise<void> {
  const { place, clock, repoURL } = bed;
  const [first = "", last = ""] = bed.revisions;
  const app = () => bed.get("Application", "argocd", "website");
  const editApp = (patch: JsonObject) => bed.edit("Application", "website", patch);
  const setWindows = (name: string, ...syncWindows: JsonObject[]) =>
    bed.edit("AppProject", name, { spec: { syncWindows } });
  const image = async () =>
    textAt(await bed.get("Deployment", "marketing", "website"), "spec", "template", "spec", "containers", 0, "image");
  const appWhere = (what: string, holds: (app: JsonObject, state: JsonObject) => boolean) =>
    until({ what, withinMs: 60_000 }, async () => {
      const now = await app();
      return holds(now, mapAt(now, "status", "operationState")) ? now : undefined;
    });
  const idle = () =>
    appWhere("no operation", (now, { phase }) => !now.operation && phase !== "Running" && phase !== "Terminating");
  // A controller that has just started may fail its first pass.
  const retry = { limit: 10, backoff: { duration: "2s", factor: 1 } };
  const syncByHand = async (sync: JsonObject) => {
    await editApp({ operation: { sync, retry }, status: { operationState: null } });
    await appWhere("a sync by hand", (now, { phase }) => !now.operation && phase === "Succeeded");
  };
  const compared = () => appWhere("a comparison", (now) => textAt(now, "status", "sync", "revision") === last);
  const said = (card: Message) =>
    place.slack
      .messages(card.channel)
      .filter(({ ts }) => ts >= card.ts)
      .map(messageText)
      .join("\n");
  const startSync = async (command: string): Promise<Message> => {
    const card = await requestChange(place, ana, command);
    await approve(place, ben, card);
    await waitForMatch("the sync is followed", () => said(card), /Argo CD (has not reported|is syncing)/);
    return card;
  };
  const stopped = (card: Message) =>
    waitForMatch(
      "the stop is told",
      () => place.slack.messages("#general").map(messageText).join("\n"),
      new RegExp(`is stopped, and will not run later.*${idOf(card)}`),
    );

  for (const name of ["default", "hidden"]) await bed.put(project(name));
  const spec = { ...website.spec, source: { ...website.spec.source, repoURL }, syncPolicy: {} };
  await bed.put({ ...website, spec });
  let controller = await bed.startController();
  t.after(() => controller.stop());
  await compared();
  /** Each case starts at the last commit, whatever the case before it left. */
  const check = (name: string, run: () => Promise<void>) =>
    t.test(name, async () => {
      for (const one of ["default", "hidden"]) await setWindows(one);
      await editApp({ spec: { ...spec, syncPolicy: null } });
      await syncByHand({ revision: last });
      await compared();
      await run();
    });

  await check(
    "Guarantee (delivery): An Argo CD sync never inherits pruning or a resource selection from the previous sync",
    async () => {
      await syncByHand({ revision: last, prune: true, resources: [{ kind: "ConfigMap", name: "settings" }] });
      await requestAndComplete(place, ana, `sync website --to ${first}`);
      assert.match(await image(), /v1\.0\.0/);
      const { prune, resources } = mapAt(await app(), "status", "operationState", "operation", "sync");
      assert.deepEqual([prune, resources], [undefined, undefined]);
    },
  );

  await check(
    "Guarantee (delivery): The bot checks Argo CD sync windows before the approval and again before the write",
    async () => {
      const card = await requestChange(place, ana, `sync website --to ${first}`);
      await setWindows("default", always);
      const named = /AppProject argocd\/default blocks all syncs now: it is inside the deny window .*stocktaking/;
      assert.match(await sendCommand(place, ana, "sync website"), named);
      assert.match(
        await sendCommand(place, ana, "apps website"),
        /Sync windows.*You may not read AppProject argocd\/default/s,
      );
      await approve(place, ben, card);
      await waitForMatch("it is refused", () => said(card), /Nothing was changed.*deny window/);
      assert.equal(at(await app(), "status", "operationState", "operation", "info"), undefined);

      await setWindows("default", { ...always, manualSync: true });
      assert.match(await requestAndComplete(place, ana, `sync website --to ${first}`), /allows only manual syncs/);
      assert.match(await image(), /v1\.0\.0/);
    },
  );

  await check(
    "Guarantee (delivery): A sync blocked by a sync window that the bot could not read is withdrawn, and does not deploy when the window opens",
    async () => {
      await setWindows("hidden", always);
      await editApp({ spec: { project: "hidden" } });
      const card = await requestChange(place, ana, `sync website --to ${first}`);
      await approve(place, ben, card);
      await waitForMatch("it is blocked", () => said(card), /blocked by sync window/);
      clock.expire(blockedWithinMs);
      await waitForCardText(place, card, /not confirmed/);
      assert.match(said(card), /Not checked\. You may not read AppProject argocd\/hidden.*countersign rbac/);
      await stopped(card);
      await setWindows("hidden");
      await idle();
      assert.match(await image(), /v1\.1\.0/);
    },
  );

  await check(
    "Guarantee (delivery): A cancelled sync is recorded in the audit log, then withdrawn, and never deploys",
    async () => {
      await controller.stop();
      const card = await startSync(`sync website --to ${first}`);
      await sendCommand(place, ana, `cancel ${idOf(card)}`);
      await idle().finally(async () => {
        controller = await bed.startController();
      });
      assert.match(await sendCommand(place, ana, `audit ${idOf(card)}`), /the bot withdraws its sync/);
      await stopped(card);
      await syncByHand({ revision: last, resources: [{ kind: "ConfigMap", name: "settings" }] });
      assert.match(await image(), /v1\.1\.0/);
    },
  );

  await check("the state that a controller writes back after a withdrawal is ended too", async () => {
    await controller.stop();
    try {
      const card = await startSync(`sync website --to ${first}`);
      const operation = mapAt(await app(), "operation");
      await sendCommand(place, ana, `cancel ${idOf(card)}`);
      await stopped(card);
      await editApp({ status: { operationState: { operation, phase: "Running", startedAt: "2026-01-01T00:00:00Z" } } });
      await jumpWhenIdle(place, clock, () => 15_000);
      await idle();
    } finally {
      controller = await bed.startController();
    }
  });

  await check(
    "Guarantee (delivery): The approval to terminate a sync does not end another sync that started later",
    async () => {
      await setWindows("default", always);
      const startBlocked = async (revision: string) => {
        await editApp({ operation: { sync: { revision } }, status: { operationState: null } });
        await appWhere("a blocked sync", (_, { message }) => /blocked by sync window/.test(String(message)));
      };
      await startBlocked(last);
      const card = await requestChange(place, ana, "sync website --terminate");
      await startBlocked(first);
      await approve(place, ben, card);
      await waitForMatch("the card is replaced", () => said(card), /operation\.sync\.revision changed/);
      assert.equal(at(await app(), "operation", "sync", "revision"), first);
      await sendCommand(place, ana, `cancel ${idOf(card)}`);

      await requestAndComplete(place, ana, "sync website --terminate");
      await setWindows("default");
      await idle();
      assert.match(await image(), /v1\.1\.0/);
    },
  );

  await check("a sync that the bot may not stop is reported, and withdrawn once it may", async () => {
    await controller.stop();
    const card = await startSync(`sync website --to ${first}`);
    const role = "countersign:approved:sync";
    const bind = (name: string) =>
      bed.edit("RoleBinding", role, { subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name }] });
    try {
      await bind("nobody");
      await sendCommand(place, ana, `cancel ${idOf(card)}`);
      await waitForMatch("the problem is told", () => said(card), /may still run.*terminate-op argocd\/website/);
      await bind(role);
      await stopped(card);
      await idle();
    } finally {
      await bind(role);
      controller = await bed.startController();
    }
  });

  await check("Guarantee (delivery): A sync that still runs when its request times out is terminated", async () => {
    await editApp({ spec: { syncPolicy: { retry: { limit: -1, backoff: { duration: "2s", factor: 1 } } } } });
    const card = await startSync(`sync website --to ${"0".repeat(40)}`);
    await appWhere("a retry", (_, { retryCount }) => Number(retryCount) > 0);
    clock.expire(rolloutTimeoutMs);
    await waitForCardText(place, card, /not confirmed/);
    await idle();
    await stopped(card);
    assert.match(await sendCommand(place, ana, `audit ${idOf(card)}`), /the bot terminates its sync/);
  });

  await check(
    "Guarantee (delivery): The bot can withdraw a sync even after a restart, during a halt, or after the requester has signed out",
    async () => {
      await controller.stop();
      const card = await startSync(`sync website --to ${first}`);
      assert.match(await sendCommand(place, ben, "halt because of a test"), /halt/i);
      await waitForMatch("the halt is in force", () => sendCommand(place, ben, "temp"), /are halted/);
      await bed.restartBot(() => bed.setLinked(false));
      await jumpWhenIdle(place, clock, () => 21 * 60_000);
      await idle().finally(async () => {
        bed.setLinked(true);
        controller = await bed.startController();
        await requestAndComplete(place, ana, "unhalt");
      });
      await stopped(card);
    },
  );

  await check(
    "Guarantee (delivery): A sync needs new approval if the app's source changes, and the new card names the change",
    async () => {
      const card = await requestChange(place, ana, `sync website --to ${first}`);
      await editApp({
        spec: { source: { directory: { exclude: "settings.json" } }, destination: { namespace: "sales" } },
      });
      await approve(place, ben, card);
      await waitForMatch(
        "the card is replaced",
        () => said(card),
        /spec\.source\.directory changed.*namespace: marketing → sales/s,
      );
      await cardOf(place, idOf(card));
      assert.match(await image(), /v1\.1\.0/);
    },
  );
}
