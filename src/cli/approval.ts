// `countersign approval`: runs the subcommands `ask` and `verify`, with which pipelines use the approval service.

import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";

export const approval: CliRun = async ([word, ...rest], env) => {
  if (word === "ask") return (await import("./approval/ask.ts")).ask(rest, env);
  if (word === "verify") return (await import("./approval/verify.ts")).verify(rest, env);
  throw new UsageError(`approval needs ask or verify${word === undefined ? "" : `, not “${word}”`}.`);
};
