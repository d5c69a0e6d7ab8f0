// Tests the setting of the Secret reader: what loads, what approvers are told, what `rbac` prints and what `doctor` finds.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { settingLines } from "../../src/approvals/compare/setting-lines.ts";
import { checkSecretReader } from "../../src/cli/doctor/secret-reader.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { partsNeedingApproval } from "../../src/config/approved-sections.ts";
import { listAt, textAt } from "../../src/core/json/json.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { inspectCluster } from "../../src/integrations/kubernetes/inspect.ts";
import { bindings } from "../../src/kubernetes/rbac-objects.ts";
import { grantPrinted, printedRights, withMapping } from "../support/linked.ts";
import { withSecretReader } from "../support/secret-reader.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { startTestEnv } from "../support/test-env.ts";

const user = "countersign:secret-reader";
const plain = `clusters:
  - name: prod
    environment: production
    default: true
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
policy: { rules: [{ name: all, allow: true }, { name: named, when: { verbs: ["helm *", apply, "p*", delete] }, allow: true }] }
`;
const off = withMapping(plain);
const on = (...namespaces: readonly string[]): string => withSecretReader(off, namespaces);
const load = (t: TestContext, text: string) => readConfig(writeTemporaryFile(t, "c.yaml", text));
const print = (t: TestContext, text: string, ...flags: readonly string[]) =>
  printedRights(["--config", writeTemporaryFile(t, "c.yaml", text), "--no-constrained", ...flags]);

test("Guarantee (secrets): the Secret reader can't be given the namespace of the bot or of its grants, and nobody else gets its name", async (t) => {
  for (const [text, message] of [
    [on("shop", "countersign"), /Leave out “countersign”/],
    [on("countersign-grants"), /Leave out “countersign-grants”/],
    [`${on("tokens")}access: { namespace: tokens }\n`, /Leave out “tokens”/],
    [on("*"), /is not one namespace/],
    [on(), /namespaces/],
    [withSecretReader(plain, ["shop"]), /needs “impersonation”/],
    [`${off}accounts: [{ name: a, title: A, user: "${user}" }]\n`, /is reserved/],
  ] as const)
    await assert.rejects(print(t, text), message);
  await assert.rejects(print(t, on("tools"), "--bot", "tools/bot"), /tools is the bot's namespace/);
});

test("the setting needs an approval, whose card names the namespaces", (t) => {
  const [before, after] = [load(t, on("shop", "web")), load(t, on("shop", "payments"))];
  assert.notDeepEqual(partsNeedingApproval(before.file), partsNeedingApproval(after.file));
  const lines = settingLines([before, after]).map(({ direction, text }) => `${direction} ${text.join("")}`);
  assert.match(lines.join("\n"), /^easier .* reads Secrets in payments, for .*\nharder .* no longer reads in web$/);
});

test("Guarantee (secrets): the Secret reader may only read, in its namespaces, and no approval but Helm's gets a right on Secrets", async (t) => {
  assert.doesNotMatch(JSON.stringify(await print(t, off)), /secret-reader/);
  const objects = await print(t, on("shop", "web"), "--kinds", "configmaps");
  const roles = objects.filter((role) =>
    listAt(role, "rules").some((rule) => listAt(rule, "resources").includes("secrets")),
  );
  assert.deepEqual(roles.map((role) => textAt(role, "metadata", "name")).sort(), [
    ...["rollback", "test", "upgrade"].map((verb) => `countersign:approved:helm-${verb}`),
    user,
  ]);
  assert.deepEqual(roles.at(-1)?.rules, [{ apiGroups: [""], resources: ["secrets"], verbs: ["get", "list"] }]);
  const held = objects.filter((binding) => textAt(binding, "subjects", 0, "name") === user);
  assert.deepEqual(
    held.map((binding) => textAt(binding, "metadata", "namespace")),
    ["shop", "web"],
  );
});

test("doctor names the Secret reader's missing and excessive rights, and Helm's missing rule", async (t) => {
  const env = await startTestEnv(t, { config: (text) => withSecretReader(withMapping(text), ["shop"]) });
  const config = readConfig(env.configFile);
  const clusters = await Promise.all(
    config.clusters.map((one) => inspectCluster(one, { clock: systemClock, version: "0" })),
  );
  t.after(() => Promise.all(clusters.map(({ close }) => close())));
  const findings = async () =>
    (await checkSecretReader({ config, clusters })).map(({ level, saw }) => `${level} ${saw}`).join("\n");
  assert.match(await findings(), /^fail .*may not/);
  await grantPrinted(env.cluster, env.configFile, ["--users", "oidc:ana"]);
  assert.match(await findings(), /^ok .*all Secrets in shop\.\nwarn No rule names helm rollback/);
  const subject = { kind: "User", name: user };
  for (const binding of bindings("wide", user, { namespaces: null, subject }))
    env.cluster.objects.put(JSON.parse(JSON.stringify(binding)));
  assert.match(await findings(), /^fail .*may get secrets in all namespaces/);
});
