// `countersign mcp`: serves MCP on the standard input and output, for clients that start a program.
import { parseArgs } from "node:util";
import { StdioServerTransport } from "@modelcontextprotocol/server/stdio";
import { loadCredentials } from "./agent/credentials.ts";
import { relay } from "./agent/relay.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";
import { waitForStopSignal } from "./stop-signal.ts";

export const mcp: CliRun = async (argv, env) => {
  const { positionals } = parseArgs({ args: [...argv], allowPositionals: true, strict: true });
  if (positionals.length > 1) throw new UsageError("Name one bot at most.");
  const credentials = loadCredentials(positionals[0], env);
  const log = (line: string): void => void process.stderr.write(`${line}\n`);
  if (process.stdin.isTTY)
    log("This speaks MCP: let your agent start it (docs/integrations/agents.md). Ctrl-C ends it.");
  const client = new StdioServerTransport();
  void waitForStopSignal().then(() => client.close());
  await relay(client, credentials, log);
  return 0;
};
