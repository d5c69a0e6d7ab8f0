// Tests what may differ between the approved render of an installation and the one that Helm stores.

import assert from "node:assert/strict";
import { test } from "node:test";
import { compareRenders, installFingerprint } from "../../../src/integrations/kubernetes/helm/random-lines.ts";

const key = Buffer.alloc(32, 1);

function render({ password = "YQ==", user = "Yg==", label = "a", setting = "a", hook = "a", test = "a" } = {}) {
  const secret = (name: string, data: string) =>
    `apiVersion: v1\nkind: Secret\nmetadata:\n  name: ${name}\n  labels:\n    tier: ${label}\ndata:\n${data}`;
  const settings = `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  password: ${setting}`;
  return {
    manifest: `---\n# Source: a/secret.yaml\n${secret("a", `  password: "${password}"\n  user: ${user}`)}\n---\n# Source: a/settings.yaml\n${settings}\n`,
    hooks: [
      { path: "a/hook.yaml", events: ["pre-install"], manifest: secret("b", `  token: ${hook}`) },
      { path: "a/test.yaml", events: ["test"], manifest: `name: ${test}` },
    ],
  };
}

test("Guarantee (delivery): Only those values of Secrets that were random in the plan may differ in the installation", () => {
  const { lines, secretKeys, unstable } = compareRenders(render(), render({ password: "Yw==", hook: "b", test: "b" }));
  assert.deepEqual([secretKeys, unstable], [["password", "token"], []]);

  const isApproved = (other: Parameters<typeof render>[0]) =>
    installFingerprint(render(other), lines, key) === installFingerprint(render(), lines, key);
  assert.ok(isApproved({ password: "ZA==", hook: "c", test: "c" }));
  for (const other of [
    { user: "ZA==" },
    { label: "b" },
    { setting: "b" },
    { password: 'a"\ntype: "b' },
    { hook: "{ a: b }" },
  ])
    assert.ok(!isApproved(other), JSON.stringify(other));
});

test("any other difference names its template", () => {
  assert.deepEqual(compareRenders(render(), render({ setting: "b" })).unstable, ["a/settings.yaml"]);
  assert.deepEqual(compareRenders(render(), render({ label: "b" })).unstable, ["a/secret.yaml", "a/hook.yaml"]);
  assert.deepEqual(compareRenders(render(), render({ hook: "a\n  more: b" })).unstable, ["a/hook.yaml"]);
});
