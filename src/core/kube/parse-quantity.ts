// Parses Kubernetes quantities such as `250m`, `1.5Gi` and `2e3`.

// apimachinery pkg/api/resource/quantity.go: a signed number, then a binary suffix, a decimal one, or an exponent.
const pattern =
  /^([+-]?(?:\d{1,30}(?:\.\d{0,30})?|\.\d{1,30}))(Ki|Mi|Gi|Ti|Pi|Ei|n|u|m|k|M|G|T|P|E|[eE][+-]?\d{1,2})?$/;

const binarySuffixes = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
const exponents: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };

/** The amount as a number, or null when it is not a quantity. Every spelling of an amount gives the same number. */
export function parseQuantity(text: string): number | null {
  const match = pattern.exec(text);
  const digits = match?.[1];
  if (digits === undefined) return null;
  const suffix = match?.[2] ?? "";
  if (binarySuffixes.includes(suffix)) return Number(digits) * 1_024 ** binarySuffixes.indexOf(suffix);
  // A product would round twice, so that `700m` and `0.7` would differ.
  return Number(`${digits}${suffix.length === 1 ? `e${exponents[suffix]}` : suffix}`);
}
