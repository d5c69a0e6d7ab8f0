// `dataos log`: shows the last log lines of a resource's nodes.
import { message, type Part } from "../../../core/messages/message.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { visibleLines } from "../../../core/text/visible.ts";
import { withoutColours } from "../../../core/text/without-colours.ts";
import { flag, parsedFlag, wholeNumber } from "../../../core/verbs/params.ts";
import { readLogs } from "../poros.ts";
import { formatRefPhrase, refParams } from "../ref.ts";
import { system } from "../system.ts";
import { loadResource, withCanonicalRef } from "./parts.ts";
import { nodeParam, noNodeRefusal, runnableTypes } from "./runtime.ts";

const refSpec = { verb: "log", only: runnableTypes };
const lines = { usage: "N", summary: "-l: so many lines of each node; 300 when left out", min: 1, max: 10_000 };

export const log = withCanonicalRef(
  refSpec,
  system.read({
    name: "dataos log",
    usableBy: ["runbooks", "schedules"],
    shows: [],
    summary: "Show the log of a resource's nodes",
    examples: ["dataos log -t workflow -w public -n orders-nightly", "dataos log -t cluster -n minerva -l 50"],
    params: {
      ...refParams,
      node: nodeParam,
      container: flag({ usage: "NAME", summary: "-c: only this container" }),
      tailLines: parsedFlag(lines, wholeNumber(lines)),
    },
    observe: async (dataos, args, commandContext) => {
      const loaded = await loadResource(dataos, args, commandContext, refSpec);
      if (isRefusal(loaded)) return loaded;
      const { node, container, tailLines = 300 } = args;
      const query = { tailLines: String(tailLines), ...(node && { node }), ...(container && { container }) };
      const logs = await readLogs(dataos.api, loaded.ref, query);
      if (isRefusal(logs)) return logs;
      // The names of these query parameters are inferred, so the answer is filtered here too.
      const matching = logs.filter(
        (entry) => (node ?? entry.node) === entry.node && (container ?? entry.container) === entry.container,
      );
      return { ref: loaded.ref, logs: matching, tailLines };
    },
    answer: ({ ref, logs, tailLines }, { node, container }) => {
      if (node !== undefined && container === undefined && logs.length === 0) return noNodeRefusal(ref, node);
      const summary = `${logs.length === 0 ? "No log" : "Log"} of the ${formatRefPhrase(ref)}`;
      const parts = logs.flatMap(({ node: name, container: containerName, text }): readonly Part[] => {
        const last = redact(withoutColours(text)).trimEnd().split(/\r?\n/).slice(-tailLines);
        return [
          { kind: "small", text: [`${name}, container ${containerName}`] },
          { kind: "code", text: visibleLines(last.join("\n")) || "(empty)", focus: "end" },
        ];
      });
      return message(summary, [{ kind: "heading", text: summary }, ...parts]);
    },
  }),
);
