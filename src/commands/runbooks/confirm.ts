// `confirm`: answers a runbook run's question, or takes over a cleanup that is refused for its requester.

import { message } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedFlag, parsedWord, wholeNumber } from "../../core/verbs/params.ts";
import { readRunId, runIdParam } from "../../features/runbooks/model/args.ts";

const stepParam = { usage: "N", summary: "only if it waits at this step", min: 1, max: 10_000 };

export const confirmStep = defineOwn({
  name: "confirm",
  stops: false,
  summary: "Let a run go on that waits for a person",
  examples: ["confirm r-4k7m2qx"],
  params: { run: parsedWord(runIdParam, readRunId), step: parsedFlag(stepParam, wholeNumber(stepParam)) },
  needs: ["runbookService"],
  run: async ({ runbookService }, args, commandContext) => {
    const run = await runbookService.confirm(args.run, commandContext.person, args.step ?? null);
    if (isRefusal(run)) return run;
    const text =
      typeof run.turn.confirmedBy === "string"
        ? `You confirmed “${visible(run.turn.says)}”. Run ${run.id} goes on.`
        : `You took over the cleanup of run ${run.id}. The bot requests its remaining steps in your name.`;
    return message(text, [{ kind: "text", icon: "ok", text: [text] }]);
  },
});
