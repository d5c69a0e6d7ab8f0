// Writes a Grafana annotation for each change that ran. Source: grafana.com/docs, “Annotations HTTP API”.
import type { ChangeMarks, ExecutedChange } from "../../core/ports/change-marks.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";

const path = "/api/annotations";
/** Grafana's default limit for all tags of one annotation, as JSON. */
const maxTagsLength = 500;

export function annotations(api: JsonApi): ChangeMarks {
  return {
    async mark(change, signal) {
      const requestTag = `request:${change.request}`;
      const found = await api.read(path, { query: { tags: ["countersign", requestTag], limit: "1" }, signal });
      if (isRefusal(found)) return found;
      if (!Array.isArray(found)) return noAnnotationsRefusal(api);
      if (found.length > 0) return null;
      const body = {
        time: change.startedAt,
        timeEnd: change.endedAt,
        tags: buildTags(["countersign", requestTag, change.verb, ...change.places]),
        text: annotationText(change),
      };
      const answer = await api.send({ method: "POST", path, body, signal });
      if (answer.kind === "refused") return answer.refusal;
      if (answer.kind === "unknown") return api.unreachable("it did not answer");
      return answer.status === 404 ? noAnnotationsRefusal(api) : null;
    },
  };
}

const noAnnotationsRefusal = (api: JsonApi): Refusal => api.message("its address has no annotations");

function buildTags(all: readonly string[]): readonly string[] {
  const tags: string[] = [];
  for (const tag of new Set(all)) if (JSON.stringify([...tags, tag]).length <= maxTagsLength) tags.push(tag);
  return tags;
}

/** Escapes the text, because Grafana shows it as HTML. */
function annotationText({ title, request, by }: ExecutedChange): string {
  const entities: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };
  return `${title} (${request}). ${by}`.replaceAll(/[&<>"]/g, (char) => entities[char] ?? char);
}
