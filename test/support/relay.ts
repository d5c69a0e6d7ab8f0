// Runs the `countersign mcp` relay in this process, on line-based input and output.
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import type { TestContext } from "node:test";
import { StdioServerTransport } from "@modelcontextprotocol/server/stdio";
import { loadCredentials } from "../../src/cli/agent/credentials.ts";
import { relay } from "../../src/cli/agent/relay.ts";
import { type JsonObject, textAt } from "../../src/core/json/json.ts";
import { eventually } from "./hand-clock.ts";

export function startRelay(t: TestContext, env: NodeJS.ProcessEnv, address?: string) {
  const [input, output] = [new PassThrough(), new PassThrough()];
  const heard: JsonObject[] = [];
  createInterface(output).on("line", (line) => heard.push(JSON.parse(line)));
  const ended = relay(new StdioServerTransport(input, output), loadCredentials(address, env), () => undefined);
  const end = (): Promise<void> => {
    input.end();
    return ended;
  };
  t.after(end);
  const send = (message: JsonObject): void => void input.write(`${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`);
  let asked = 0;
  const ask = async (method: string, params: JsonObject = {}): Promise<JsonObject> => {
    asked += 1;
    const id = asked;
    send({ id, method, params });
    await eventually(() => heard.some((one) => one.id === id));
    return heard.find((one) => one.id === id) ?? {};
  };
  /** What the tool said, or the error's message. */
  const call = async (name: string): Promise<string> => {
    const answer = await ask("tools/call", { name });
    return textAt(answer, "result", "content", 0, "text") || textAt(answer, "error", "message");
  };
  return { heard, send, ask, call, end };
}
