// Finds the names closest to what was typed, for "did you mean".

/** Returns up to `limit` names within a third of their length in edits (a swap counts as one), nearest first. */
export function nearest(input: string, names: readonly string[], limit = 3): readonly string[] {
  const lower = input.toLowerCase();
  return names
    .map((name) => ({ name, far: distance(lower, name.toLowerCase()) }))
    .filter(({ name, far }) => far <= Math.max(1, Math.ceil(name.length / 3)) || name.toLowerCase().startsWith(lower))
    .toSorted((a, b) => a.far - b.far || a.name.localeCompare(b.name))
    .slice(0, limit)
    .map(({ name }) => name);
}

/** Returns the optimal string alignment distance. Texts are cut at 64 characters, because longer ones are not typos. */
function distance(left: string, right: string): number {
  const a = left.slice(0, 64);
  const b = right.slice(0, 64);
  let before: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1;
      let best = Math.min((last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, (last[j - 1] ?? 0) + cost);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        best = Math.min(best, (before[j - 2] ?? 0) + 1);
      row.push(best);
    }
    before = last;
    last = row;
  }
  return last[b.length] ?? 0;
}

/** One letter is wrong, missing or added, or two are swapped. */
export const isOneEditApart = (left: string, right: string): boolean =>
  Math.abs(left.length - right.length) <= 1 && distance(left, right) === 1;
