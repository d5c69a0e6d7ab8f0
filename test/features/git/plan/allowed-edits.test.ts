// Tests which edits an image updater, a variable from a Secret, or a missing right keeps out of Git.
import assert from "node:assert/strict";
import { test } from "node:test";
import { imageUpdaters } from "../../../../src/core/kube/gitops-app.ts";
import { podSpecPath } from "../../../../src/core/records/edit.ts";
import { refuse } from "../../../../src/core/refusal.ts";
import { checkImageUpdaters } from "../../../../src/features/git/plan/other-tools.ts";
import { checkOwnRight } from "../../../../src/features/git/plan/own-right.ts";
import { checkRestoredValues } from "../../../../src/features/git/plan/secret-variables.ts";
import { application, changeFrom, clustersWith, deployment, head, refOf } from "./samples.ts";

const forbidden = refuse("cluster-forbids", "Forbidden by cluster prod.", "Ask the cluster's admin.");
const container = [...podSpecPath, "containers", { name: "app" }];
const newImage = { path: [...container, "image"], before: "shop/web:v2", after: "shop/web:v1" };

/** `listed` is the cluster's answer to a list of ImageUpdaters. */
function checkUpdaters(edit, listed) {
  const [object, clusters] = [application("shop"), clustersWith([])];
  Object.assign(clusters.get("prod"), { kinds: async () => [imageUpdaters], list: async () => listed });
  const input = {
    app: { object, ref: refOf(object) },
    live: { ref: refOf(deployment(2)) },
    clusters,
    commandContext: {},
  };
  return checkImageUpdaters(input, [edit]);
}

test("an image that an ImageUpdater sets is not committed", async () => {
  const applicationRefs = [{ namePattern: "shop", images: [{ imageName: "shop/web" }] }];
  const items = [{ metadata: { name: "shop", namespace: "argocd" }, spec: { applicationRefs } }];
  assert.equal((await checkUpdaters(newImage, { items })).code, "owner-reverts");
});

test("ImageUpdaters that can't be listed are a risk only for an edit that replaces an image", async () => {
  const [risk] = await checkUpdaters(newImage, forbidden);
  assert.match(risk.says, /can't tell whether Argo CD Image Updater will set this image again/);
  for (const other of [{ after: newImage.before }, { before: undefined }, { path: [...container, "workingDir"] }])
    assert.deepEqual(await checkUpdaters({ ...newImage, ...other }, forbidden), []);
});

test("a rollback may remove a field in an app with variables from a Secret, since that writes no value", async () => {
  const app = { object: { spec: { postBuild: { substituteFrom: [{ kind: "Secret", name: "vars" }] } } } };
  const input = {
    app,
    parent: null,
    source: { index: 0, app },
    decided: { draft: { restores: {} } },
    commandContext: {},
  };
  const check = (after) =>
    checkRestoredValues(input, { branch: { commit: head } }, [
      { path: [...container, "workingDir"], before: "/new", after },
    ]);
  assert.equal(await check(undefined), null);
  assert.equal((await check("/old")).code, "cannot-render");
});

test("the return of a change needs the person's own right only where nobody approved that change", async () => {
  const requester = { userId: "U1", name: "ana", human: "slack:U1" };
  const deps = {
    clusters: clustersWith([], { mayWrite: async () => forbidden }),
    people: { person: async () => requester },
  };
  const changes = [{ kind: "commit", objects: [changeFrom(deployment(2), deployment(3))], waiting: { objects: [] } }];
  const check = (met) =>
    checkOwnRight(deps, { requester, requirement: null, plan: { changes, returns: { approval: { met } } } });
  assert.equal(await check({}), null);
  assert.equal((await check(null)).code, "cluster-forbids");
});
