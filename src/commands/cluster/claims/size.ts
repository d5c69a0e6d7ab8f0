// Reads the size of a volume as people type it, and suggests a larger one.

import type { FieldPath } from "../../../core/records/edit.ts";
import { type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import { parseBytes, parseQuantity } from "../../../kubernetes/quantity.ts";

export const sizePath: FieldPath = ["spec", "resources", "requests", "storage"];

const [mebibyte, gibibyte] = [2 ** 20, 2 ** 30];

export const refuseSize = (message: string, sizes: readonly string[], hint = ""): Refusal =>
  withFixes(
    sizes.map((size) => ({ size })),
    refuse("bad-argument", message, hint),
  );

/** Kubernetes reads `50` as bytes and `500m` as half a byte, so only units from M to P pass. */
export function readSize(text: string): string | Refusal {
  const [, number, unit = ""] = /^(\d{1,15}(?:[.,]\d{1,6})?)([a-z]{0,3})$/i.exec(text) ?? [];
  const letter = /^([MGTP])i?B?$/i.exec(unit)?.[1]?.toUpperCase();
  if (number === undefined || (letter === undefined && unit !== "") || Number(number) === 0)
    return refuse("bad-argument", `“${text}” is not a size of a volume.`, "Give the whole new size, such as 50Gi.");
  if (number.includes(","))
    return refuse("bad-argument", `The comma in “${text}” has two meanings.`, "Write it as 1.5Ti, or as 1500Gi.");
  if (letter === undefined)
    return refuseSize(`“${text}” has no unit, so it means bytes.`, [
      Number(number) < mebibyte ? `${number}Gi` : roundUp(Number(number)),
    ]);
  if (unit === "m") return refuseSize(`“${text}” means thousandths of a byte.`, [`${number}Mi`]);
  if (unit !== letter && unit !== `${letter}i`) {
    const sizes = /i/i.test(unit) ? [`${number}${letter}i`] : [`${number}${letter}i`, `${number}${letter}`];
    return refuseSize(`Kubernetes has no unit “${unit}”.`, sizes);
  }
  // A decimal unit always gives whole bytes, although its floating-point product may not.
  const bytes = parseQuantity(text) ?? 0;
  if (unit === letter || Number.isInteger(bytes)) return text;
  return refuseSize(`${text} is no whole number of bytes.`, [`${Math.ceil(bytes / mebibyte)}Mi`]);
}

/** Cloud disks come in whole Gi. */
function roundUp(bytes: number): string {
  const count = Math.ceil(bytes / gibibyte);
  return count % 1024 === 0 ? `${count / 1024}Ti` : `${count}Gi`;
}

/** Half as much again. Some clouds allow only one expansion in six hours, so a small step does not help. */
export const suggestSize = (present: string): string => roundUp(Math.max(parseBytes(present) * 1.5, 1));
