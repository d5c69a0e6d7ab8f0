// Browser test: an agent diagnoses checkout and proposes a fix, two people approve, and it reads the result.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import type { Browser } from "playwright-core";
import { type Json, type JsonObject, listAt, textAt } from "../../src/core/json/json.ts";
import { installedPackage } from "../support/installed.ts";
import { textOf } from "../support/mcp.ts";
import { approve, cardOf } from "./approving.ts";
import { openChromium } from "./chromium.ts";
import { type DemoProcess, startInstalledDemo } from "./demo-process.ts";
import { press, signIn } from "./signing-in.ts";
import { SlackPage } from "./slack-page.ts";

const { cli } = await installedPackage();
const directory = mkdtempSync(join(tmpdir(), "countersign-agent-"));
const pictures = process.env.PICTURES ?? directory;
const env = { XDG_CONFIG_HOME: join(directory, "home") };

let browser: Browser;
let demo: DemoProcess;
before(async () => {
  browser = await openChromium();
  demo = await startInstalledDemo(directory);
});
after(async () => {
  await browser?.close();
  await demo?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** `countersign login`, with the address that it prints opened in the browser. */
async function logIn(slackPage: SlackPage, mcpUrl: string): Promise<void> {
  const login = spawn(process.execPath, [cli, "login", mcpUrl], { env, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(login, "exit");
  for await (const line of createInterface({ input: login.stdout })) {
    if (!line.startsWith("  http")) continue;
    const tab = await slackPage.page.context().newPage();
    await tab.goto(line.trim());
    await press(
      slackPage.beside(tab, "agent-login"),
      "the company asks whose agent it is",
      /(Sign in|Continue) as Ana/,
    );
    // A tab that is closed while it navigates may never say that it is closed.
    await tab.getByText("You can close this page").waitFor();
    await slackPage.page.bringToFront();
  }
  assert.deepEqual(await ended, [0, null]);
}

test("an agent finds the cause and proposes the rollback, two people approve, and it reads the result", async (t) => {
  const mcpUrl = /http:\S+\/mcp/.exec(demo.output())?.[0] ?? assert.fail(demo.output());
  const context = await browser.newContext({ viewport: { width: 390, height: 844 } });
  const slackPage = new SlackPage(await context.newPage(), { folder: pictures, prefix: "agent" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.closeGreeting();
  await signIn(slackPage, "Ana");
  await logIn(slackPage, mcpUrl);

  const agent = new Client({ name: "claude-code", version: "1" });
  await agent.connect(new StdioClientTransport({ command: process.execPath, args: [cli, "mcp"], env }));
  t.after(() => agent.close());
  const call = async (name: string, args: JsonObject): Promise<Json> => {
    const result = JSON.parse(JSON.stringify(await agent.callTool({ name, arguments: args })));
    t.diagnostic(`${name}:\n${textOf(result)}`);
    assert.notEqual(result.isError, true, textOf(result));
    return result;
  };

  const diagnosis = textOf(await call("diagnose", { target: "checkout" }));
  const cause = /Revision 42 ends with exit code 1/.exec(diagnosis)?.[0] ?? assert.fail(diagnosis);
  const command = /^> Roll back to 41: (.+)$/m.exec(diagnosis)?.[1] ?? assert.fail(diagnosis);
  const proposed = await call("propose_change", { command, reason: cause, idempotency_key: "checkout-42" });
  const [id, digest] = ["plan_id", "digest"].map((key) => textAt(proposed, "structuredContent", key)) as [
    string,
    string,
  ];
  assert.match(textAt(proposed, "structuredContent", "untrusted", "diff"), /^-.*v2\.42\.0[\s\S]*^\+.*v2\.41/m);
  assert.match(textAt(proposed, "structuredContent", "untrusted", "needs"), /^2 approvals/);

  await slackPage.step("ana sees her agent's card, and can't approve it", async () => {
    await slackPage.openChannel("platform-approvals");
    await cardOf(slackPage, id).getByText(`(from a terminal or an agent): “${cause}`).waitFor();
    await cardOf(slackPage, id).getByText("Review and approve").click();
    await slackPage.page
      .getByText(/your agent proposed it/)
      .first()
      .waitFor();
  });
  if (await slackPage.modal.isVisible()) await slackPage.closeModal();
  await slackPage.step("ben and finn approve", async () => {
    for (const person of ["ben", "finn"] as const) {
      await slackPage.be(person);
      await slackPage.openChannel("platform-approvals");
      await approve(slackPage, id);
    }
  });

  const ended = await call("get_plan", { plan_id: id, wait_seconds: 30 });
  assert.deepEqual(
    ["state", "digest"].map((key) => textAt(ended, "structuredContent", key)),
    ["done", digest],
  );
  const votes = listAt(ended, "structuredContent", "untrusted", "votes");
  assert.deepEqual(
    votes.map((vote) => textAt(vote, "name").toLowerCase().split(" ")[0]),
    ["ben", "finn"],
  );
  assert.match(textOf(await call("diagnose", { target: "checkout" })), /shop\/checkout looks well/);
  await slackPage.step("the card says that it is done", () =>
    cardOf(slackPage, id).getByText("Done and verified").waitFor(),
  );
});
