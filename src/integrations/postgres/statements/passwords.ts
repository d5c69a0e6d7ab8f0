// Finds `PASSWORD '…'` by its tokens, so also in text that does not parse, and in the body of a function or DO block.

import { scan, type Token } from "./library.ts";
import { ofType, type Visit } from "./tree.ts";

export const hasPassword = (tokens: readonly Token[]): boolean =>
  tokens.some(({ kind }, index) => kind === "string" && tokens[index - 1]?.word === "PASSWORD");

/** An option that is a password, or a connection string with one. The option `as` is a body. */
export function isPasswordOption(name: string, value = ""): boolean {
  if (name.endsWith("password") || name.endsWith("secret")) return true;
  return name !== "as" && /\b(password|pwd)\s*=|:\/\/[^/:@]*:[^/@]*@/i.test(value);
}

/** A body is scanned as SQL, whatever its language. A statement that it builds from strings is not found. */
export function hasPasswordInBody(visits: readonly Visit[]): boolean {
  return ofType(visits, "String").some(({ node, parent }) => {
    const option = parent?.type === "List" ? parent.parent : parent;
    return option?.type === "DefElem" && option.node.defname === "as" && hasPassword(scan(node.sval ?? "").tokens);
  });
}
