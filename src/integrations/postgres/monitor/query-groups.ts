// Groups the sessions whose queries differ only in their values.

import { sqlParser } from "../statements/index.ts";

/** Takes the texts by pid, and returns the pids of each group. */
export async function groupByQuery(queries: ReadonlyMap<number, string>): Promise<readonly (readonly number[])[]> {
  const shapes = new Map<string | undefined, string>();
  for (const text of new Set(queries.values())) shapes.set(text, await toShape(text));
  return [...Map.groupBy(queries.keys(), (pid) => shapes.get(queries.get(pid))).values()];
}

async function toShape(text: string): Promise<string> {
  const shown = await sqlParser.withoutValues(text);
  // `DO …` stands for any block.
  if (shown.includes("…")) return text;
  return shown.replace(/\$\d+|-\?/g, "?").replace(/\?(?:, ?\?)+/g, "?");
}
