// Keeps each line of a log with its timestamp while the text is cleaned as a whole.

export interface StampedLog {
  readonly text: string;
  /** One for each line of the text, in RFC 3339. */
  readonly stamps?: readonly string[];
}

const stampPattern = /^\d{4}-\d\d-\d\dT[\d:.]{8,18}(?:Z|[+-]\d\d:\d\d)(?= )/;

/** A line without a timestamp, such as an error of the kubelet, gets that of the line before it. */
export function splitStamps(raw: string): StampedLog {
  const stamps: string[] = [];
  const lines = raw.split("\n").map((line) => {
    const stamp = stampPattern.exec(line)?.[0];
    stamps.push(stamp ?? stamps.at(-1) ?? "");
    return stamp === undefined ? line : line.slice(stamp.length + 1);
  });
  return { text: lines.join("\n"), stamps };
}

/** `clean` may change lines, and may join several into one, as redaction does with a private key. */
export function cleanLog(log: StampedLog, clean: (text: string) => string): StampedLog {
  const text = clean(log.text);
  const { stamps } = log;
  if (stamps === undefined) return { text };
  if (text === log.text) return { text, stamps };
  return { text, stamps: findOrigins(log.text.split("\n"), text.split("\n")).map((at) => stamps[at] ?? "") };
}

/** Returns each line's index before the cleaning. A changed line counts as the next one after its predecessor. */
function findOrigins(before: readonly string[], after: readonly string[]): readonly number[] {
  const lost = before.length - after.length;
  if (lost <= 0) return [...after.keys()];
  const indexes = Map.groupBy([...before.keys()].reverse(), (at) => before[at]);
  let origin = -1;
  return after.map((line, at) => {
    const same = indexes.get(line) ?? [];
    while ((same.at(-1) ?? Infinity) <= origin) same.pop();
    const next = same.at(-1) ?? Infinity;
    origin = next <= at + lost ? next : origin + 1;
    return origin;
  });
}
