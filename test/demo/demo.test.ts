// Tests that the demo resumes where it stopped, and explains why it cannot start.

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { parse } from "yaml";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { DEMO_BOT, demoTokens, seedDemo } from "../../demo/cluster/seed/demo.ts";
import type { PageState } from "../../demo/slack/page-protocol.ts";
import { runningMs } from "../../demo/slack/running-time.ts";
import { type Demo, type DemoOptions, startDemo } from "../../demo/start.ts";
import { silent } from "../store/samples.ts";
import { sendCommandUntilSettled } from "../support/chat.ts";
import { statusOver } from "../support/https-status.ts";
import { longPause } from "../support/pause.ts";
import { demoClocks } from "../support/slack-clock.ts";

/** Hooks run in the order they were given: the demos end before their directory goes. */
const running = new Map<string, Demo[]>();

function directoryFor(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "countersign-demo-"));
  running.set(directory, []);
  t.after(async () => {
    for (const demo of running.get(directory) ?? []) await demo.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}

const plain = { fresh: false, port: 0, kubeconfig: null, context: null, log: silent } as const;

async function start(options: Partial<DemoOptions> & { readonly directory: string }): Promise<Demo> {
  const demo = await startDemo({ ...plain, ...demoClocks(), ...options });
  running.get(options.directory)?.push(demo);
  return demo;
}

async function act(demo: Demo, text: string): Promise<void> {
  const answer = await fetch(`${demo.pageUrl}page/api/act`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ kind: "command", as: "U0ANA0001", channel: "C0PAYMENT", text }),
  });
  assert.equal(answer.status, 200);
}

async function stateOf(demo: Demo): Promise<PageState> {
  return (await (await fetch(`${demo.pageUrl}page/api/state?as=U0BEN0001`)).json()) as PageState;
}

/** Asks the page again until it says so. */
async function until(demo: Demo, isSo: (state: PageState) => boolean): Promise<PageState> {
  const giveUpAt = runningMs() + 120_000;
  for (;;) {
    const state = await stateOf(demo);
    if (isSo(state)) return state;
    if (runningMs() > giveUpAt)
      assert.fail(`${isSo} never held. The page has:\n${state.messages.map(({ text }) => text).join("\n")}`);
    await longPause();
  }
}

test("where the demo had to change its own configuration, such as a port that was taken, that change rules", async (t) => {
  const directory = directoryFor(t);
  const first = await start({ directory });
  await first.stop();
  const config = join(directory, "countersign.yaml");
  const port = Number(/baseUrl: http:\/\/127\.0\.0\.1:(\d+)/.exec(readFileSync(config, "utf8"))?.[1]);
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(port, "127.0.0.1", resolve));
  t.after(() => other.close());
  const second = await start({ directory });
  const accepted = "by somebody on the bot's machine, without approval";
  await until(second, (state) => JSON.stringify(state.messages).includes(accepted));
  assert.notEqual(Number(/baseUrl: http:\/\/127\.0\.0\.1:(\d+)/.exec(readFileSync(config, "utf8"))?.[1]), port);
});

test("a new demo", async (t) => {
  const directory = directoryFor(t);
  const demo = await start({ directory });
  await t.test("tells why checkout is broken: its release, what people notice, and a plot", () => diagnoses(demo));
  await t.test("has outside systems, and its cluster over TLS, without which kubectl sends no token", () =>
    answersOutside(demo, directory),
  );
  await t.test("links to the web page and the pager, which no other site can use", () => linksToPages(demo));
});

async function linksToPages(demo: Demo): Promise<void> {
  const [webUrl = "", pagerUrl = ""] = (await stateOf(demo)).links.map(({ href }) => href);
  assert.match(webUrl, /^http:\/\/localhost:\d+\/web$/);
  assert.ok(demo.welcome.includes(webUrl) && demo.welcome.includes(pagerUrl), demo.welcome);
  assert.match(await (await fetch(webUrl)).text(), /Sign in with Acme sign-in/);

  const fromElsewhere = await fetch(`${pagerUrl}slack/down`, {
    method: "POST",
    headers: { origin: "https://other.example" },
  });
  const otherLink = await fetch(`${pagerUrl}calls`, { method: "POST", body: '{"link": "https://other.example/"}' });
  assert.deepEqual([fromElsewhere.status, otherLink.status], [403, 400]);
  assert.match(await (await fetch(pagerUrl)).text(), /Slack is up.*None yet/s);
}

