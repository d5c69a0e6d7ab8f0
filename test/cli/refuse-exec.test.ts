// Tests what `countersign rbac --enforce --refuse-exec` prints, and what `doctor` says about it.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { checkEnforcement } from "../../src/cli/doctor/enforcement.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { printedRights } from "../support/linked.ts";
import { runCli } from "./capture.ts";
import { configText } from "./config.ts";

function configFile(t: TestContext, { isOpen = true, more = "http: { admissionWebhook: true }\n" } = {}): string {
  const directory = temporaryDirectory(t);
  const keys = `impersonation: { user: { claim: email, prefix: "oidc:" } }${isOpen ? ", podCommands: {}" : ""}`;
  const clusters = `  - { name: prod, environment: production, kubeconfig: /nowhere/kubeconfig, ${keys} }`;
  const path = join(directory, "countersign.yaml");
  const places = { dataDirectory: join(directory, "data"), checkpoints: join(directory, "outside") };
  writeFileSync(path, configText({ ...places, clusters, more }));
  return path;
}

const enforce = (file: string, flags: string) => printedRights(["--config", file, "--enforce", ...flags.split(" ")]);
const webhook = "--webhook https://ops.example.com";

test("--refuse-exec adds rules of their own, which exempt only the names of --exempt", async (t) => {
  const file = configFile(t, { more: "installation: team-b\nhttp: { admissionWebhook: true }\n" });
  const before = await enforce(file, `shop --exempt velero ${webhook}`);
  const after = await enforce(file, `shop --exempt velero ${webhook} --refuse-exec`);
  assert.deepEqual(after.slice(0, before.length), before);
  const [hook, policy, binding, ...rest] = after.slice(before.length);
  assert.deepEqual(rest, []);
  for (const object of [hook, policy, binding]) assert.equal(object.metadata.name, "exec.countersign.team-b");
  for (const { matchConditions } of [hook.webhooks[0], policy.spec])
    assert.deepEqual(
      matchConditions.map(({ expression }) => expression.split(".exists")[0]),
      ['!["velero"]'],
    );
  assert.equal(hook.webhooks[0].failurePolicy, "Fail");
  assert.deepEqual(binding.spec.paramRef, { name: hook.metadata.name, parameterNotFoundAction: "Deny" });
  const { expression } = policy.spec.variables.find(({ name }) => name === "mayHoldGrant");
  assert.match(expression, /w\.failurePolicy == "Fail" && .*w\.namespaceSelector.* && request\.namespace in e\.values/);
  assert.match(JSON.stringify(policy), /countersign\.team-b:approved:exec/);
});

test("the command says where the option and podCommands disagree, and the bot may read the rules in both cases", async (t) => {
  const [open, closed] = [configFile(t), configFile(t, { isOpen: false })];
  const run = (file: string, ...flags: string[]) => runCli(["rbac", "--config", file, ...flags]);
  assert.match((await run(open, "--enforce", "shop")).err, /add --refuse-exec/);
  assert.equal((await run(closed, "--enforce", "shop")).err, "");
  const { out, err } = await run(closed, "--enforce", "shop", "--refuse-exec");
  assert.match(err, /Set clusters\[\]\.podCommands/);
  assert.match(out, /To turn it off: .* countersign exec\.countersign\n/);
  assert.match(out, /validatingadmissionpolicybindings/);
  assert.match((await run(open, "--constrained")).out, /validatingadmissionpolicybindings/);
  assert.doesNotMatch((await run(closed, "--constrained")).out, /validatingadmissionpolicybindings/);
  assert.match((await run(open, "--refuse-exec")).err, /needs --enforce/);
});

test("doctor compares what the cluster enforces with podCommands, the webhook and the roles with streams", async (t) => {
  const [open, closed] = [configFile(t), configFile(t, { isOpen: false })];
  const roles = "access: { roles: [{ name: shell, title: Shell, clusterRole: edit, allowStreams: true }] }\n";
  const withRoles = configFile(t, { more: roles });
  const bindings = async (flags: string) =>
    (await enforce(open, flags)).filter(({ kind }) => kind === "ValidatingAdmissionPolicyBinding");
  const doctor = async (file: string, installed) => {
    const read = async (path: string) =>
      installed === null
        ? { kind: "refusal" }
        : (installed.find(({ metadata }) => path.endsWith(`/${metadata.name}`)) ?? null);
    const clusters = [{ name: "prod", trouble: null, read }];
    const findings = await checkEnforcement({ config: readConfig(file), clusters });
    return findings.map(({ level, saw }) => `${level}: ${saw}`).join("\n");
  };
  const [writes] = await bindings("shop data");
  const both = await bindings("shop --refuse-exec");
  const [, warning] = await bindings("shop data --refuse-exec --warn");
  for (const [file, installed, expected] of [
    [open, [], /^$/],
    [closed, [writes], /^$/],
    [closed, null, /^$/],
    [open, null, /^warn: The bot can't read/],
    [open, both, /^ok: kubectl exec is refused in shop\.$/],
    [open, [writes], /^warn: .* without an approval in shop, data\.$/],
    [open, [writes, both[1]], /^warn: .* without an approval in data\.$/],
    [open, [writes, warning], /^warn: .* without an approval in shop, data\.$/],
    [closed, both, /^warn: .*\/ops exec, which is closed there\.$/],
    [withRoles, both, /^warn: .* holders of shell\.$/],
    [withRoles, await bindings(`shop --refuse-exec ${webhook}`), /^fail: .* webhook, which is off[^\n]*$/],
  ])
    assert.match(await doctor(file, installed), expected);
});
