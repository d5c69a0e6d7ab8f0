// Reads JSON of many megabytes in slices, so that Slack and health checks are answered in between.

import { sliceMs, yieldToEventLoop } from "../async/event-loop.ts";
import type { Json } from "./json.ts";
import {
  chars,
  countJson,
  endOfString,
  type JsonLimits,
  type JsonResult,
  notJson,
  type Reviver,
  readJson,
} from "./read-json.ts";

interface Options {
  readonly reviver?: Reviver | undefined;
  /** Characters parsed in one turn of the event loop. */
  readonly sliceLength?: number;
}

const charsPerMs = 10_000;

/** The same result as `readJson`, without the position of an error. A reviver must only replace numbers and strings. */
export async function readLargeJson(text: string, limits: JsonLimits, options: Options = {}): Promise<JsonResult> {
  const { reviver, sliceLength = sliceMs() * charsPerMs } = options;
  if (text.length <= sliceLength) return readJson(text, limits, reviver);
  for (const count = { at: 0, values: 1, depth: 0 }; count.at < text.length; await yieldToEventLoop()) {
    const overLimit = countJson(text, count, { ...limits, until: Math.min(count.at + 10 * sliceLength, text.length) });
    if (overLimit !== null) return overLimit;
  }
  const parse = (slice: string) => JSON.parse(slice, reviver) as Members;
  const root: Container = { opensAt: -1, from: 0, memberFrom: 0, members: null, child: null };
  const parser: Parser = { text, parse, sliceLength, open: [root], at: 0 };
  try {
    while (parseSlice(parser)) await yieldToEventLoop();
    if (parser.open.length > 1) return notJson;
    const [value, ...more] = Object.values(parseMembers(parser, root, "]"));
    return value === undefined || more.length > 0 ? notJson : { kind: "json", value };
  } catch (error) {
    if (error instanceof SyntaxError) return notJson;
    throw error;
  }
}

type Members = Json[] | Record<string, Json>;

/** A list or map that is still open. A small one is left to the slice of its parent. */
interface Container {
  readonly opensAt: number;
  /** The offsets of the first and the last member that is not parsed yet. */
  from: number;
  memberFrom: number;
  members: Members | null;
  /** The value of the last member, if it was large and is parsed already. */
  child: { readonly from: number; readonly to: number; readonly value: Json } | null;
}

interface Parser {
  readonly text: string;
  readonly parse: (slice: string) => Members;
  readonly sliceLength: number;
  /** The first entry represents the whole text, as a list of one value. */
  readonly open: Container[];
  at: number;
}

/** Parses the next slice. Returns false at the end of the text. */
function parseSlice(parser: Parser): boolean {
  const { text, open } = parser;
  for (const until = Math.min(parser.at + parser.sliceLength, text.length); parser.at < until; parser.at += 1) {
    const { at } = parser;
    const char = text.charCodeAt(at);
    if (char === chars.quote) parser.at = endOfString(text, at);
    else if (char === chars.comma) endMember(parser);
    else if (char === chars.listEnd || char === chars.mapEnd) endContainer(parser);
    else if (char === chars.list || char === chars.map)
      open.push({ opensAt: at, from: at + 1, memberFrom: at + 1, members: null, child: null });
  }
  return parser.at < text.length;
}

const isFull = ({ at, sliceLength }: Parser, { from, child }: Container): boolean =>
  child !== null || at - from > sliceLength;

function endMember(parser: Parser): void {
  const container = parser.open.at(-1);
  if (container === undefined || container.opensAt === -1) throw new SyntaxError("a comma outside of all brackets");
  if (isFull(parser, container)) parseMembers(parser, container, parser.text[container.opensAt] === "{" ? "}" : "]");
  container.memberFrom = parser.at + 1;
}

function endContainer(parser: Parser): void {
  const [container, parent] = [parser.open.pop(), parser.open.at(-1)];
  if (container === undefined || parent?.child !== null) throw new SyntaxError("a bracket in the wrong place");
  if (container.members === null && !isFull(parser, container)) return;
  const value = parseMembers(parser, container, parser.text.charAt(parser.at));
  parent.child = { from: container.opensAt, to: parser.at + 1, value };
}

/** Every character goes through the native parser once, between the container's own brackets, so it finds every error. */
function parseMembers({ text, parse, at }: Parser, container: Container, closing: string): Members {
  const { opensAt, from, memberFrom, members, child } = container;
  const written =
    child === null ? text.slice(from, at) : `${text.slice(from, child.from)}[]${text.slice(child.to, at)}`;
  if ((members !== null || text[at] === ",") && written.trim() === "") throw new SyntaxError("a comma too many");
  const parsed = parse(`${text[opensAt] ?? "["}${written}${closing}`);
  if (child !== null) {
    const keys = Array.isArray(parsed)
      ? [String(parsed.length - 1)]
      : Object.keys(parse(`{${text.slice(memberFrom, child.from)}[]}`));
    for (const key of keys) assignMembers(parsed, key, child.value);
  }
  if (Array.isArray(members)) for (const value of Object.values(parsed)) members.push(value);
  else if (members !== null) for (const [key, value] of Object.entries(parsed)) assignMembers(members, key, value);
  Object.assign(container, { from: at + 1, members: members ?? parsed, child: null });
  return members ?? parsed;
}

/** Assigning to `__proto__` would set the prototype. */
function assignMembers(members: Members, key: string, value: Json): void {
  Object.defineProperty(members, key, { value, enumerable: true, writable: true, configurable: true });
}
