// Translates a line of kubectl by one row, for a reader that answers the line in a way of its own.

import type { Verbs } from "../../../dispatch/resolve/parsed.ts";
import { accountFor } from "./account.ts";
import { kubectl } from "./kubectl.ts";
import { formatCommand, readLine, type Translation } from "./line.ts";
import { type Translated, withAccount } from "./translate.ts";

/** `all` may begin with the tool's name. Returns null if the row does not fit, or leaves a word over. */
export function translateByRow(all: readonly string[], translation: Translation, verbs: Verbs): Translated | null {
  const namesTool = kubectl.names.includes(all[0]?.toLowerCase() ?? "");
  const because = all.findIndex((word) => word.toLowerCase() === "because");
  const end = because === -1 ? all.length : because;

  const read = readLine(all.slice(namesTool ? 1 : 0, end), kubectl, translation);
  const line = read && { ...read, namesTool };
  const command = line && formatCommand(translation, line);
  const action = verbs.get(command?.split(" ")[0] ?? "");
  if (line === null || command === null || action === undefined) return null;

  const match = { tool: kubectl, translation, line, command, action };
  const account = accountFor(match);
  return account.leftOut.some(({ kind }) => kind === "word") ? null : withAccount(match, account, all.slice(end));
}
