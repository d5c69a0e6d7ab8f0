// The reasons for which the bot ends a shell, or the wait for one, in the words that its holder reads.

import type { ExecEnd } from "../../core/ports/pod-exec.ts";
import type { Grant } from "../../core/records/access.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Ending } from "./session.ts";

export const endings = {
  disconnected: { cause: "disconnected", why: "The terminal has gone." },
  stopping: { cause: "bot-stopped", why: "The bot is stopping.", mayRetry: true },
  tokenExpired: { cause: "not-allowed", why: "Your token has expired.", mayRetry: true },
  unchecked: {
    cause: "not-allowed",
    why: "The bot can't check your access: its database does not answer.",
    mayRetry: true,
  },
  givenUp: { cause: "not-recorded", why: "The bot could not keep the shell in its database.", mayRetry: true },
  signedOut: { cause: "not-allowed", why: "Your sign-in is no longer linked with your Slack account." },
  codeExpired: { cause: "not-started", why: "The code has expired. Run the line again for a new one." },
  codeMistyped: { cause: "not-started", why: "Too many wrong codes were typed. Run the line again for a new one." },
  "size-limit": { cause: "size-limit", why: "Its recording has reached the size limit. You can open another." },
  "not-recorded": { cause: "not-recorded", why: "Its output could not be recorded. Tell the bot's admin." },
} as const satisfies Record<string, Ending>;

/** A terminal has no buttons, so the choices become a list. */
export function refusedEnding({ message, hint, code, choices = [], isRetryable }: Refusal): Ending {
  const listed = code === "ambiguous-target" ? choices.map(({ label }) => `  ${label}`) : [];
  const why = [message, ...listed, hint].filter((line) => line !== "").join("\n");
  return isRetryable ? { cause: "not-allowed", why, mayRetry: true } : { cause: "not-allowed", why };
}

export function grantEnding({ id, ending, endsAt }: Grant, now: number): Ending {
  const how = ending?.how ?? (now >= (endsAt ?? 0) ? "expired" : null);
  if (how === "expired") return { cause: "grant-ended", why: `Your access ${id} has expired.` };

  const by = how === "revoked" ? ending?.by?.name : undefined;
  return { cause: "grant-ended", why: by ? `${by} revoked your access ${id}.` : `Your access ${id} has ended.` };
}

export function streamEnding(end: ExecEnd): Ending {
  switch (end.kind) {
    case "exited":
      return { cause: "exited", why: "", exitCode: end.exitCode };
    case "not-started":
      return { cause: "not-started", why: `The container could not start the program: ${end.why}` };
    case "lost":
      return { cause: "stream-lost", why: `The bot lost its connection to the pod. ${end.why}` };
  }
}
