// Tests that a bot without agents does not load the MCP SDK.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

/** Files and packages that are loaded with this file. */
function loadedWith(start: string): readonly string[] {
  const reached = new Set([start]);
  for (const file of reached) {
    if (!file.startsWith("src/")) continue;
    for (const [, name = ""] of readFileSync(file, "utf8").matchAll(
      /^(?:import|export) (?!type )[^;]*?from "([^"]+)"/gm,
    ))
      reached.add(name.startsWith(".") ? join(dirname(file), name) : name);
  }
  return [...reached];
}

test("the start of the bot loads neither MCP's SDK nor zod", () => {
  const isHeavy = (name: string): boolean => /^(@modelcontextprotocol\/|zod$)/.test(name);
  assert.ok(loadedWith("src/features/agents/mcp/protocol.ts").some(isHeavy));
  const loaded = loadedWith("src/app/start-bot.ts");
  assert.ok(loaded.includes("src/features/agents/mcp/endpoint.ts"));
  assert.deepEqual(loaded.filter(isHeavy), []);
});
