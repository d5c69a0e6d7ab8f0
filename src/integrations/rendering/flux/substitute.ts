// Fills in the variables of a Kustomization's `postBuild`. As in Flux, they go into the text, so a value can be a number.
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { parseObjects } from "../objects.ts";
import { cannotRender, checkKeys, unsupported } from "../refused.ts";
import { blockRender, type Work } from "../work.ts";
import { referencedData, referenceTitle } from "./source.ts";

interface Variables {
  readonly known: ReadonlyMap<string, string>;
  /** The last source that the bot can't read. It may set any variable that is not known. */
  readonly hiddenIn: string | null;
}

const switchKey = "kustomize.toolkit.fluxcd.io/substitute";
const maxCharacters = 50_000_000;

export async function substituteAll(work: Work, documents: readonly string[]): Promise<readonly string[]> {
  const settings = mapAt(work.job.app.object, "spec", "postBuild");
  blockRender(work, checkKeys(settings, "substitute substituteFrom substituteStrategy", "postBuild"));
  const variables = collectVariables(work, settings);
  if (variables.known.size === 0 && variables.hiddenIn === null && settings.substituteStrategy !== "Always")
    return documents;
  let added = 0;
  const fill = (found: string, expression?: string): string => {
    const value = found === "$$" ? "$" : valueFor(expression ?? "", variables);
    added += value.length;
    if (added > maxCharacters) throw cannotRender(`its variables add more than ${maxCharacters / 1e6} MB`);
    return value;
  };
  const filled: string[] = [];
  for (const text of documents) {
    await work.step();
    const [object] = text.includes(switchKey) ? await parseObjects(work, [text]) : [];
    const isOff = ["labels", "annotations"].some((key) => textAt(object, "metadata", key, switchKey) === "disabled");
    filled.push(isOff ? text : text.replaceAll(/\$\$|\$\{([^}]{0,1000}\})?/g, fill));
  }
  return filled;
}

function collectVariables({ job }: Work, settings: JsonObject): Variables {
  const known = new Map<string, string>();
  let hiddenIn: string | null = null;
  const add = (data: JsonObject): void => {
    for (const [name, value] of Object.entries(data)) known.set(name, String(value).replaceAll("\n", ""));
  };
  for (const reference of listAt(settings, "substituteFrom")) {
    const data = referencedData(job.app, reference);
    if (data === "unknown") {
      known.clear();
      hiddenIn = referenceTitle(reference);
    } else add(data);
  }
  add(mapAt(settings, "substitute"));
  return { known, hiddenIn };
}

/** `expression` is what follows the opening brace. */
function valueFor(expression: string, { known, hiddenIn }: Variables): string {
  const [, name, fallback = ""] = /^(\w+)(?:(?::=|:-|=)([^$\\]*))?\}$/.exec(expression) ?? [];
  if (name === undefined) throw unsupported("a variable in postBuild with more than a name and a default");
  if (hiddenIn !== null && !known.has(name))
    throw cannotRender(`the variable ${name} may come from ${hiddenIn}, which the bot can't read`);
  return known.get(name) || fallback;
}
