// Says whether a column's new type can lose data, and whether it rewrites the table.
// The second follows ATColumnChangeRequiresRewrite in tablecmds.c.

export interface ColumnType {
  readonly id: string | null;
  /** Such as `int4`, of the elements if it is an array. `enum` and `domain` stand for all of their kind. */
  readonly name: string;
  /** Such as `numeric(9,2)`. */
  readonly text: string;
  readonly isArray: boolean;
  /** The ids of the types to which it is cast without a change. */
  readonly sameBytesAs: readonly string[];
}

export interface Cast {
  readonly from: ColumnType;
  readonly to: ColumnType;
  /** Written with `::`. That cuts text which an assignment would refuse. */
  readonly isExplicit: boolean;
}

const integers = ["int2", "int4", "int8"];
const numbers = [...integers, "numeric", "float4", "float8", "money"];
const texts = ["text", "varchar", "citext"];
const times = ["timestamp", "timestamptz", "time", "timetz"];
const maxTimeDigits = 6;

/** Each keeps a value, or fails. */
const exactCasts = [
  /^int[248] int[248]$|^int2 float4$|^(int[24]|float4) float8$|^bool int4$/,
  /^(text|varchar|citext|bpchar) (enum|uuid|json)$|^jsonb json$|^cidr inet$|^date timestamp(tz)?$/,
];

const limitsOf = ({ text }: ColumnType): readonly number[] => /\((.*)\)/.exec(text)?.[1]?.split(",").map(Number) ?? [];
const lengthOf = (type: ColumnType): number =>
  limitsOf(type)[0] ?? (times.includes(type.name) ? maxTimeDigits : Infinity);
const isSameType = ({ from, to }: Cast): boolean => from.id !== null && from.id === to.id;
const keepsLimits = (cast: Cast): boolean =>
  isSameType(cast) && (cast.from.text === cast.to.text || limitsOf(cast.to).length === 0);

function scaleOf(type: ColumnType): number {
  if (integers.includes(type.name)) return 0;
  return limitsOf(type).length === 0 ? Infinity : (limitsOf(type)[1] ?? 0);
}

/** Null if each value stays, or makes the statement fail. An unknown pair counts as a loss. */
export function findLoss(cast: Cast): string | null {
  const { from, to, isExplicit } = cast;
  const pair = `${from.name} ${to.name}`;
  if (keepsLimits(cast) || exactCasts.some((pattern) => pattern.test(pair))) return null;
  if (texts.includes(to.name) || to.name === "bpchar") {
    const longest = /char$/.test(from.name) && from.isArray === to.isArray ? lengthOf(from) : Infinity;
    return isExplicit && lengthOf(to) < longest ? "cuts longer values" : null;
  }
  if (/^(int[248]|numeric) (int[248]|numeric)$/.test(pair))
    return scaleOf(to) >= scaleOf(from) ? null : "rounds values";
  if (numbers.includes(from.name) && numbers.includes(to.name)) return "can round values";
  if (times.includes(from.name) && (from.name === to.name || pair === "timestamp timestamptz"))
    return lengthOf(to) >= lengthOf(from) ? null : "rounds times";
  if (/^timestamp(tz)? date$/.test(pair)) return "drops the time of day";
  if (pair === "timestamptz timestamp") return "drops the offset from UTC";
  if (pair === "json jsonb") return "drops repeated keys and the order of keys";
  return "may change values";
}

export function findRewrite(cast: Cast, timeZone: string): "rewrite" | "may-rewrite" | null {
  const { from, to } = cast;
  if (keepsLimits(cast)) return null;
  const isUnknown = ({ id, name, text }: ColumnType) =>
    name === "domain" || (id === null && name !== "enum") || text.includes("…");
  if (isUnknown(from) || isUnknown(to)) return "may-rewrite";
  if (from.isArray || to.isArray) return "rewrite";
  if (isSameType(cast)) return isWidened(cast) ? null : "rewrite";
  if (from.name.startsWith("timestamp") && to.name.startsWith("timestamp")) {
    const isUtc = /^(etc\/)?(utc|uct|gmt|universal|zulu|greenwich)([+-]?0)?$/i.test(timeZone);
    return isUtc && lengthOf(to) >= maxTimeDigits ? null : "rewrite";
  }
  return from.sameBytesAs.includes(to.id ?? "") && limitsOf(to).length === 0 ? null : "rewrite";
}

function isWidened({ from, to }: Cast): boolean {
  if (from.name === "numeric" && scaleOf(from) !== scaleOf(to)) return false;
  return ["varchar", "varbit", "numeric", ...times].includes(from.name) && lengthOf(to) >= lengthOf(from);
}
