// The ends after a restore that several kinds of change share.

import type { Request } from "../../core/records/request.ts";
import type { RestoredEnd } from "./kind.ts";

export function unconfirmedOrUnknown({ state }: Request, why: string): RestoredEnd {
  if (state !== "verifying") return mayHaveRun(why);
  return { state: "unconfirmed", message: `It was written, and is no longer watched, because ${why}.` };
}

export function mayHaveRun(why: string): RestoredEnd {
  const check = "It may have run after that backup: check before you request it again.";
  return { state: "unknown", message: `It does not run, because ${why}. ${check}` };
}
