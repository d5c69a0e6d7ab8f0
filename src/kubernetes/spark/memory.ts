// Parses and formats Spark's memory amounts, such as `4g`, `512m` and `2048`.
// Source: JavaUtils.byteStringAs.

const mebibytesIn: ReadonlyMap<string, number> = new Map(
  ["k", "m", "g", "t", "p"].flatMap((unit, index) =>
    [unit, `${unit}b`].map((name) => [name, 1024 ** (index - 1)] as const),
  ),
).set("b", 2 ** -20);

/** In whole MiB; null where Spark refuses it, as it does `1.5g` and `4Gi`. In Kubernetes `512m` would be half a byte. */
export function sparkMiB(text: string, bare: "m" | "b" = "m"): number | null {
  const [, digits, unit] = /^(\d{1,15})([a-z]{0,2})$/.exec(text.trim().toLowerCase()) ?? [];
  const factor = mebibytesIn.get(unit || bare);
  return digits === undefined || factor === undefined ? null : Math.floor(Number(digits) * factor);
}

/** Formats an amount so that `sparkMiB` parses it back unchanged. */
export const sparkAmount = (mib: number): string => (mib > 0 && mib % 1024 === 0 ? `${mib / 1024}g` : `${mib}m`);
