// Arguments that mean the same, spelled the same: `2h` and `120m`, `--as TOKEN`, a person with and without @.
const unitMs = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** For comparing only, of a rule's value and of what was typed alike. */
export function spelled(argument: string, text: string): string {
  if (argument === "as") return text.toLowerCase();
  if (argument === "person" || argument === "to") return text.replace(/^@(?=[UW][A-Z0-9]+$)/, "");
  const [, count, unit] = argument === "for" ? (/^(\d{1,6})([smhd])$/.exec(text) ?? []) : [];
  return count === undefined ? text : `${Number(count) * unitMs[unit as keyof typeof unitMs]}ms`;
}
