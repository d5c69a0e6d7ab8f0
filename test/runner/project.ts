// For the runner's tests: a small project in a temporary directory, and the runner as a program in it.
import { type ChildProcess, execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import type { TestContext } from "node:test";

export interface Started {
  readonly child: ChildProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly output: string }>;
}

export interface Project {
  readonly directory: string;
  /** Starts a program of this repository in the project. */
  start(program: string, args: readonly string[], env?: NodeJS.ProcessEnv): Started;
  /** The lines of a file; none where it is missing. */
  lines(file: string): readonly string[];
}

export function makeProject(t: TestContext, files: Readonly<Record<string, string>>): Project {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), "runner-")));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [name, content] of Object.entries({ "package.json": '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return {
    directory,
    start(program, args, env = {}) {
      const { promise: ended, resolve: end } = Promise.withResolvers<Awaited<Started["ended"]>>();
      const options = { cwd: directory, env: { ...process.env, ...env } };
      const child = execFile(process.execPath, [resolve(program), ...args], options, (_, out, err) =>
        end({ code: child.exitCode, output: out + err }),
      );
      return { child, ended };
    },
    lines: (file) =>
      existsSync(join(directory, file)) ? readFileSync(join(directory, file), "utf8").trim().split("\n") : [],
  };
}

/** A test file that notes each of its runs in the file `runs`, and fails the first `failures` of them. */
export const countingTest = (name: string, failures: number): string => `
  import { appendFileSync, readFileSync } from "node:fs";
  import { test } from "node:test";
  test("${name}", () => {
    console.log("noise");
    appendFileSync("runs", "${name}\\n");
    const runs = readFileSync("runs", "utf8").split("\\n").filter((line) => line === "${name}").length;
    if (runs <= ${failures}) throw new Error("${name} broke");
  });`;
