// Plots the query of an alert's rule, narrowed to the objects that the alerts are about.
import type { Attachment } from "../../../../core/messages/message.ts";
import { plotFile } from "../../../../core/messages/plot-file.ts";
import type { Deps } from "../../../../dispatch/deps.ts";
import { plottedQuery } from "../../../incidents/model/alerts.ts";
import { findPicture } from "../../../incidents/model/plot.ts";
import type { TopicContext } from "../../topic.ts";
import { tryRead } from "../try-read.ts";
import type { AlertGroup } from "./groups.ts";
import { groupTitle, labelValues } from "./render.ts";

const maxObjects = 8;
/** Anyone who can send an alert controls its query. It must not be parsed as a flag, or as a named query with a target. */
const isPlainQuery = (query: string): boolean => !/--|[\p{Cc}‐-―−]|^[a-z]+\s+[\w./:-]+$/u.test(query);

export async function buildPlot(deps: Deps, context: TopicContext, group: AlertGroup): Promise<readonly Attachment[]> {
  const { query: rule } = group.first.alert;
  if (rule === null || !isPlainQuery(rule) || deps.systems.gauges().length === 0) return [];
  const { query, bounds } = plottedQuery(rule);
  const read = async (text: string) => {
    const answer = await tryRead(
      context,
      deps.log,
      `metrics ${text} --since 1h --cluster ${context.cluster.info.name}`,
    );
    return answer === null ? undefined : findPicture(answer);
  };
  const fullPicture = await read(query);
  // One rule usually covers all namespaces, and this channel is about some of them.
  const picture = (fullPicture?.series.length ?? 0) > 1 ? await read(narrowQuery(query, group)) : fullPicture;
  if (picture === undefined) return [];
  const title = groupTitle(group);
  const series = picture.series.slice(0, maxObjects);
  return [plotFile({ ...picture, title, bounds, series }, `The plot of ${title} can't be drawn.`)];
}

/** `vector(1)` has no labels, so it keeps the series that lack the label. */
function narrowQuery(query: string, { active }: AlertGroup): string {
  const filters = [...labelValues(active.slice(0, maxObjects))]
    .filter(([label]) => label !== "alertname")
    .map(([label, values]) => {
      const vectors = values.map((value) => `label_replace(vector(1), "${label}", "${value}", "", "")`);
      return ` and on (${label}) (${[...vectors, "vector(1)"].join(" or ")})`;
    });
  return `(${query})${filters.join("")}`;
}
