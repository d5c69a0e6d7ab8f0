// Renders a warning that lists what an answer could not read.
import type { Part } from "../../core/messages/message.ts";

const maxShown = 5;

export function notRead(gaps: readonly string[]): readonly Part[] {
  if (gaps.length === 0) return [];
  const more = gaps.length > maxShown ? `\nand ${gaps.length - maxShown} more` : "";
  return [{ kind: "text", icon: "warn", text: [`This is incomplete.\n${gaps.slice(0, maxShown).join("\n")}${more}`] }];
}
