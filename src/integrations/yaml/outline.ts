// Parses a YAML or JSON text into its structure, with the offset of each value.
import { isAlias, isMap, isScalar, isSeq, type ParsedNode, parseAllDocuments, type Scalar } from "yaml";
import type { YamlNode, YamlScalar } from "../../core/ports/yaml-outline.ts";
import { plainValue } from "./plain.ts";

interface OutlineContext {
  readonly text: string;
  /** Where `text` starts in the file. */
  readonly shift: number;
  readonly levelsLeft: number;
  readonly anchors: Map<string, YamlNode>;
}

/** Leaves out empty documents. Returns null if the text is not YAML, or has more than `depth` levels. */
export function buildOutline(text: string, depth: number): readonly YamlNode[] | null {
  const shift = text.startsWith("\uFEFF") ? 1 : 0;
  try {
    return outlineDocuments({ text: text.slice(shift), shift, levelsLeft: depth, anchors: new Map() });
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function outlineDocuments(context: OutlineContext): readonly YamlNode[] | null {
  const documents = parseAllDocuments(context.text, { schema: "failsafe", uniqueKeys: false, strict: false });
  if (documents.some(({ errors }) => errors.length > 0)) return null;
  return documents
    .map(({ contents }) => toNode(contents, 0, context))
    .filter((node) => node.kind !== "scalar" || (node.style !== "empty" && node.end > node.start));
}

function toNode(node: ParsedNode | null, after: number, context: OutlineContext): YamlNode {
  if (context.levelsLeft === 0) throw new RangeError("too many levels");
  const { shift, anchors } = context;
  if (node === null) return { kind: "scalar", style: "fixed", value: null, start: after + shift, end: after + shift };
  const range = { start: node.range[0] + shift, end: node.range[1] + shift };
  if (isAlias(node)) {
    const target = anchors.get(node.source);
    if (target?.kind !== "scalar") return { kind: "scalar", style: "fixed", value: null, ...range };
    return { kind: "scalar", style: "alias", value: target.value, ...range };
  }
  const read = toContentNode(node, range, { ...context, levelsLeft: context.levelsLeft - 1 });
  if (node.anchor !== undefined) anchors.set(node.anchor, read);
  return read;
}

function toContentNode(node: ParsedNode, range: Pick<YamlNode, "start" | "end">, context: OutlineContext): YamlNode {
  if (isScalar(node)) return toScalarNode(node, context);
  const isFlow = "flow" in node && node.flow === true;
  // A block ends with its last value, before the comments that follow.
  const blockRange = (last: YamlNode | undefined) =>
    isFlow || last === undefined ? range : { ...range, end: ("block" in last ? last.block?.end : null) ?? last.end };
  if (isSeq<ParsedNode>(node)) {
    const items = node.items.map((item) => toNode(item, node.range[0], context));
    return { kind: "list", isFlow, items, ...blockRange(items.at(-1)) };
  }
  const entries = (isMap<ParsedNode, ParsedNode | null>(node) ? node.items : []).map(({ key, value }) => ({
    key: isScalar(key) ? (key.source ?? "") : "",
    keyStart: key.range[0] + context.shift,
    value: toNode(value, key.range[1], context),
  }));
  return { kind: "map", isFlow, entries, ...blockRange(entries.at(-1)?.value) };
}

function toScalarNode(node: Scalar.Parsed, context: OutlineContext): YamlNode {
  const { text, shift } = context;
  const [start, end] = node.range;
  const at = (style: YamlScalar["style"], value: YamlScalar["value"], from: number, to: number): YamlScalar => ({
    kind: "scalar",
    style,
    value,
    start: from + shift,
    end: to + shift,
  });
  if (start === end) {
    const afterColon = text.slice(0, start).trimEnd().length;
    return at("empty", null, afterColon, afterColon);
  }
  if (node.type === "QUOTE_SINGLE") return at("single", node.source, start, end);
  if (node.type === "QUOTE_DOUBLE") return at("double", node.source, start, end);
  if (node.type === "PLAIN") {
    const value = node.tag === undefined ? plainValue(node.source) : node.source;
    const number = typeof value === "bigint" ? Number(value) : value;
    return at("plain", typeof number === "number" && !Number.isFinite(number) ? node.source : number, start, end);
  }
  const first = text.indexOf("\n", start) + 1;
  const body = first === 0 ? "" : text.slice(first, end).trimEnd();
  const inner = { ...context, text: body, shift: shift + first, anchors: new Map<string, YamlNode>() };
  const [embedded, ...others] = (node.type === "BLOCK_LITERAL" ? outlineDocuments(inner) : null) ?? [];
  const last = body === "" ? start : first + body.length;
  if (embedded !== undefined && embedded.kind !== "scalar" && others.length === 0)
    return { ...embedded, block: { value: node.source, end: last + shift } };
  if (body === "" || body.trimStart() !== node.source) return at("fixed", node.source, start, last);
  return at("block", node.source, last - node.source.length, last);
}
