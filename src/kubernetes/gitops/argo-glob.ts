// Matches a name against a glob as Argo CD does (gobwas/glob, without separators).
// It supports `*`, `?`, `[a-c]`, `[!a]`, `{a,b}` and `\` escapes, and tracks all positions at once, so no pattern can
// make it backtrack.

/** Indexes into the name up to which the pattern has matched. */
type Offsets = ReadonlySet<number>;

/** An invalid pattern matches nothing. */
export function matchesGlob(pattern: string, name: string): boolean {
  const braces: { readonly from: Offsets; readonly ends: Set<number> }[] = [];
  let places: Offsets = new Set([0]);
  const advance = (accepts: (sign: string) => boolean): Offsets =>
    new Set(
      [...places].filter((place) => place < name.length && accepts(name.charAt(place))).map((place) => place + 1),
    );
  for (let index = 0; index < pattern.length; index += 1) {
    const [sign, open] = [pattern.charAt(index), braces.at(-1)];
    if (sign === "*") places = afterStar(places, name.length);
    else if (sign === "?") places = advance(() => true);
    else if (sign === "{") braces.push({ from: places, ends: new Set() });
    else if (open !== undefined && (sign === "," || sign === "}")) {
      for (const place of places) open.ends.add(place);
      places = sign === "," ? open.from : open.ends;
      if (sign === "}") braces.pop();
    } else if (sign === "[") {
      const [start, end] = [index + 1, pattern.indexOf("]", index)];
      if (end < 0) return false;
      places = advance((char) => isInClass(pattern.slice(start, end), char));
      index = end;
    } else {
      if (sign === "\\") index += 1;
      const literal = pattern.charAt(index);
      places = advance((char) => char === literal);
    }
  }
  return places.has(name.length) || braces.some(({ ends }) => ends.has(name.length));
}

function afterStar(places: Offsets, last: number): Offsets {
  const first = Math.min(last + 1, ...places);
  return new Set(Array.from({ length: last + 1 - first }, (_, index) => first + index));
}

/** A class is one range or a list of characters. */
function isInClass(text: string, sign: string): boolean {
  const isNegated = text.startsWith("!");
  const signs = isNegated ? text.slice(1) : text;
  const isRange = signs.length === 3 && signs.charAt(1) === "-";
  return (isRange ? signs.charAt(0) <= sign && sign <= signs.charAt(2) : signs.includes(sign)) !== isNegated;
}
