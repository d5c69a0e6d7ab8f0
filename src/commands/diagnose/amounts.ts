// Parses and adds resource amounts in the format of quota messages: `limits.cpu=1,requests.memory=2Gi`.
import { bytesOf, cpuMillicores, quantity } from "../../kubernetes/quantity.ts";

export type Amounts = ReadonlyMap<string, string>;

export const amountsIn = (text: string): Amounts =>
  new Map(
    text.split(",").flatMap((part) => {
      const [name = "", amount = ""] = part.trim().split("=");
      return amount === "" ? [] : [[name, amount] as const];
    }),
  );

/** Returns `used + more * times`, in the unit that people write. */
export function sum(name: string, used: string, more: string, times: number): string {
  if (name.endsWith("cpu")) {
    const milli = cpuMillicores(used) + cpuMillicores(more) * times;
    return milli % 1_000 === 0 ? String(milli / 1_000) : `${milli}m`;
  }
  if (/memory|storage/.test(name)) {
    const mebibytes = Math.ceil((bytesOf(used) + bytesOf(more) * times) / 2 ** 20);
    return mebibytes % 1_024 === 0 ? `${mebibytes / 1_024}Gi` : `${mebibytes}Mi`;
  }
  return String((quantity(used) ?? 0) + (quantity(more) ?? 0) * times);
}
