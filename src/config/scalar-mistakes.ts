// Finds YAML scalars that are parsed differently than people expect, such as a text that is cut off at `#channel`.
import type { Scalar } from "yaml";
import type { Schema } from "../core/config/settings.ts";
import { isZone } from "../core/time/zone.ts";
import { checkZoneMeaning, fromWindowsZone } from "../core/time/zone-names.ts";
import type { Problem } from "./problem.ts";

export interface WrittenScalar {
  readonly node: Scalar;
  /** The value's schema. It is undefined in a map with free keys, such as a manifest. */
  readonly expected: Schema | undefined;
  readonly key: string;
  /** The text of the file right before the value, and after it. */
  readonly before: string;
  readonly after: string;
}

/** Returns null for a value that means what it seems to. */
export function checkScalar(written: WrittenScalar): Pick<Problem, "message" | "actual"> | null {
  const { node, key } = written;
  const channel = channelInComment(written);
  if (channel !== null) {
    const fix =
      node.value === null
        ? `Write "${channel}".`
        : "Put the whole text in double quotes, or a space after the # of a comment.";
    return { message: `YAML takes ${channel} and the rest of the line for a comment. ${fix}`, actual: channel };
  }
  if (node.tag === "!") return { message: "YAML drops a ! at the start of a value. Put the whole value in quotes." };
  const zoneMessage = key === "timeZone" && typeof node.value === "string" ? checkZone(written) : null;
  const message = zoneMessage ?? (node.type === "PLAIN" && node.tag === undefined ? checkPlain(written) : null);
  return message === null ? null : { message, actual: node.source ?? "" };
}

/** Only the policy's own zone has a default. It may be unknown while no rule needs it; any other unknown zone is an error. */
function checkZone({ node, expected }: WrittenScalar): string | null {
  const name = String(node.value);
  if (expected?.default === undefined || isZone(fromWindowsZone(name))) return checkZoneMeaning(name);
  return `“${name}” is not an IANA time zone, so incidents and reports use UTC. Write one such as Europe/Berlin.`;
}

/** Keys that take sentences. After a name or a path, `#old` is an ordinary comment. */
const sentenceKeys: ReadonlySet<string> = new Set([
  "deny",
  "reason",
  "title",
  "description",
  "confirm",
  "command",
  "example",
]);

function channelInComment({ node, expected, key, before, after }: WrittenScalar): string | null {
  const [, gap = "", channel = null] = /^( *)(#[\p{L}\p{N}][\p{L}\p{N}_-]*)/u.exec(after) ?? [];
  if (channel === null || node.type !== "PLAIN" || /^#(TODO|FIXME|NOTE|XXX)$/i.test(channel)) return null;
  if (node.value === null) return node.source === "" && before !== "\n" ? channel : null;
  const hasSpaces = String(node.value).includes(" ") && (expected === undefined || key === "name");
  const isSentence = hasSpaces || (sentenceKeys.has(key) && expected?.pattern === undefined);
  return isSentence && gap === " " ? channel : null;
}

function checkPlain(written: WrittenScalar): string | null {
  const { value, source = "" } = written.node;
  const types = [written.expected?.type ?? []].flat();
  if (typeof value === "string") return checkText(value, types);
  if (typeof value !== "number") return null;
  const isNumeric = types.includes("number") || types.includes("integer");
  if (types.includes("string") && !isNumeric) return `YAML reads ${source} as a number. Write "${source}".`;
  return source === String(value) ? null : checkNumber(source, value, written);
}

function checkNumber(source: string, value: number, { expected, key }: WrittenScalar): string | null {
  const types = [expected?.type ?? []].flat();
  const readAsNote = `${source} is read as the number ${value}.`;
  const isName = /version|tag|args/i.test(key) || (types.includes("string") && !/^-?\d+\.\d+$/.test(source));
  if (isName || (/^\d+$/.test(source) && !Number.isSafeInteger(value)))
    return `${readAsNote} For a text, write "${source}".`;
  if (/^[1-9]\d{0,2}\.\d{3}$/.test(source) && (types.includes("integer") || Number.isInteger(value)))
    return `${readAsNote} Write ${source.replace(".", "")} or ${value}.`;
  if (/^0[0-7]+$/.test(source) && value > 7)
    return `${readAsNote} Write ${value}, or 0o${source.slice(1)} for an octal number, or "${source}" for a text.`;
  return expected === undefined && /^\d+e\d+$/i.test(source) ? `${readAsNote} For a text, write "${source}".` : null;
}

/** `types` is empty if any type is allowed. */
function checkText(text: string, types: readonly string[]): string | null {
  if (/^(yes|no|on|off)$/i.test(text) && (types.length === 0 || types.includes("boolean"))) {
    const textHint = types.length === 0 || types.includes("string") ? `, or "${text}" for the text` : "";
    return `${text} is a text in YAML 1.2. Write ${/^(yes|on)$/i.test(text)}${textHint}.`;
  }
  const needsNumber = !types.includes("string") && (types.includes("number") || types.includes("integer"));
  if (needsNumber && /^\d[\d.]*[,_' ][\d.,_' ]*\d$/.test(text))
    return `${text} is not a number in YAML. Write a decimal point, as in 0.04, and no separator of thousands.`;
  if (types.includes("array") && types.includes("string") && /^[^\s=,]+(, ?[^\s=,]+)+$/.test(text))
    return `“${text}” is read as one name. For several, write [${text}].`;
  return null;
}
