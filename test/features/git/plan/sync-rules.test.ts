// Tests which hooks a sync runs, which Jobs stand in its way, and which objects it deletes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { bindApp, hashHooks } from "../../../../src/features/git/plan/binding.ts";
import { isLeftBehind, isRecreated, prunes, readHookPhases } from "../../../../src/features/git/plan/sync-rules.ts";
import { application, deployment } from "./samples.ts";

const [argo, release] = [application("shop"), { kind: "HelmRelease" }];
const job = (annotations = {}, more = {}) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "migrate", annotations, ...more },
});

test("an approval is bound to the hooks that Argo CD runs in a sync, and to no others", () => {
  const hash = (all) => hashHooks({ object: argo, related: [] }, all, "key");
  for (const [annotations, isBound] of [
    [{ "argocd.argoproj.io/hook": "PreSync" }, true],
    [{ "helm.sh/hook": "post-upgrade" }, true],
    [{ "argocd.argoproj.io/hook": "PostDelete" }, false],
    [{ "helm.sh/hook": "test" }, false],
  ])
    assert.equal(hash([job(annotations)]) !== hash([]), isBound, JSON.stringify(annotations));
});

test("an object with a random name is not bound by that name, which no later render has", () => {
  const random = job({}, { name: "", generateName: "migrate-*" });
  const changed = [
    { before: deployment(2), after: deployment(3) },
    { before: random, after: { ...random, spec: {} } },
  ];
  const { objects } = bindApp({ app: { object: argo, related: [] }, all: [deployment(3)], changed }, "key");
  assert.deepEqual(Object.keys(objects), ["Deployment.apps shop/web"]);
});

test("a HelmRelease runs only the hooks of an upgrade", () => {
  assert.deepEqual(readHookPhases(release, job({ "helm.sh/hook": "pre-install,test,post-upgrade" })), ["post-upgrade"]);
});

test("Argo CD takes an object with only Helm's crd-install for no hook", () => {
  assert.equal(readHookPhases(argo, job({ "helm.sh/hook": "crd-install" })), null);
});

test("a failed Job is not in the way of its hook if the hook deletes it first, or if it is being deleted", () => {
  const hook = (policy) => job({ "helm.sh/hook-delete-policy": policy });
  const failed = (metadata) => ({ ...job({}, metadata), status: { conditions: [{ type: "Failed", status: "True" }] } });
  assert.equal(isLeftBehind(hook("hook-succeeded"), failed({})), true);
  assert.equal(isLeftBehind(hook("hook-succeeded,before-hook-creation"), failed({})), false);
  assert.equal(isLeftBehind(hook("hook-succeeded"), failed({ deletionTimestamp: "2026-01-01T00:00:00Z" })), false);
});

test("Argo CD's sync options make no HelmRelease create a Job again", () => {
  const forced = job({ "argocd.argoproj.io/sync-options": "Force=true,Replace=true" });
  assert.deepEqual([isRecreated(argo, forced, null), isRecreated(release, forced, null)], [true, false]);
});

test("a Kustomization deletes an object only if it prunes, and the object does not opt out", () => {
  const flux = (prune) => ({ kind: "Kustomization", spec: { prune } });
  assert.equal(prunes(flux(true), job()), true);
  assert.equal(prunes(flux(false), job()), false);
  assert.equal(prunes(flux(true), job({ "kustomize.toolkit.fluxcd.io/prune": "disabled" })), false);
});

test("an Argo CD application deletes an object only in an automatic sync, and if the object does not opt out", () => {
  const pruning = (enabled) => application("shop", { syncPolicy: { automated: { prune: true, enabled } } });
  assert.equal(prunes(pruning(true), job()), true);
  assert.equal(prunes(pruning(false), job()), false);
  assert.equal(prunes(pruning(true), job({ "argocd.argoproj.io/sync-options": "Prune=false" })), false);
});
