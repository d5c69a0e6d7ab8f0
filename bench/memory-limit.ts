// Makes a cgroup with a memory limit, as a container has one: Node sees the limit, and Linux kills a process that exceeds it.
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorMessage } from "../src/core/text/error-message.ts";
import type { Teardown } from "../test/support/test-env.ts";

const root = "/sys/fs/cgroup";

/** Returns the words that go before a command to run it within the limit. Stop the command before `t` ends. */
export function limitMemory(t: Teardown, bytes: number): readonly string[] {
  const name = `countersign-soak-${process.pid}`;
  const [, ownV1] = /^\d+:memory:(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8")) ?? [];

  // In version 2, a cgroup that has processes can't limit its children.
  const cgroup = ownV1 === undefined ? join(root, name) : join(root, "memory", ownV1, name);
  const limit = ownV1 === undefined ? "memory.max" : "memory.limit_in_bytes";
  const withoutSwap: Readonly<Record<string, number>> = { "memory.swap.max": 0, "memory.memsw.limit_in_bytes": bytes };

  try {
    mkdirSync(cgroup);
    t.after(async () => rmdirSync(cgroup));
    writeFileSync(join(cgroup, limit), String(bytes));
    for (const [file, value] of Object.entries(withoutSwap))
      if (existsSync(join(cgroup, file))) writeFileSync(join(cgroup, file), String(value));
  } catch (error) {
    throw new Error(`A memory limit needs root, and the memory controller of Linux's cgroups: ${errorMessage(error)}`);
  }

  return ["/bin/sh", "-c", 'echo $$ > "$0" && exec "$@"', join(cgroup, "cgroup.procs")];
}
