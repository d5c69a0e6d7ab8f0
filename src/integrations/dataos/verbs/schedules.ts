// `dataos schedules`: lists the workflow schedules and cluster crons of a workspace, with their next times.

import { at, type Json, type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import { code, message, type Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { plural } from "../../../core/text/plural.ts";
import { cronZone, formatNextTimes, scalingCrons, workflowSchedule } from "../cron.ts";
import { listResources } from "../poros.ts";
import { parseRef, workspaceParam } from "../ref.ts";
import { displayValueAt, runtimeStatus } from "../resource.ts";
import { system } from "../system.ts";

export const schedules = {
  ...system.read({
    name: "dataos schedules",
    usableBy: ["runbooks", "schedules"],
    shows: [],
    summary: "List workflow schedules and cluster crons, with their next times",
    examples: ["dataos schedules -w public"],
    params: { workspace: workspaceParam },
    observe: async ({ api, userOf }, { workspace }, { person, requestedAt }) => {
      const ref = parseRef({ workspace }, { verb: "schedules", only: ["workflow"], isNameOptional: true });
      if (isRefusal(ref)) return ref;
      const user = await userOf(person);
      const workflows = isRefusal(user) ? user : await listResources(api, ref);
      if (isRefusal(workflows)) return workflows;
      const clusters = await listResources(api, { ...ref, type: "cluster" });
      return isRefusal(clusters) ? clusters : { all: [...workflows, ...clusters], in: ref.workspace, requestedAt };
    },
    answer: ({ all, in: workspace, requestedAt }, _args, server) => {
      const rows = all.flatMap((resource) =>
        listCrons(resource).map(([action, entry]) => [
          displayValueAt(resource, "name"),
          action,
          displayValueAt(entry, "cron"),
          displayValueAt(cronZone(entry)),
          /^(paused|suspended)$/.test(runtimeStatus(resource))
            ? "it is paused"
            : formatNextTimes(entry, requestedAt, 2),
        ]),
      );
      const summary = `${rows.length || "No"} ${plural(rows.length, "schedule")} in ${workspace} on ${server.title}`;
      const columns = ["NAME", "DOES", "CRON", "TIMEZONE", "NEXT"];
      const table: Part = phoneTable({ caption: summary, columns, rows }, { verdict: ["NEXT"] });
      return message(summary, [
        { kind: "heading", text: summary },
        ...(rows.length === 0 ? [] : [table]),
        {
          kind: "small",
          text: ["To change them: ", code("/ops help dataos schedule"), " and ", code("/ops help dataos scaling")],
        },
      ]);
    },
  }),
  settle: (typed: Readonly<Record<string, string>>) => ({ ...typed, workspace: typed.workspace || "public" }),
};

function listCrons(resource: JsonObject): readonly (readonly [does: string, entry: Json])[] {
  const schedule = workflowSchedule(resource);
  const maintenance = mapAt(resource, "cluster", "maintenance");
  const restart = { cron: textAt(maintenance, "restartCron"), timezone: cronZone(maintenance) };
  return [
    ...(schedule === undefined ? [] : [["run", schedule] as const]),
    ...scalingCrons(resource).map((cron) => [formatScaling(cron), cron] as const),
    ...(restart.cron === "" ? [] : [["restart", restart] as const]),
  ];
}

function formatScaling(entry: Json): string {
  const replicas = at(entry, "replicas");
  const resources = at(entry, "resources") === undefined ? [] : ["set CPU and memory"];
  return [...(typeof replicas === "number" ? [`scale to ${replicas}`] : []), ...resources].join(", ");
}
