// `stop run`: stops a run before its next step, and undoes the finished steps for which the runbook has an undo.

import { message } from "../../core/messages/message.ts";
import { needsTakeover } from "../../core/records/run.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedWord } from "../../core/verbs/params.ts";
import { readRunId, runIdParam } from "../../features/runbooks/model/args.ts";

export const stopRunVerb = defineOwn({
  name: "stop run",
  stops: true,
  summary: "Stop a run and undo its steps",
  examples: ["stop run r-4k7m2qx"],
  params: { run: parsedWord(runIdParam, readRunId) },
  needs: ["runbookService"],
  run: async ({ runbookService }, args, commandContext) => {
    const run = await runbookService.stop(args.run, commandContext.person);
    if (isRefusal(run)) return run;
    const text = needsTakeover(run)
      ? `Run ${run.id} no longer waits for somebody to take over. Its end names what was not undone.`
      : `Run ${run.id} stops and undoes its steps. A Job that is running ends first.`;
    return message(text, [{ kind: "text", icon: "undo", text: [text] }]);
  },
});
