// `dataos schedule`: sets when DataOS runs a workflow.
import { mapAt, textAt } from "../../../core/json/json.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { cronParam, cronZone, formatNextTimes, schedulePath, workflowSchedule, zoneParam } from "../cron.ts";
import { formatRefPhrase, refArgs, refFlags, refParams } from "../ref.ts";
import { displayValueAt } from "../resource.ts";
import { system } from "../system.ts";
import { apiKeyNote, draftFieldEdit, loadResource, noChangeRefusal, withCanonicalRef } from "./parts.ts";

const refSpec = { verb: "schedule", only: ["workflow"] };

export const schedule = withCanonicalRef(
  refSpec,
  system.change({
    name: "dataos schedule",
    intent: "apply",
    alsoDecidedAs: ["dataos run"],
    usableBy: ["agents", "runbooks", "schedules"],
    stops: false,
    schema: 1,
    summary: "Set when DataOS runs a workflow",
    examples: [
      'dataos schedule orders-nightly --cron "30 3 * * *" --timezone Europe/Berlin because the export is late',
    ],
    params: { ...refParams, cron: cronParam, timezone: zoneParam },
    observe: (dataos, args, commandContext) => loadResource(dataos, args, commandContext, refSpec),
    decide: (loaded, args, commandContext) => {
      const { ref, live } = loaded;
      const old = workflowSchedule(live);
      const previous = { cron: displayValueAt(old ?? null, "cron"), timezone: displayValueAt(cronZone(old)) };
      const { cron = textAt(old, "cron"), timezone = cronZone(old) } = args;
      if (cron === "" || (args.cron ?? args.timezone) === undefined)
        return refuse(
          "bad-argument",
          "The cron is missing.",
          `Example: \`/ops dataos schedule ${refFlags(ref)} --cron "30 3 * * *"\``,
        );
      const [from, to] = [old === undefined ? "none" : `${previous.cron} ${previous.timezone}`, `${cron} ${timezone}`];
      const listHint = `All schedules: \`/ops dataos schedules -w ${ref.workspace}\``;
      const noChange =
        from === to
          ? noChangeRefusal(commandContext, `The ${formatRefPhrase(ref)} has this schedule already.`, listHint)
          : null;
      const value = { ...mapAt(old), cron, timezone };
      const edit = noChange ?? draftFieldEdit(loaded, { path: schedulePath, value, shown: ["schedule", from, to] });
      if (isRefusal(edit)) return edit;
      const invocation = { verb: "dataos schedule", args: { ...refArgs(ref), ...previous } };
      return {
        ...edit,
        effect: "schedule",
        title: `Schedule the DataOS ${formatRefPhrase(ref)} at ${to}`,
        notes: [`Next runs (${timezone}): ${formatNextTimes(value, commandContext.requestedAt)}.`, apiKeyNote],
        undo:
          old === undefined
            ? { kind: "none", because: "It had no schedule. To stop the runs, pause the workflow." }
            : { kind: "command", invocation, says: `Schedule it at ${from} again` },
        // A person who may not run the workflow must not schedule it either.
        plan: { alsoDecidedAs: { verb: "dataos run", args: refArgs(ref) } },
      };
    },
  }),
);
