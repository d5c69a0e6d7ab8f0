// `review`: records a person's verdict on a past use of break-glass.

import { examplePart } from "../../core/hint.ts";
import { code, message } from "../../core/messages/message.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { optionalRest, parsedWord } from "../../core/verbs/params.ts";
import { parseReason } from "../../core/verbs/reason.ts";
import { readRequestId } from "../requests/find-request.ts";

export const review = defineOwn({
  name: "review",
  stops: false,
  summary: "Review a use of break-glass",
  examples: [
    "review r-4k7m2qx ok because the rollback was right and nobody answered",
    "review r-4k7m2qx not-ok because payments was on call and answered within a minute",
  ],
  params: {
    request: parsedWord({ usage: "REQUEST", summary: "the request that used break-glass" }, readRequestId),
    verdict: parsedWord({ usage: "ok|not-ok", summary: "whether the use was right" }, readVerdict),
    reason: optionalRest({ usage: "REASON", summary: "why" }),
  },
  needs: ["breakGlass"],
  run: async ({ breakGlass }, args, commandContext) => {
    const verdict = { by: commandContext.person, ok: args.verdict === "ok", reason: parseReason(args.reason) ?? "" };
    const updated = await breakGlass.review(args.request, verdict);
    if (isRefusal(updated)) return updated;
    const missing = updated.rule.count - updated.verdicts.length;
    const text =
      updated.state === "open"
        ? `${missing} more ${missing === 1 ? "is" : "are"} needed.`
        : `The review is complete: ${updated.state}.`;
    return message(`Your review of ${updated.request} is recorded.`, [
      { kind: "text", icon: "ok", text: ["Your review of ", code(updated.request), ` is recorded. ${text}`] },
    ]);
  },
});

function readVerdict(text: string): "ok" | "not-ok" | Refusal {
  const verdict = text.toLowerCase();
  if (verdict === "ok" || verdict === "not-ok") return verdict;
  return refuse(
    "bad-argument",
    `A review is ok or not-ok, not “${text}”.`,
    examplePart("review r-4k7m2qx ok because REASON"),
  );
}
