// Runs a CLI command in this process and returns what it printed.
import { run } from "../../src/cli/run.ts";

export interface CliResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export function runCli(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<CliResult> {
  return captured(() => run(argv, env));
}

/** One at a time: standard output and error are this process's own. The test runner's events pass as bytes, and go on. */
export async function captured(command: () => Promise<number>): Promise<CliResult> {
  const said = { out: "", err: "" };
  const { stdout, stderr } = process;
  const [out, err] = [stdout.write, stderr.write];
  stdout.write = taking((text) => {
    said.out += text;
  }, out.bind(stdout));
  stderr.write = taking((text) => {
    said.err += text;
  }, err.bind(stderr));
  try {
    const code = await command();
    return { code, ...said };
  } finally {
    stdout.write = out;
    stderr.write = err;
  }
}

type Write = typeof process.stdout.write;

function taking(take: (text: string) => void, pass: Write): Write {
  return (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    if (typeof chunk !== "string") return pass(chunk);

    take(chunk);
    // The log waits for this before a command ends.
    const written = rest.find((argument) => typeof argument === "function");
    if (written !== undefined) process.nextTick(written);
    return true;
  };
}
