// Starts a bot with recorded roles, and runs the terminal's end of a shell in this process, on streams that play a terminal.
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { PassThrough, Writable } from "node:stream";
import { mock } from "node:test";
import { loadCredentials } from "../../src/cli/agent/credentials.ts";
import { runShell } from "../../src/cli/shell/run.ts";
import type { Store } from "../../src/core/ports/store.ts";
import type { LocalContext } from "../../src/core/ports/terminal.ts";
import type { Shell } from "../../src/core/records/shell.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { shellsFeature } from "../../src/features/shells/index.ts";
import { type AgentTestEnvOptions, startAgentTestEnv } from "./agents.ts";
import { approve, idOf, requestChange, sendCommand, waitForCardText } from "./chat.ts";
import { JumpClock } from "./jump-clock.ts";
import { pause } from "./pause.ts";
import { withRecordedRoles } from "./recorded-roles.ts";
import { noRateLimit } from "./runbooks.ts";
import { withFastTime } from "./scenario-steps.ts";
import { ana, ben, type Teardown } from "./test-env.ts";

export const cartShell = "kubectl exec -it cart-0 -n shop -- sh";

export async function until(isTrue: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isTrue())) await pause();
}

interface Settings {
  readonly isTTY?: boolean;
  readonly context?: LocalContext | null;
}

export function startShellTerminal(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
  { isTTY = true, context = null }: Settings = {},
) {
  const shown: Buffer[] = [];
  const notices: string[] = [];
  const input = Object.assign(new PassThrough(), {
    isTTY,
    isRaw: false,
    setRawMode(isRaw: boolean) {
      input.isRaw = isRaw;
    },
  });
  const screen = new Writable({
    write(bytes: Buffer, _encoding, done) {
      shown.push(Buffer.from(bytes));
      done();
    },
  });
  const errors = new Writable({
    write(bytes: Buffer, _encoding, done) {
      notices.push(bytes.toString());
      done();
    },
  });
  const output = Object.assign(screen, { columns: 100, rows: 30 });
  const signals = new EventEmitter();

  let isOver = false;
  const command = { words, context, env, credentials: loadCredentials(undefined, env) };
  const exitCode = runShell(command, { input, output, errors, signals }).finally(() => {
    isOver = true;
  });
  const said = () => notices.join("");
  const bytes = () => Buffer.concat(shown);
  const waitFor = async (isThere: () => boolean, what: unknown): Promise<void> => {
    await until(() => isOver || isThere());
    if (!isThere()) throw new Error(`the shell ended without ${what}:\n${said()}`);
  };

  return {
    input,
    output,
    signals,
    exitCode,
    isOver: () => isOver,
    /** The bot's sentences. */
    said,
    /** The shell's output. */
    bytes,
    says: (pattern: RegExp) => waitFor(() => pattern.test(said()), pattern),
    shows: (text: string) => waitFor(() => bytes().includes(text), text),
    async code(): Promise<string> {
      await waitFor(() => /login shell/.test(said()), "a code");
      return [...said().matchAll(/login shell (\S+)/g)].at(-1)?.[1] ?? "";
    },
  };
}

export type ShellTerminal = ReturnType<typeof startShellTerminal>;

export async function startShellEnv(t: Teardown, options: AgentTestEnvOptions & { readonly rules?: object[] } = {}) {
  const served = mock.method(shellsFeature as Required<typeof shellsFeature>, "serve");
  t.after(async () => served.mock.restore());
  /** Those of the bot that runs, whose store no other process may open. */
  const deps = (): Deps => served.mock.calls.at(-1)?.arguments[0].handling.deps ?? assert.fail("no bot has started");

  const clock = new JumpClock();
  const { config = (text: string) => text, rules } = options;
  const limits = "  limits: { callsPerMinute: 600, callsPerMinuteOfAgent: 600 }\n";
  const botOptions = { clock, pace: noRateLimit, ...options.bot };
  const testEnv = await startAgentTestEnv(t, {
    ...options,
    bot: botOptions,
    config: (text) => config(`${withRecordedRoles(text, rules)}${limits}`),
  });

  const terminals: ShellTerminal[] = [];
  t.after(async () => {
    for (const terminal of terminals) terminal.signals.emit("SIGTERM");
  });

  const say = (line: string, user = ana) => sendCommand(testEnv, user, line);
  const inStore = <T>(work: (store: Store) => Promise<T>): Promise<T> => work(deps().store);
  const soon = <T>(happens: Promise<T>) => withFastTime(clock, happens);

  const start = (line: string | readonly string[] = cartShell, env: NodeJS.ProcessEnv = {}, user = ana) => {
    const words = typeof line === "string" ? line.split(" ") : line;
    const login = { COUNTERSIGN_URL: testEnv.baseUrl, COUNTERSIGN_TOKEN: testEnv.tokenFor(user) };
    const terminal = startShellTerminal(words, { ...login, ...env });
    terminals.push(terminal);
    return terminal;
  };

  /** Returns the request's id. */
  const complete = async (line: string, user = ana): Promise<string> => {
    const card = await requestChange(testEnv, user, `${line} because of an alarm`);
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    return idOf(card);
  };

  /** Types the code, and waits for the prompt. */
  const open = async (terminal = start(), user = ana) => {
    await say(`login shell ${await terminal.code()}`, user);
    await soon(terminal.shows("/ $ "));

    const process = testEnv.cluster.execs.shells.at(-1);
    if (process === undefined) throw new Error("no shell runs");
    return { ...terminal, process, id: /sh-\w{7}/.exec(terminal.said())?.[0] ?? "" };
  };

  const ended = async (id: string): Promise<Shell["end"]> => {
    const read = async () => (await inStore((store) => store.shells.get(id)))?.end ?? null;
    await soon(until(async () => (await read()) !== null));
    return read();
  };

  return { testEnv, clock, botOptions, deps, say, inStore, soon, start, complete, open, ended };
}
