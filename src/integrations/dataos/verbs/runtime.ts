// `dataos runtime`: shows the jobs, the last run and the nodes of a resource, in the tables of dataos-ctl.

import { listAt, mapAt } from "../../../core/json/json.ts";
import { foldParts } from "../../../core/messages/folded.ts";
import { code, message, type Piece } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { flag, onOff } from "../../../core/verbs/params.ts";
import { yamlText } from "../../../kubernetes/yaml-text.ts";
import { type Runtime, readRuntime } from "../poros.ts";
import { formatRefPhrase, type Ref, refFlags, refParams } from "../ref.ts";
import { displayValueAt } from "../resource.ts";
import { system } from "../system.ts";
import { loadResource, withCanonicalRef } from "./parts.ts";

export const runnableTypes = ["workflow", "service", "worker", "cluster", "depot"];
const refSpec = { verb: "runtime", only: runnableTypes };

export const nodeParam = flag({ usage: "NODE", summary: "only this node" });

export function noNodeRefusal(ref: Ref, node: string): Refusal {
  return refuse(
    "no-such-target",
    `The ${formatRefPhrase(ref)} has no node “${node}”.`,
    `Its nodes: \`/ops dataos runtime ${refFlags(ref)}\``,
  );
}

const table = (columns: readonly string[], rows: readonly (readonly string[])[]): readonly Piece[] =>
  rows.length === 0
    ? []
    : [phoneTable({ columns, rows }, { verdict: ["PHASE"], isProblem: (row) => row.at(-1) === "failed" })];

export const runtime = withCanonicalRef(
  refSpec,
  system.read({
    name: "dataos runtime",
    usableBy: ["runbooks", "schedules"],
    shows: [],
    summary: "Show the jobs, the last run and the nodes of a resource",
    examples: ["dataos runtime -t workflow -w public -n orders-nightly"],
    params: { ...refParams, node: nodeParam, yaml: onOff("-y: the nodes as YAML"), details: onOff("-d: the same") },
    observe: async (dataos, args, commandContext) => {
      const loaded = await loadResource(dataos, args, commandContext, refSpec);
      if (isRefusal(loaded)) return loaded;
      const now = await readRuntime(dataos.api, loaded.ref);
      return isRefusal(now) ? now : { ...loaded, now };
    },
    answer: ({ ref, live, now }, { node, yaml, details }) => {
      const nodes = now.nodes.filter(({ name }) => node === undefined || name === node);
      if (node !== undefined && nodes.length === 0) return noNodeRefusal(ref, node);
      const jobs = listAt(live, "workflow", "dag").map((job) => [
        displayValueAt(job, "name"),
        displayValueAt(mapAt(job, "spec"), "stack"),
        displayValueAt(job, "title"),
        listAt(job, "dependencies")
          .map((dependency) => displayValueAt(dependency))
          .join(", "),
      ]);
      const rows = nodes.map((row) => [row.name, row.job, row.pod, row.type, row.containers, row.phase]);
      const summary = `Runtime of the ${formatRefPhrase(ref)}: ${now.status || "it has not run"}`;
      return message(summary, [
        { kind: "heading", text: summary },
        ...(ref.type === "workflow" ? [runLine(now)] : []),
        ...(yaml || details
          ? [{ kind: "code", text: yamlText({ nodes }) } as const]
          : table(["NODE NAME", "JOB NAME", "POD NAME", "TYPE", "CONTAINERS", "PHASE"], rows)),
        ...foldParts(counted(jobs.length, "job"), table(["JOB NAME", "STACK", "JOB TITLE", "JOB DEPENDENCIES"], jobs)),
        { kind: "small", text: ["Its log: ", code(`/ops dataos log ${refFlags(ref)}`)] },
      ]);
    },
  }),
);

function runLine({ nodes, started, finished }: Runtime): Piece {
  const ended = nodes.filter(({ phase }) => ["succeeded", "failed"].includes(phase));
  const times = `${started && `, started ${started}`}${finished && `, finished ${finished}`}`;
  return { kind: "text", text: [`${ended.length} of ${counted(nodes.length, "node")} ended${times}`] };
}
