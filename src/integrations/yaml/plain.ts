// Resolves an unquoted YAML scalar as kubectl and the API server do.
// These are the rules of go-yaml v2, which sigs.k8s.io/yaml uses.

/** An integer is a BigInt, so that it is not rounded before it is checked. */
export type PlainValue = null | boolean | number | bigint | string;

const words: ReadonlyMap<string, PlainValue> = new Map(
  (
    [
      [true, "y Y yes Yes YES true True TRUE on On ON"],
      [false, "n N no No NO false False FALSE off Off OFF"],
      [null, "~ null Null NULL"],
      [Number.NaN, ".nan .NaN .NAN"],
      [Number.POSITIVE_INFINITY, ".inf .Inf .INF +.inf +.Inf +.INF"],
      [Number.NEGATIVE_INFINITY, "-.inf -.Inf -.INF"],
    ] as const
  ).flatMap(([value, spellings]) => spellings.split(" ").map((word) => [word, value])),
);

const decimal = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$/;

/** Base 60 and dates stay text; `0400` and `0o400` are octal, `08` is eight. */
export function plainValue(source: string): PlainValue {
  if (source === "") return null;
  const word = words.get(source);
  if (word !== undefined) return word;
  if (!/^[-+.0-9]/.test(source)) return source;
  // Where a number starts with its point, an underscore counts only between two digits.
  const digits = source.replace(source.startsWith(".") ? /(?<=[0-9])_(?=[0-9])/g : /_/g, "");
  return wholeNumber(digits) ?? parseFraction(digits) ?? source;
}

const bases: readonly (readonly [RegExp, string])[] = [
  [/^0[xX]([0-9a-fA-F]+)$/, "0x"],
  [/^0[bB]([01]+)$/, "0b"],
  [/^0[oO]?([0-7]+)$/, "0o"],
  [/^([1-9][0-9]*|0)$/, ""],
];

/** Returns null if the text is not a whole number, or exceeds 64 bits. */
function wholeNumber(text: string): bigint | null {
  const [, sign = "", digits = ""] = /^([-+]?)(.*)$/s.exec(text) ?? [];
  for (const [pattern, prefix] of bases) {
    const found = pattern.exec(digits)?.[1];
    if (found === undefined) continue;
    const value = BigInt(prefix + found);
    if (sign === "-") return value <= 2n ** 63n ? -value : null;
    return value < (sign === "+" ? 2n ** 63n : 2n ** 64n) ? value : null;
  }
  return null;
}

/** Returns null if it is too large for a 64-bit float. Go keeps such a value as text. */
function parseFraction(text: string): number | null {
  if (!decimal.test(text)) return null;
  const value = Number(text);
  return Number.isFinite(value) ? value : null;
}
