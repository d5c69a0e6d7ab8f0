// Plays an interactive shell: a prompt, the echo of keys, and the played commands. No process is ever started.
import { StringDecoder } from "node:string_decoder";
import type { Played } from "./commands.ts";

const prompt = "/ $ ";
const [interrupt, endOfInput, backspace] = ["\x03", "\x04", "\x7f"];

export const isShell = (command: readonly string[]): boolean =>
  command.length === 1 && /^((\/usr)?\/bin\/)?(ba|a)?sh$/.test(command[0] ?? "");

/** A terminal has one stream, and ends lines with a carriage return. */
export function inTerminal({ stdout = "", stderr = "", ...rest }: Played): Played {
  const text = Buffer.concat([Buffer.from(stdout), Buffer.from(stderr)]).toString("latin1");
  return { ...rest, stdout: Buffer.from(text.replaceAll("\n", "\r\n"), "latin1") };
}

interface ShellPorts {
  readonly print: (bytes: string | Uint8Array) => Promise<void>;
  readonly play: (command: readonly string[]) => Played;
}

export class PlayedShell {
  /** All input so far, also what was not echoed. */
  typed = "";
  size = { columns: 0, rows: 0 };
  /** A test can print through this, as a background process would. */
  readonly print: ShellPorts["print"];
  readonly #play: ShellPorts["play"];
  readonly #exit = Promise.withResolvers<number>();
  readonly #decoder = new StringDecoder();
  #line: string[] = [];
  #echoes = true;
  #exitCode = 0;
  /** Keys wait for the command before them. */
  #queue: Promise<void>;

  constructor({ print, play }: ShellPorts) {
    this.print = print;
    this.#play = play;
    this.#queue = print(prompt);
  }

  get exited(): Promise<number> {
    return this.#exit.promise;
  }

  resize(columns: number, rows: number): void {
    this.size = { columns, rows };
  }

  type(bytes: Buffer): void {
    const keys = this.#decoder.write(bytes);
    this.typed += keys;
    this.#queue = this.#queue.then(async () => {
      for (const key of keys) await this.#press(key);
    });
  }

  async #press(key: string): Promise<void> {
    if (key === "\r" || key === "\n") return this.#enter();
    if (key === endOfInput && this.#line.length === 0) return this.#exit.resolve(this.#exitCode);
    if (key === backspace) return this.#echo(this.#line.pop() === undefined ? "" : "\b \b");
    if (key === interrupt) {
      this.#line = [];
      return this.print(`^C\r\n${prompt}`);
    }
    if (key < " ") return;

    this.#line.push(key);
    return this.#echo(key);
  }

  async #echo(text: string): Promise<void> {
    if (this.#echoes) await this.print(text);
  }

  async #enter(): Promise<void> {
    const line = this.#line.splice(0).join("").trim();
    await this.#echo("\r\n");

    const [name, code = this.#exitCode] = line.split(/\s+/);
    if (name === "exit") return this.#exit.resolve(Number(code) || 0);

    const { stdout = "", end = 0, until } = inTerminal(this.#run(line));
    await this.print(stdout);
    await until;
    this.#exitCode = typeof end === "number" ? end : 1;
    await this.print(prompt);
  }

  #run(line: string): Played {
    if (line === "stty size") return { stdout: `${this.size.rows} ${this.size.columns}\n` };
    if (line !== "stty echo" && line !== "stty -echo") return this.#play(["sh", "-c", line]);

    this.#echoes = line === "stty echo";
    return {};
  }
}
