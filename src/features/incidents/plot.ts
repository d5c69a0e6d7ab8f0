// Posts the plot of an incident's alert if the diagnosis had no plot.

import { bold, message } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import { plotFile } from "../../core/messages/plot-file.ts";
import { channelOf } from "../../core/records/incident.ts";
import { isRefusal } from "../../core/refusal.ts";
import { changeIncidentOnce } from "./evidence.ts";
import { plottedQuery, queryToPlot } from "./model/alerts.ts";
import { findPicture, incidentPicture } from "./model/plot.ts";
import { plotText } from "./model/report/plots.ts";
import { lacksPlot } from "./model/tasks.ts";
import { readForIncident } from "./run-reads.ts";
import type { TaskHandler } from "./task-handler.ts";

export const postAlertPlot: TaskHandler = async (commandDeps, incident) => {
  const { deps } = commandDeps;
  const query = queryToPlot(incident.alert, incident.service);
  if (query === null || !lacksPlot(incident)) return undefined;
  if (channelOf(incident) === null || deps.systems.gauges().length === 0) return undefined;
  const metric = plottedQuery(query).query;
  const read = await readForIncident(commandDeps, incident, `metrics ${metric} --since 1h`);
  const zone = deps.inForce().incidents.timeZone;
  await changeIncidentOnce(deps, incident, "plot", (current) => {
    if (isRefusal(read))
      return { incident: current, says: [notice("info", [`The alert has no plot: ${read.message}`])] };
    const found = findPicture(read);
    if (found === undefined) return { incident: current };
    const picture = incidentPicture(found, current, { metric, zone });
    const text = `Plot of ${picture.title}`;
    const warnings = read.parts.filter((part) => part.kind === "text" && part.icon === "warn");
    const parts = [{ kind: "small", text: ["Plot of ", bold(picture.title)] } as const, ...warnings];
    return {
      incident: current,
      happened: [{ kind: "evidence", text, pictures: [picture] }],
      says: [message(text, parts, [plotFile(picture, plotText(picture, zone))])],
    };
  });
  return undefined;
};
