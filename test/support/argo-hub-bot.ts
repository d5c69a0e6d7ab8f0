// Starts one bot with a hub and two further clusters, which the tests of the importing file share.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { parse } from "yaml";
import { imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { hubApplication, productionServer, startHubTestEnv } from "./argo-hub.ts";
import { requestAndComplete, sendCommand } from "./chat.ts";
import { viewBinding } from "./linked.ts";
import { startStaging } from "./promotion.ts";
import { ana } from "./test-env.ts";
import { withRules } from "./undo-if-worse.ts";
import { accountRights, watchingConfig } from "./watched-changes.ts";

const names = ["coupons", "referrals", "stray", "tool", "child"];
const child = hubApplication("child", "automated", { name: "prod" });
export const labelled = (app, labels) => ({ ...app, metadata: { ...app.metadata, labels } });
const deny = (name: string, when: object) => ({
  name,
  when: { actions: "change", ...when },
  deny: `Denied by ${name}.`,
});
const rules = [
  deny("staging-rule", { clusters: "staging" }),
  deny("hub-rule", {
    clusters: "management",
    names: "coupons",
    labels: { locked: "true" },
    kinds: "application.argoproj.io",
  }),
];

export const staging = await startStaging({ after });
export const env = await startHubTestEnv(
  { after },
  {
    files: {
      ...Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")])),
      "apps/root/child.json": JSON.stringify(child),
    },
    apps: [
      hubApplication("coupons", "automated", { name: "prod" }),
      hubApplication("referrals", "manual", { server: productionServer }),
      hubApplication("stray", "manual", { name: "unmapped" }),
      hubApplication("tool", "manual", { name: "tools" }),
      hubApplication("root", "manual", { name: "tools", namespace: "argocd" }),
    ],
    config: (text) => staging.config(withRules(watchingConfig(text), ...rules)),
  },
);
export const type = (command: string, user = ana) => sendCommand(env, user, command);
export const complete = (command: string) => requestAndComplete(env, ana, command, /is done|failed|not confirmed/);
export const setImage = (name: string, tag: string) => `set image production:${name} app=${imageOf(name, tag)}`;
export const inGit = (name: string) => env.repository.read("main", manifestPath(name));
export const appNamed = (name: string) => ({ kind: "Application", namespace: "argocd", name });
export const verified = /is done and verified/;

export async function whileFrozen(scope: string, check: () => Promise<void>): Promise<void> {
  assert.match(await complete(`freeze ${scope} --name sale because it is busy`), /is done/);
  await check().finally(() => complete("unfreeze sale because it is over"));
}

before(async () => {
  // A namesake of the workload in the hub, which claims the same app.
  const namesake = parse(manifestOf("coupons", "v0"));
  const annotations = { "argocd.argoproj.io/tracking-id": "coupons:apps/Deployment:marketing/coupons" };
  env.hub.objects.put({ ...namesake, metadata: { ...namesake.metadata, annotations } });
  for (const one of accountRights) for (const { objects } of [env.cluster, env.hub]) objects.put(one);
  // Whoever starts a watch of releases must be able to read Helm's Secrets.
  const binding = viewBinding("oidc:workloads", "marketing");
  const roleRef = { ...binding.roleRef, name: "watches-read" };
  env.cluster.objects.put({ ...binding, roleRef, metadata: { name: "secrets", namespace: "marketing" } });
  await env.settled("child");
  await env.startBot();
});
