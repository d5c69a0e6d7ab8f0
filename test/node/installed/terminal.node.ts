// Works from a real terminal, under enforcement: files, an editor, a loop, and shells that are recorded and cut.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { startCompanyWithTerminal } from "../terminal/company.ts";
import { findBotProcess } from "./bot-process.ts";
import { checkoutManifest, inPod } from "./company.ts";

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
const shellLine = "countersign ops kubectl exec -it deploy/cart -n shop -- sh";

function readCast(file: string) {
  const [header, ...events] = file.trimEnd().split("\n").map(JSON.parse);
  const output = events.map(([, kind, text]) => (kind === "o" ? text : "")).join("");
  return { header, events, output };
}

test("Guarantee (kubernetes): From a terminal, changes need approvals, and a shell is recorded and ends with its grant", async (t) => {
  const company = await startCompanyWithTerminal(t);
  const { run, say, change, terminal, laptop, downloadRecording } = company;
  const inBot = (command: string) => run(`${inPod.replace("kubectl", company.testBed)} ${command}`);
  const read = (object: string, path: string) => run(`kubectl -n shop get ${object} -o jsonpath='{${path}}'`);

  /** Votes in Slack on the request that the terminal shows. */
  async function approveShown(title: string): Promise<void> {
    const [, id] = await terminal.shows(new RegExp(`^(r-\\w{7}): ${title}[^]*^Card: `, "m"));
    await say(`ben: approve ${id}`);
    await terminal.shows(new RegExp(`^${id}: [^]*^ben approved`, "im"));
    await say(`chloe: approve ${id}`);
    await terminal.shows(new RegExp(`^${id} done`, "m"));
  }

  async function typeCode(): Promise<string> {
    const [, command] = await terminal.shows(/\/ops (login shell \S+)/);
    await say(`ana: ${command}`);
    return (await terminal.shows(/recorded as (sh-\w{7})[\s\S]*\$$/))[1];
  }

  /** The details of the audit log's entries with this code. */
  async function logged(code: string) {
    const file = `/var/lib/countersign/export-${Date.now()}.jsonl`;
    await inBot(`audit export --out ${file}`);

    const lines = readFileSync(`/proc/${findBotProcess()}/root${file}`, "utf8").trimEnd().split("\n");
    const entries = lines.map((line) => JSON.parse(line));
    return entries.filter((entry) => entry.code === code).map(({ details }) => details);
  }

  async function endOf(shell: string) {
    const find = async () => (await logged("shell.ended")).find((details) => details.shell === shell);
    return until({ what: `the end of ${shell} in the audit log`, withinMs: 120_000, everyMs: 5_000 }, find);
  }

  await t.test("kubectl alone changes nothing, and opens no shell", async () => {
    assert.match(await run("! kubectl -n shop scale deployment/checkout --replicas=0"), /forbidden/i);
    assert.match(await run("! kubectl -n shop exec deployment/checkout -- true"), /forbidden/i);
  });

  await t.test("a folder is applied", async () => {
    mkdirSync(join(laptop.cwd, "app"));
    for (const name of ["cart", "search"])
      writeFileSync(join(laptop.cwd, `app/${name}.yaml`), checkoutManifest("v1").replaceAll(": checkout", `: ${name}`));

    await terminal.start("countersign ops kubectl apply -f app/ because of the new services");
    await approveShown("Apply");
    assert.equal(await terminal.exitCode(), 0);
    assert.equal(await read("deployment cart search", "..readyReplicas"), "1 1");
    assert.match(company.everything(), /from a terminal or an agent/);
  });

  await t.test("an edit in vi becomes a patch", async () => {
    await terminal.start("countersign ops kubectl edit configmap/settings -n shop because it is too fast");
    await terminal.shows(/MODE: fast/);
    terminal.type(":%s/MODE: fast/MODE: safe/");
    terminal.type(":wq");

    await approveShown("");
    assert.equal(await terminal.exitCode(), 0);
    assert.equal(await read("configmap/settings", ".data"), '{"MODE":"safe"}');
  });

  await t.test("a loop restarts three workloads, one after the other", async () => {
    const names = ["cart", "search", "checkout"];
    await terminal.start(
      `for name in ${names.join(" ")}; do countersign ops restart $name because of a new certificate || break; done`,
    );

    for (const name of names) await approveShown(`Restart \\S*${name}`);
    assert.equal(await terminal.exitCode(), 0);
    assert.equal((await run("kubectl -n shop get deployments -o yaml")).match(/restartedAt: /g).length, 3);
  });

  await t.test("Ctrl-C withdraws a request", async () => {
    await terminal.start("countersign ops scale cart 3 because of a sale");
    const [, id] = await terminal.shows(/^(r-\w{7}): [\s\S]*^Card: /m);
    terminal.press("C-c");

    await terminal.shows(new RegExp(`${id} is withdrawn`));
    assert.equal(await terminal.exitCode(), 130);
    assert.match(await say(`ana: request ${id}`), /cancelled|withdrawn/i);
  });

  let [grant, shell] = ["", ""];
  const requestAccess = async () => {
    await terminal.start(shellLine);
    const [, request] = await terminal.shows(/\/ops (grant .*)/);
    await change(request.replace(/ because .*|$/, " because orders hang"));
    shell = await typeCode();
    [, grant] = await terminal.shows(/your access (r-\w{7}) ends/);
  };

  await t.test("a shell opens after its grant and its code, and the grant lets kubectl open none", async () => {
    await requestAccess();
    terminal.type("cat /www/index.html; echo ' is served'");
    await terminal.shows(/^v1 is served/m);

    assert.doesNotMatch(await run(`${company.testBed} get rolebindings,serviceaccounts -A`), new RegExp(grant));
    assert.match(await run("! kubectl -n shop exec deployment/cart -- true"), /forbidden/i);
  });

  await t.test("the pod's terminal follows the window's size", async () => {
    terminal.resize(91, 33);
    terminal.type("sleep 1; stty size");
    await terminal.shows(/^33 91$/m);
  });

  await t.test("revoke cuts it", async () => {
    terminal.type('echo "$((6 * 7))?"; read -s answer; echo "$(printf %s $answer | wc -c) letters"');
    await terminal.shows(/^42\?/m);
    terminal.type("not-echoed");
    await terminal.shows(/^10 letters/m);

    await say(`ana: revoke ${grant}`);
    await terminal.shows(/The shell was cut/, 10_000);
    assert.equal(await terminal.exitCode(), 255);
    terminal.resize(160, 50);
  });

  await t.test("its recording has the audit log's hash, and asciinema plays it", async () => {
    assert.match(await say(`ana: recording ${shell}`), /Only a rule/);
    const file = await downloadRecording(shell);
    assert.partialDeepStrictEqual(await endOf(shell), { sha256: sha256(file), cause: "grant-ended", isComplete: true });
    assert.ok(readCast(file).events.some(([, kind, size]) => kind === "r" && size === "91x33"));
    assert.doesNotMatch(file, /not-echoed/);
    assert.doesNotMatch(company.everything(), /is served/);

    writeFileSync(join(laptop.cwd, "shell.cast"), file);
    await terminal.start("asciinema play --idle-time-limit 0.2 shell.cast");
    await terminal.shows(/^v1 is served[\s\S]*^33 91$[\s\S]*^10 letters/m);
    assert.equal(await terminal.exitCode(), 0);
  });

  await t.test("kill -9 of the bot ends a shell, whose recording verifies up to its last second", async () => {
    await requestAccess();
    terminal.type('i=0; while sleep 0.1; do echo "tenth $((i += 1))"; done');
    await terminal.shows(/^tenth 30$/m);
    process.kill(findBotProcess(), "SIGKILL");

    assert.equal(await terminal.exitCode(), 255);
    const lastTenth = (text: string) => Number([...text.matchAll(/^tenth (\d+)/gm)].at(-1)[1]);
    const shown = lastTenth(terminal.screen());

    await until({ what: "a new process of the bot", withinMs: 120_000, everyMs: 2_000 }, async () => findBotProcess());
    await company.waitForBot();
    const end = await endOf(shell);
    const file = await downloadRecording(shell);
    assert.partialDeepStrictEqual(end, { sha256: sha256(file), cause: "bot-died", isComplete: false });

    const recorded = lastTenth(readCast(file).output);
    assert.ok(shown - recorded <= 10, `the terminal showed ${shown} tenths, and the recording has ${recorded}`);
  });

  await t.test("the log verifies, and the webhook has admitted each shell once", async () => {
    await inBot("audit verify");
    const shells = async (code: string) => (await logged(code)).flatMap(({ shell }) => shell ?? []);
    assert.deepEqual(await shells("stream.admitted"), await shells("shell.opened"));
    assert.ok((await shells("shell.opened")).includes(shell));
  });
});
