// Converts Kubernetes quantities to millicores and bytes.

import { parseQuantity } from "../core/kube/parse-quantity.ts";

export { parseQuantity };

/** CPU in thousandths of a core, rounded up as kubectl top does; 0 when it is not a quantity. */
export function cpuMillicores(text: string): number {
  // Rounded first to nanocores, the finest unit there is, so that 0.1 cores are not 100.00000001 thousandths.
  return Math.ceil(Math.round((parseQuantity(text) ?? 0) * 1e9) / 1e6);
}

/** Memory in bytes, rounded up; 0 when it is not a quantity. */
export function parseBytes(text: string): number {
  return Math.ceil(parseQuantity(text) ?? 0);
}

/** Memory as kubectl top prints it, in whole Mi. */
export function formatMebibytes(bytes: number): string {
  return `${Math.floor(bytes / 2 ** 20)}Mi`;
}
