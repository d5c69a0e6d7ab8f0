// Runs a command in a pseudo-terminal, and times what it shows. It keeps only the end of the output.
import { spawn } from "node:child_process";
import { once } from "node:events";

const keptBytes = 2_048;

export interface TimedTerminal {
  /** Types, and waits for the pattern in what is shown from then on. */
  exchange(keys: string, pattern: RegExp): Promise<{ match: RegExpExecArray; tookMs: number; bytes: number }>;
  /** Types, and waits for the command's end. */
  exit(keys: string): Promise<void>;
}

export function startTimedTerminal(command: string, options: { cwd: string; env: NodeJS.ProcessEnv }): TimedTerminal {
  const child = spawn("script", ["-qefc", `stty cols 120 rows 40; exec ${command}`, "/dev/null"], options);
  const closed = once(child, "close");
  let shown = "";
  let bytes = 0;
  let check = (): void => undefined;

  child.stdout.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    shown = (shown + chunk.subarray(-keptBytes).toString("latin1")).slice(-keptBytes);
    check();
  });

  return {
    exchange(keys, pattern) {
      const { promise, resolve, reject } = Promise.withResolvers<Awaited<ReturnType<TimedTerminal["exchange"]>>>();
      const fail = (): void => reject(new Error(`${command} ended without ${pattern}:\n${shown}`));
      const startedAt = performance.now();
      child.once("close", fail);
      check = () => {
        const match = pattern.exec(shown);
        if (match === null) return;

        resolve({ match, tookMs: performance.now() - startedAt, bytes });
        child.off("close", fail);
        check = () => undefined;
      };

      if (keys === "") check();
      else {
        shown = "";
        bytes = 0;
        child.stdin.write(keys);
      }
      return promise;
    },
    async exit(keys) {
      child.stdin.write(keys);
      await closed;
    },
  };
}
