// Benchmarks the memory that a gigabyte of a command's output takes, from the WebSocket to the redacted text.
import { type ChildProcess, fork } from "node:child_process";
import { heapFlags } from "../src/cli/heap.ts";
import { atMost, type Figure } from "./figure.ts";

export async function measure(): Promise<readonly Figure[]> {
  const server = fork(new URL("./support/exec-server.ts", import.meta.url));
  try {
    const address = JSON.stringify(await firstMessage(server));
    // Without a memory limit the bot starts with its largest heap, which is collected least often.
    const execArgv = [...heapFlags(null, "")];
    const reader = fork(new URL("./support/output-reader.ts", import.meta.url), [address], { execArgv });
    const value = Number(await firstMessage(reader)) / 1e6;
    return [{ name: "output.added-memory", value, unit: "MB", bound: atMost(50), decides: true }];
  } finally {
    server.kill();
  }
}

function firstMessage(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    child.once("message", resolve);
    child.once("close", (code) => reject(new Error(`${child.spawnargs.join(" ")} ended with code ${code}`)));
  });
}
