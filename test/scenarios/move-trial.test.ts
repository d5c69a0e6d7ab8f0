// Tests that a trial moves to other paths and another kubeconfig, as docs/operate/backup.md describes it.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { runCli } from "../cli/capture.ts";
import { oneApproval, requestAndComplete } from "../support/chat.ts";
import { ana, type BotEnv, startBotEnv, startTestEnv, writesOf } from "../support/test-env.ts";

async function run({ configFile }: BotEnv, ...argv: readonly string[]): Promise<string> {
  const { code, out, err } = await runCli([...argv, "--config", configFile]);
  assert.equal(code, 0, out + err);
  return out;
}

/** As the kubelet mounts a Secret. */
function mount(secret: string, folder: string): void {
  mkdirSync(folder, { recursive: true });
  const { data } = JSON.parse(readFileSync(secret, "utf8")) as { readonly data: Record<string, string> };
  for (const [name, value] of Object.entries(data))
    writeFileSync(join(folder, name), value, { encoding: "base64", mode: 0o440 });
}

test("a trial that is backed up while it runs goes on elsewhere, with one log that verifies", async (t) => {
  const laptop = await startTestEnv(t, { config: oneApproval });
  await laptop.startBot();
  await requestAndComplete(laptop, ana, "rollback checkout because it crashes");
  const directory = mkdtempSync(join(tmpdir(), "countersign-"));
  const [file, keys] = [join(directory, "trial.backup"), join(directory, "keys.json")];
  await run(laptop, "backup", file);
  await run(laptop, "backup", "--keys", keys);
  assert.match((await runCli(["restore", file, "--config", laptop.configFile])).err, /A bot or another restore is/);
  await laptop.stopBot();
  rmSync(join(laptop.directory, "kubeconfig"));

  const kubeconfig = join(directory, "kubeconfig");
  laptop.cluster.kubeconfig(DEMO_BOT, kubeconfig);
  const pod = await startBotEnv(t, { directory, kubeconfig, context: "production", config: oneApproval });
  mount(keys, join(directory, "data", "keys"));
  assert.match(await run(pod, "restore", file), /fit the backup/);
  const waiting = await run(pod, "accept");
  for (const pattern of [/countersign (accept policy \w+)/, /countersign (accept restore \w+)/])
    await run(pod, ...(pattern.exec(waiting)?.[1] ?? assert.fail(waiting)).split(" "));
  await pod.startBot();
  await requestAndComplete(pod, ana, "restart checkout because it hangs");
  await pod.stopBot();

  assert.match(await run(pod, "audit", "verify"), /entries are intact/);
  const codes = (await pod.records()).map(({ code }) => code);
  assert.deepEqual(
    codes.filter((code) => ["write.done", "store.restored"].includes(code)),
    ["write.done", "store.restored", "write.done"],
  );
  assert.equal(writesOf(laptop.cluster).length, 2);
  await run(pod, "backup", file);
});
