// Builds the results that adapters return, with the platform's text made safe to show.
import type { Json } from "../../../core/json/json.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { Handle, Observed, Refused, Runtime, Unknown } from "../../operator.ts";

export interface Started {
  readonly kind: "started";
  readonly handle: Handle;
}

/** Leaves room for an error with its cause, and still fits into one Slack section. */
const maxTextLength = 1_000;

export const started = (handle: Handle): Started => ({ kind: "started", handle });
export const refused = (message: string): Refused => ({ kind: "refused", says: oneLine(message, maxTextLength) });
export const unknown = (message: string): Unknown => ({ kind: "unknown", says: oneLine(message, maxTextLength) });

/** Facts that are empty, or neither text nor number, are left out. */
export function observed(
  runtime: Runtime,
  message: string,
  facts: Readonly<Record<string, Json | undefined>>,
): Observed {
  const shown = Object.entries(facts).flatMap(([name, value]) =>
    typeof value === "number" || (typeof value === "string" && value !== "")
      ? [[name, oneLine(String(value), maxTextLength)] as const]
      : [],
  );
  const text = oneLine(message, maxTextLength);
  return { kind: "observed", runtime, ...(text === "" ? {} : { says: text }), metadata: Object.fromEntries(shown) };
}

export function unknownState(platform: string, state: string): Unknown {
  if (state === "") return unknown(`${platform} did not report the state of the run.`);
  return unknown(`${platform} reports the state “${oneLine(state, 60)}”, which this operator does not know.`);
}

export function wrongRunAnswer(platform: string, id: string | number): Unknown {
  return unknown(`${platform} was asked about run ${id}, but its answer is not about that run.`);
}

export function noRunId(platform: string): Unknown {
  return unknown(`${platform} accepted the call, but its answer has no usable run id. A run may have started.`);
}

/** For a retry that can't distinguish its own run from others. `ids` are the runs that could be its own. */
export function unconfirmedStart(platform: string, subject: string, ids: readonly string[]): Unknown {
  const candidates =
    ids.length === 0
      ? `It lists no matching run of ${subject} yet.`
      : `These runs of ${subject} may be this one or somebody else's: ${ids.slice(0, 5).join(", ")}.`;
  return unknown(
    `${platform} did not confirm the start. ${candidates} No second run was started. Check in ${platform} before you run it again.`,
  );
}
