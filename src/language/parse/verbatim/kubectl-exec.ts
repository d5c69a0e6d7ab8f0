// Reads `kubectl exec` as the bot's own verb, and says when a line asks for a terminal.

import { asOffer, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import { commandText } from "../../../dispatch/resolve/command-text.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { ownKubectlAdvice } from "../own-kubectl.ts";
import { isConsole } from "./consoles.ts";
import { quotedValue } from "./split.ts";

/** Also matches each quoted value, so that `wanted`, the only group, is never found inside one. */
const outsideValues = (wanted: RegExp): RegExp => new RegExp(`${quotedValue.source}|(${wanted.source})`, "g");
const findOutside = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].filter(([, found]) => found);
const removeOutside = (text: string, pattern: RegExp): string =>
  text.replace(pattern, (whole, found?: string) => (found === undefined ? whole : ""));

const terminalFlags = outsideValues(/(?<=\s)(?:[-–][itq]{1,3}|(?:--|[—–])(?:stdin|tty|quiet)(?:=true)?)(?![^\s`])/);
const contextFlag = outsideValues(/(?<=\s)--context(?=[=\s])/);
const continuedLine = outsideValues(/(?<=\s)\\\r?\n/);
const reasonWord = outsideValues(/\s(?:[Bb]ecause|BECAUSE)\s/);

/** Moves the flags that kubectl takes before its verb behind it, and drops those for a terminal. */
export function withoutKubectl(typed: string, { name }: AnyAction): { head: string; wantsTerminal: boolean } {
  // A backslash before a line break continues a shell's line.
  const line = removeOutside(typed, continuedLine).trim();
  const reasonAt = findOutside(line, reasonWord)[0]?.index ?? line.length;
  const own = line.slice(0, reasonAt);
  const start =
    new RegExp(`^[^\`]*?\\s(?=${name}(?!\\S))`, "i").exec(own.toLowerCase().startsWith(name) ? "" : own)?.[0] ?? "";
  const flags = start.replace(/^(?:(?:\$|\/[\w-]+|kubectl|kc?|oc)\s+)+/i, "");
  const moved = start === "" ? own : `${name} ${flags}${own.slice(start.length + name.length)}`;
  const placed = moved.replace(contextFlag, (whole, found?: string) => (found === undefined ? whole : "--cluster"));
  return {
    head: removeOutside(placed, terminalFlags) + line.slice(reasonAt),
    wantsTerminal: findOutside(own, terminalFlags).some(([flag]) => /^.[iq]*t[iq]*$|tty/.test(flag)),
  };
}

/** Any other command means the same without a terminal. */
export function checkNoTerminal(parsed: Parsed, command = ""): Refusal | null {
  return isConsole(command) ? refuseTerminal(parsed) : null;
}

export function refuseTerminal({ action, typed: { target = "TARGET" }, ...place }: Parsed): Refusal {
  const start = commandText(action, { target }, { place });
  const refusal = refuse(
    "bad-value",
    "Chat has no terminal: a command runs once, and you get its output.",
    [`Type the whole command: \`/ops ${start} -- COMMAND\`.`, ownKubectlAdvice],
    [{ label: "help grant", command: "help grant" }],
  );
  return asOffer(refusal);
}
