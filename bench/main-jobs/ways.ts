// Sends a command as Ana by Slack, on the web page, from a terminal or over MCP.
import { execFile, type PromiseWithChild } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { JsonObject } from "../../src/core/json/json.ts";
import { messageText } from "../../test/support/chat.ts";
import { callTool, cursorOf, refusalOf, textOf } from "../../test/support/mcp.ts";
import { openPlainBrowser } from "../../test/support/plain-browser.ts";
import { ana } from "../../test/support/test-env.ts";
import { enterBySignIn, linkOn, type SignIn, textOn } from "../../test/support/web-sign-in.ts";
import type { Stage } from "./stage.ts";

export const wayNames = ["slack", "page", "terminal", "mcp"] as const;
export type WayName = (typeof wayNames)[number];

export interface Read {
  readonly verb: string;
  readonly target: string;
  readonly flags?: Readonly<Record<string, number>>;
  /** Each must stand in the answer. */
  readonly says: readonly string[];
}

export interface Change {
  readonly command: string;
  readonly manifest?: string;
}

/** Stops the clock while a person acts. */
export type WithoutClock = <Result>(work: () => Promise<Result>) => Promise<Result>;

export interface Way {
  /** What a person has done before they type. It is not timed. */
  prepare?(): Promise<void>;
  /** Resolves with the whole answer. */
  read(read: Read): Promise<string>;
  /** Resolves with the answer. The card may come before it or after it. */
  request(change: Change, withoutClock: WithoutClock): Promise<string>;
}

export type Ways = Readonly<Record<WayName, Way>>;

const reason = "of the release plan";
const answerWithinMs = 60_000;

function lineOf({ verb, target, flags = {} }: Read): string {
  return [verb, target, ...Object.entries(flags).map(([name, value]) => `--${name} ${value}`)].join(" ");
}

export async function openWays(stage: Stage): Promise<Ways> {
  return { slack: bySlack(stage), page: await onPage(stage), terminal: await fromTerminal(stage), mcp: overMcp(stage) };
}

function bySlack({ slack }: Stage): Way {
  async function send(act: () => Promise<unknown>, says: readonly string[]): Promise<string> {
    const shown = () => [...slack.ephemerals(ana), ...slack.directMessages(ana), ...slack.messages("#general")];
    const earlier = new Set(shown().map(({ ts }) => ts));
    const answer = (): string =>
      shown()
        .filter(({ ts, user }) => !earlier.has(ts) && user !== ana)
        .flatMap((message) => [messageText(message), ...message.files.map((id) => slack.file(id)?.content)])
        .join("\n");

    await act();
    const find = (): string | undefined => [answer()].find((text) => says.every((part) => text.includes(part)));
    return slack.waitUntil(find, says.join(), answerWithinMs).catch(answer);
  }

  const type = (text: string) => slack.as(ana).command("#general", "/ops", text);
  function attach(text: string, manifest: string) {
    const fileIds = [slack.as(ana).upload("app.yaml", manifest).id];
    return slack.as(ana).say("#general", `<@${slack.botUser}> ${text}`, { fileIds });
  }

  return {
    read: (read) => send(() => type(lineOf(read)), read.says),
    request({ command, manifest }) {
      const text = `${command} because ${reason}`;
      return send(() => (manifest === undefined ? type(text) : attach(text, manifest)), ["r-"]);
    },
  };
}

/** The provider remembers a person for some minutes. */
const signIn: SignIn = (browser, page) =>
  browser.press(page, page.html.includes("Continue as Ana") ? "Continue as Ana" : "Sign in as Ana");

async function onPage({ webUrl }: Stage): Promise<Way> {
  const { browser, entered } = await enterBySignIn(`${webUrl}/web`, signIn);
  const atProvider = browser.stoppingAt(`${webUrl}/web/callback`);
  const openForm = () => browser.open(entered.url);
  // A form is taken once, so each command needs a new one.
  let form = entered;

  return {
    async prepare() {
      form = await openForm();
    },
    read: async (read) => textOn(await browser.press(form, "Send", { text: lineOf(read) })),
    async request({ command, manifest = "" }, withoutClock) {
      const plan = await browser.press(form, "Send", { text: `${command} because ${reason}`, document: manifest });
      const back = await withoutClock(async () =>
        signIn(atProvider, await atProvider.open(linkOn(plan, "Confirm with"))),
      );
      return textOn(await browser.open(back.url));
    },
  };
}

async function fromTerminal({ cli, home, url }: Stage): Promise<Way> {
  const env = { HOME: home };
  await logIn(promisify(execFile)(process.execPath, [cli, "login", url], { env }));

  async function run(line: string): Promise<string> {
    const running = promisify(execFile)(process.execPath, [cli, "ops", ...line.split(" ")], { cwd: home, env });
    // `diagnose` exits with 1 for a workload that fails, and `--no-wait` with 8.
    const { stdout, stderr } = await running.catch((error) => error);
    return stdout + stderr;
  }

  return {
    read: (read) => run(lineOf(read)),
    request({ command, manifest }) {
      if (manifest !== undefined) writeFileSync(join(home, "app.yaml"), manifest);
      return run(`--no-wait ${command}${manifest === undefined ? "" : " -f app.yaml"} because ${reason}`);
    },
  };
}

async function logIn(running: PromiseWithChild<unknown>): Promise<void> {
  const printed = Promise.withResolvers<string>();
  running.child.stdout?.on("data", (text: string) => {
    const [address] = /(?<=^ {2})http\S+$/m.exec(text) ?? [];
    if (address !== undefined) printed.resolve(address);
  });

  const browser = openPlainBrowser({ stopAt: [] });
  const signedIn = printed.promise.then(async (address) => signIn(browser, await browser.open(address)));
  await Promise.all([running, signedIn]);
}

function overMcp({ url, token }: Stage): Way {
  const call = (name: string, args: JsonObject) => callTool({ url: `${url}/mcp`, token }, name, args);
  return {
    async read({ verb, target, flags }) {
      const pages = [await call(verb, { target, ...flags })];
      for (let cursor = cursorOf(pages[0]); cursor !== undefined; cursor = cursorOf(pages[pages.length - 1]))
        pages.push(await call(verb, { target, ...flags, cursor }));
      return pages.map(textOf).join("\n");
    },
    async request({ command, manifest }) {
      const result = await call("propose_change", { command, reason, ...(manifest !== undefined && { manifest }) });
      if (refusalOf(result) !== undefined) throw new Error(textOf(result));
      return textOf(result);
    },
  };
}