async function diagnoses(demo: Demo): Promise<void> {
  const says = (state: PageState): string => state.messages.map((one) => JSON.stringify(one)).join("\n");
  await act(demo, "/ops diagnose checkout --why --share");
  const state = await until(demo, (seen) => /Revision 42 ends with exit code 1/.test(says(seen)));
  assert.match(says(state), /Explains: .*3[01][.\d]* % of requests fail/);
  await until(demo, (seen) => says(seen).includes("shop-checkout-failed-requests.png"));
  assert.doesNotMatch(says(state), /You may not read/);
  assert.match(says(state), /Not affected: [^"]*node/);
  await act(demo, "/ops traces checkout --share");
  const traced = await until(demo, (seen) => says(seen).includes("Open the trace"));
  assert.match(says(traced), /payment gateway handshake/);
}

async function answersOutside(demo: Demo, directory: string): Promise<void> {
  const { clusters, users } = parse(readFileSync(join(directory, "admin.kubeconfig"), "utf8"));
  const { server, "certificate-authority-data": authority } = clusters[0].cluster;
  assert.equal(await statusOver({ server, ca: atob(authority), token: users[0].user.token }, "/api/v1/secrets"), 200);
  await act(demo, "/ops metrics up --share");
  await until(demo, (state) => state.messages.some((one) => one.text.includes("3 series now: up")));
  await act(demo, "/ops search checkout --level error --share");
  await until(demo, (state) => JSON.stringify(state.messages).includes("panic: capabilities: required setting"));
  await act(demo, "/ops workflows --share");
  await until(demo, (state) => state.messages.some((one) => one.text.includes("The newest runs in acme/shop")));
  await act(demo, "/ops workflow show 102 --share");
  await until(demo, (state) => JSON.stringify(state.messages).includes("expected 19.99, got 20.01"));
  // A check waits only a few seconds for the caches.
  await sendCommandUntilSettled(demo, "U0ANA0001", "checks health production:", /has not answered yet|no current view/);
  await act(demo, "/ops checks monthly production: --share");
  const { messages } = await until(demo, (state) => state.messages.some((one) => one.text.includes("Monthly check")));
  const digest = JSON.stringify(messages.find((one) => one.text.includes("Monthly check")));
  assert.match(digest, /Deployment shop\/checkout.*Not checked \(health\): You may list only some/);
  assert.doesNotMatch(digest, /Not checked \(silences/);
  await act(demo, "/ops checks bypass production: --share");
  const bypass = await until(demo, (state) => state.messages.some((one) => one.text.includes("Bypass check")));
  const found = JSON.stringify(bypass.messages.find((one) => one.text.includes("Bypass check")));
  assert.match(found, /acme:first-admins can do anything.*acme:contractors can run commands/);
  assert.doesNotMatch(found, /(User|Group) countersign/);
  await act(demo, "/ops rotate secret/database -n portal");
  await until(demo, (state) => /refresh database.*restart login/.test(JSON.stringify(state.messages)));
  await act(demo, "/ops drill start service-down shop/search");
  await until(demo, (state) => state.messages.some((one) => /^Drill service-down.*waits to be/.test(one.text)));
  const [, url = "", token, body = ""] = /curl (\S+) -H 'Authorization: (.+?)' -d '(.+)'/.exec(demo.welcome) ?? [];
  const asked = await fetch(url, { method: "POST", headers: { authorization: `${token}` }, body });
  assert.equal(asked.status, 201, await asked.text());
  await until(demo, (state) => state.messages.some((one) => /^Caller pipeline asks.*waits to be/.test(one.text)));
}

const waits = (state: PageState) => state.messages.some((one) => one.text.includes("waits to be approved"));

test("a restart keeps conversations, requests, the cluster, the signing key and the configuration, and --fresh starts over", async (t) => {
  const directory = directoryFor(t);
  const first = await start({ directory });
  await act(first, "/ops rollback checkout because it fails");
  const before = await until(first, waits);
  await first.stop();
  const keys = readFileSync(join(directory, "cluster.json"), "utf8");
  const config = join(directory, "countersign.yaml");
  writeFileSync(config, `${readFileSync(config, "utf8")}# a change of mine\n`);
  const second = await start({ directory });
  const after = await until(second, (state) => state.messages.length >= before.messages.length);
  assert.ok(waits(after));
  assert.match(readFileSync(config, "utf8"), /# a change of mine/);
  const uid = /"uid":"([^"]+)"/.exec(keys)?.[1] ?? "none";
  assert.ok(readFileSync(join(directory, "cluster.json"), "utf8").includes(uid), "the same cluster");
  await act(second, "/ops restart search because the second run can change things too");
  const both = await until(second, (state) => state.messages.some((one) => one.text.includes("Restart search")));
  assert.ok(
    both.messages.every((one) => !one.text.includes("checkpoint.refused")),
    "the log goes on under the same key",
  );

  await second.stop();
  const fresh = await start({ directory, fresh: true });
  assert.ok(!waits(await stateOf(fresh)));
});

test("a taken port is named, with what to type instead, and nothing is left running", async (t) => {
  const directory = directoryFor(t);
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
  t.after(() => other.close());
  const address = other.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  await assert.rejects(
    startDemo({ ...plain, directory, port }),
    new RegExp(`Port ${port} of 127\\.0\\.0\\.1 is taken.*--port ${port + 1}`),
  );
  assert.ok(!existsSync(join(directory, "demo.pid")));
});

test("a second demo in the same directory is sent to the first", async (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, "demo.pid"), `${process.ppid} http://127.0.0.1:4321/\n`);
  await assert.rejects(
    startDemo({ ...plain, directory }),
    /already runs in .* Its page is http:\/\/127\.0\.0\.1:4321\//,
  );
});

test("--kubeconfig takes a cluster of one's own, and puts the sample's configuration aside", async (t) => {
  const directory = directoryFor(t);
  const own = await startSampleCluster({
    name: "mine",
    seed: seedDemo,
    tokens: demoTokens((user) => `token-of-${user}`),
    podReadyMs: 20,
  });
  t.after(() => own.stop());
  const kubeconfig = join(directory, "mine.kubeconfig");
  own.kubeconfig(DEMO_BOT, kubeconfig);
  writeFileSync(join(directory, "countersign.yaml"), "# for the sample cluster\n");
  const demo = await start({ directory, kubeconfig });
  assert.match(demo.welcome, /countersign\.before\.yaml/);
  await act(demo, "/ops restart cart because it is mine");
  await until(demo, waits);
  await assert.rejects(
    startDemo({ ...plain, directory: directoryFor(t), kubeconfig: "/nowhere/x" }),
    /no kubeconfig at/,
  );
});
