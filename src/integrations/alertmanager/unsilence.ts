// `unsilence`: ends a silence early, whoever created it.

import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDurationArg } from "../../core/time/duration.ts";
import { word } from "../../core/verbs/params.ts";
import { widenMatchers } from "./clusters.ts";
import { endSilence } from "./effects.ts";
import { matchersText, type Silence, shortId } from "./silence-data.ts";
import { system } from "./system.ts";

/** With less time left than this, an undo is not worth offering. */
const minRemainingMs = 60_000;

export const unsilence = system.change({
  name: "unsilence",
  intent: "other",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "End a silence before its time",
  examples: ["unsilence 5a1e0c3d", "unsilence 5a1e0c3d because the release is over"],
  params: { id: word({ usage: "ID", summary: "of the silence, or of the request that made it" }) },
  observe: async (alertmanager, { id }) => {
    const found = await alertmanager.silences();
    const silence = isRefusal(found) ? found : findSilence(found, id.toLowerCase());
    return isRefusal(silence) ? silence : { silence, view: alertmanager.view };
  },
  decide: ({ silence, view }, _args, { requestedAt }) => {
    const { id, matchers, endsAt, createdBy, why } = silence;
    const matchersLabel = matchersText(matchers);
    const remainingMs = Math.floor((endsAt - requestedAt) / minRemainingMs) * minRemainingMs;
    const undoInvocation = {
      verb: "silence",
      args: { matchers: matchersText(widenMatchers(view, matchers)), for: formatDurationArg(remainingMs) },
    };
    return {
      title: `End the silence of ${matchersLabel}`,
      effect: endSilence,
      on: `silence ${shortId(silence)}`,
      input: { id },
      before: { matchers: matchersLabel, until: new Date(endsAt).toISOString(), by: createdBy, why },
      notes: [],
      undo:
        remainingMs < minRemainingMs
          ? { kind: "none", because: "It would have ended within a minute." }
          : { kind: "command", invocation: undoInvocation, says: "Silence it again, until the same time" },
    };
  },
});

function findSilence(silences: readonly Silence[], id: string): Silence | Refusal {
  const matches = silences.filter(
    (silence) => shortId(silence) === id || (id.length >= 4 && silence.id.startsWith(id)),
  );
  const [only] = matches;
  if (only !== undefined && matches.length === 1) return only;
  const listHint = "To see all: `/ops silences`.";
  return only === undefined
    ? refuse("no-such-target", `No silence ${id} is in force.`, listHint)
    : refuse("ambiguous-target", `${matches.length} silences begin with ${id}.`, `Give more of the id. ${listHint}`);
}
