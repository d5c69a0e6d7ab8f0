// Tests that `countersign rbac` repeats what `init` or `--write` saved, and says whether its output is for Helm or kubectl.
import assert from "node:assert/strict";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { temporaryDirectory } from "../store/samples.ts";
import { runCli } from "./capture.ts";

/** What a released `init` wrote for a bot in a pod, with another last line. */
function folder(t: TestContext, setup: object) {
  const directory = temporaryDirectory(t);
  cpSync("test/released/a0ea4e8/init", directory, { recursive: true });
  const file = join(directory, "rbac-production.yaml");
  const edit = (change: (text: string) => string) => writeFileSync(file, change(readFileSync(file, "utf8")));
  edit((text) => text.replace(/(?<=countersign init: ).*/, JSON.stringify(setup)));
  const rbac = (...flags: string[]) => runCli(["rbac", "--config", join(directory, "countersign.yaml"), ...flags]);
  return { file, edit, rbac };
}

const bot = { kind: "ServiceAccount", namespace: "platform-tools", name: "countersign" };
const setup = { context: "admin", kubeconfig: null, server: "https://production.invalid", bot, constrained: true };
const plainForm = /verbs: \[impersonate\]/;

test("Guarantee (kubernetes): Printed again, RBAC keeps the account and the limits that init or --write saved", async (t) => {
  const { rbac, file } = folder(t, setup);
  const { out } = await rbac();
  assert.match(out, /^# Who: the service account platform-tools\/countersign\./m);
  assert.doesNotMatch(out, plainForm);
  assert.match((await rbac("--no-constrained")).out, plainForm);
  await rbac("--namespaces", "shop", "--write");
  const narrowed = readFileSync(file, "utf8");
  assert.match((await rbac()).out, /^# Where: reads and changes in shop\./m);
  await rbac("--write");
  assert.equal(readFileSync(file, "utf8"), narrowed);
  assert.ok(narrowed.endsWith(`init: ${JSON.stringify(setup)}\n`));
});

test("with nothing saved and no cluster to ask, it prints the older form for accounts, also into its own file", async (t) => {
  const { rbac, file } = folder(t, setup);
  for (const lose of [() => writeFileSync(file, ""), () => rmSync(file)]) {
    lose();
    const { code, out, err } = await rbac();
    assert.deepEqual([code, out], [0, (await rbac("--no-constrained")).out]);
    assert.match(out, plainForm);
    assert.match(err, /this command runs outside it.*--constrained is narrower/);
  }
  const first = await rbac("--constrained", "--bot", "a/b", "--write");
  assert.match(first.out, /--kube-context ADMIN_CONTEXT /);
  assert.match(first.err, /No flags are saved in .* or the rights get wider/);
  assert.match(first.err, /If the cluster has another bot, this would take its rights away/);
  assert.match((await rbac()).out, /^# Who: the service account a\/b\.[\s\S]*\(constrained\)/m);
});

test("a file with a byte order mark and CRLF counts, a damaged one is refused, and an emptied one is named", async (t) => {
  const { rbac, edit } = folder(t, setup);
  const { out } = await rbac();
  edit((text) => `\uFEFF${text.replaceAll("\n", "\r\n")}`);
  assert.equal((await rbac()).out, out);
  edit((text) => `${text}# For the next countersign rbac: {"namespace":["shop"]}\n`);
  assert.match((await rbac()).err, /can't read the saved option “namespace”/);
  edit((text) => text.slice(0, -9));
  assert.match((await rbac()).err, /can't read the line “# For the next countersign rbac:”/);
  edit(() => "");
  assert.match((await rbac("--constrained")).err, /is empty, so the flags that it had saved are lost/);
});

test("for the cluster that the bot runs in it gives Helm's command, unless kubectl is asked for", async (t) => {
  const { rbac, file } = folder(t, setup);
  const { out, err } = await rbac();
  assert.doesNotMatch(out, /kubectl apply/);
  assert.match(
    out,
    /^# Install: helm upgrade countersign CHART -n platform-tools .* rbac\.objects=rbac-production\.yaml$/m,
  );
  assert.match(err, /for the Helm chart/);
  assert.match(
    (await rbac("--write")).out,
    /^ {2}helm --kube-context admin upgrade countersign \S+ -n platform-tools /m,
  );
  assert.ok((await rbac("--write", "--kubectl")).out.endsWith(`kubectl --context admin apply -f ${file}\n`));
  assert.match((await rbac()).out, /^# .*apply with kubectl apply -f -$/m);
});

test("--kinds names the saved kinds that it drops", async (t) => {
  const { rbac } = folder(t, setup);
  await rbac("--kinds", "services,configmaps", "--write");
  assert.match((await rbac("--kinds", "configmaps,pods")).err, /name them too: services\n/);
});
