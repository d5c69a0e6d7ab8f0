// `dataos log`: shows the last log lines of a resource's nodes.
import { redactLog } from "../../../core/secrets/secrets.ts";
import { withoutColours } from "../../../core/text/without-colours.ts";
import { type Block, isRefusal } from "../../../plugin/index.ts";
import { dataosRead } from "../define.ts";
import { readLogs } from "../poros.ts";
import { formatRefPhrase, refParams } from "../ref.ts";
import { canonicalRef, loadResource } from "./parts.ts";
import { nodeParam, noNodeRefusal, runnableTypes } from "./runtime.ts";

const refSpec = { verb: "log", only: runnableTypes };

export const log = dataosRead({
  summary: "Show the log of a resource's nodes",
  examples: ["dataos log -t workflow -w public -n orders-nightly", "dataos log -t cluster -n minerva -l 50"],
  params: {
    ...refParams,
    node: nodeParam,
    container: { type: "string", placeholder: "NAME", summary: "-c: only this container" },
    tailLines: {
      type: "integer",
      placeholder: "N",
      summary: "-l: so many lines of each node; 300 when left out",
      min: 1,
      max: 10_000,
    },
  },
  normalize: canonicalRef(refSpec),
  async run(context) {
    const loaded = await loadResource(context, refSpec);
    if (isRefusal(loaded)) return loaded;
    const { node, container, tailLines = 300 } = context.args;
    const query = { tailLines: String(tailLines), ...(node && { node }), ...(container && { container }) };
    const logs = await readLogs(context, loaded.ref, query);
    if (isRefusal(logs)) return logs;
    // The names of these query parameters are inferred, so the answer is filtered here too.
    const matching = logs.filter(
      (entry) => (node ?? entry.node) === entry.node && (container ?? entry.container) === entry.container,
    );
    const { ref } = loaded;
    if (node !== undefined && container === undefined && matching.length === 0) return noNodeRefusal(ref, node);
    const title = `${matching.length === 0 ? "No log" : "Log"} of the ${formatRefPhrase(ref)}`;
    const blocks = matching.flatMap(({ node: name, container: containerName, text }): readonly Block[] => {
      const last = redactLog(withoutColours(text)).trimEnd().split(/\r?\n/).slice(-tailLines);
      return [
        { kind: "note", text: `${name}, container ${containerName}` },
        { kind: "log", text: last.join("\n") || "(empty)" },
      ];
    });
    return { title, blocks };
  },
});
