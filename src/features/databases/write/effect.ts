// The effect of a write once it has committed. `apply.ts` runs it, and the database's confirmation is its read-back.

import type { Effect } from "../../../core/ports/effects.ts";

const notByKernel = (): Promise<never> => Promise.reject(new Error("a write in a database is applied by its feature"));

export const committedWrite: Effect = {
  retry: "never",
  readState: notByKernel,
  send: notByKernel,
  follow: async (_signal, _progress, { answer }) => ({ kind: "reached", message: answer }),
};
