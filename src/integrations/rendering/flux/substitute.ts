// Fills in the variables of a Kustomization's `postBuild`. As in Flux, they go into the text, so a value can be a number.
import { at, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { RenderedApp } from "../../../core/ports/rendering.ts";
import { describePlaceholder, findPlaceholder, formatPlaceholder } from "../../../kubernetes/gitops/placeholders.ts";
import { parseObjects } from "../objects.ts";
import { cannotRender, checkKeys, type Refused } from "../refused.ts";
import { blockRender, type Work } from "../work.ts";
import { applyOperator, type Expression, keepsText, replaceExpressions } from "./expressions.ts";
import { referencedData } from "./source.ts";

/** `substitute` wins over `substituteFrom`, and there a later source wins over an earlier one. */
interface Source {
  readonly kind: string;
  readonly name: string;
  readonly data: JsonObject | "unknown";
}

const switchKey = "kustomize.toolkit.fluxcd.io/substitute";
const maxCharacters = 50_000_000;

export async function substituteAll(work: Work, documents: readonly string[]): Promise<readonly string[]> {
  const settings = mapAt(work.job.app.object, "spec", "postBuild");
  blockRender(work, checkKeys(settings, "substitute substituteFrom substituteStrategy", "postBuild"));
  const sources = listSources(work.job.app, settings);
  const hasVariables = sources.some(({ data }) => data === "unknown" || Object.keys(data).length > 0);
  if (!hasVariables && settings.substituteStrategy !== "Always") return documents;
  let added = 0;
  const fill = (expression: Expression): string => {
    const value = evaluate(expression, sources);
    added += value.length;
    if (added > maxCharacters) throw cannotRender(`its variables add more than ${maxCharacters / 1e6} MB`);
    return value;
  };
  const filled: string[] = [];
  for (const text of documents) {
    await work.step();
    const [object] = text.includes(switchKey) ? await parseObjects(work, [text]) : [];
    const isOff = ["labels", "annotations"].some((key) => textAt(object, "metadata", key, switchKey) === "disabled");
    filled.push(isOff ? text : replaceExpressions(text, fill));
  }
  return filled;
}

/** The source that wins comes first. */
const listSources = (app: RenderedApp, settings: JsonObject): readonly Source[] => [
  { kind: "", name: "", data: mapAt(settings, "substitute") },
  ...listAt(settings, "substituteFrom")
    .map((entry) => ({ kind: textAt(entry, "kind"), name: textAt(entry, "name"), data: referencedData(app, entry) }))
    .toReversed(),
];

function evaluate(expression: Expression, sources: readonly Source[]): string {
  const { name, args, source } = expression;
  const index = sources.findIndex(({ data }) => data !== "unknown" && Object.hasOwn(data, name));
  const unread = sources.slice(0, index === -1 ? undefined : index).filter(({ data }) => data === "unknown");
  const map = unread.find(({ kind }) => kind !== "Secret");
  if (map !== undefined)
    throw cannotRender(`the variable ${name} may come from ${map.kind} ${map.name}, which the bot can't read`);
  const value = String(at(sources[index]?.data, name) ?? "").replaceAll("\n", "");
  // The Secret may lack the variable, so a change of its default or of an earlier source must change the placeholder.
  const inputs = JSON.stringify([source, args, value]);
  if (unread.length > 0) return formatPlaceholder({ variable: name, secrets: unread.map(secretName) }, inputs);
  const inArgs = keepsText(expression) ? null : findPlaceholder(args);
  return inArgs === null ? applyOperator(value, expression) : formatPlaceholder(inArgs, inputs);
}

function secretName({ name }: Source): string {
  if (!/^[a-z\d.-]+$/.test(name)) throw cannotRender(`“${name}” in substituteFrom is not a valid name of a Secret`);
  return name;
}

/** A chart could encode, cut or branch on a placeholder, and nothing would then show where it went. */
export function checkNoPlaceholder({ object, related }: RenderedApp): Refused | null {
  const found = findPlaceholder([object, ...related].map(({ spec = null, data = null }) => [spec, data]));
  if (found === null) return null;
  return cannotRender(
    `${describePlaceholder(found)}, and the app in the cluster has no value in its place`,
    "Sync the app that deploys its definition, and try again. Or make this change in Git by hand.",
  );
}
