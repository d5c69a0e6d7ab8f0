// A fake of the ApplicationSet controller with the List generator (applicationset/utils/createOrUpdate.go).

import { canonicalJson } from "../../src/core/json/digest.ts";
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import type { GitOpsContext } from "./context.ts";

export async function setsRound(world: GitOpsContext, namespace: string): Promise<void> {
  const base = `/apis/argoproj.io/v1alpha1/namespaces/${namespace}`;
  for (const set of listAt(await world.get(`${base}/applicationsets`), "items").filter(isJsonObject)) {
    const apps = listAt(set, "spec", "generators", 0, "list", "elements").map((one) => generated(set, one));
    for (const app of apps) {
      const path = `${base}/applications/${textAt(app, "metadata", "name")}`;
      const live = await world.get(path);
      if (live.spec === undefined) await world.apply(app, "argocd-applicationset-controller");
      else {
        const spec = patchBetween(live.spec, mapAt(app, "spec"), "/spec", ignoredOf(set, app));
        if (spec !== undefined) await world.update(path, live, { spec });
      }
    }
    const resources = apps.map((app) => ({
      group: "argoproj.io",
      kind: "Application",
      namespace,
      name: textAt(app, "metadata", "name"),
    }));
    if (canonicalJson(listAt(set, "status", "resources")) !== canonicalJson(resources))
      await world.update(`${base}/applicationsets/${textAt(set, "metadata", "name")}`, set, { status: { resources } });
  }
}

function generated(set: JsonObject, element: Json): JsonObject {
  const text = JSON.stringify(mapAt(set, "spec", "template"));
  const template = mapAt(JSON.parse(text.replace(/\{\{(\w+)\}\}/g, (_, key) => textAt(element, key))));
  const said = (key: string) => textAt(set, "metadata", key);
  const apiVersion = textAt(set, "apiVersion");
  const owner = { apiVersion, kind: "ApplicationSet", name: said("name"), uid: said("uid"), controller: true };
  const metadata = { ...mapAt(template, "metadata"), namespace: said("namespace"), ownerReferences: [owner] };
  return { ...template, apiVersion, kind: "Application", metadata };
}

const ignoredOf = (set: JsonObject, app: JsonObject): readonly Json[] =>
  listAt(set, "spec", "ignoreApplicationDifferences")
    .filter((rule) => ["", textAt(app, "metadata", "name")].includes(textAt(rule, "name")))
    .flatMap((rule) => listAt(rule, "jsonPointers"));

/** A merge patch that also removes what the template lacks. undefined: nothing differs. */
function patchBetween(
  live: Json | undefined,
  wanted: Json | undefined,
  pointer: string,
  ignored: readonly Json[],
): Json | undefined {
  if (ignored.includes(pointer)) return undefined;
  if (!isJsonObject(live) || !isJsonObject(wanted))
    return canonicalJson(live ?? null) === canonicalJson(wanted ?? null) ? undefined : (wanted ?? null);
  const entries = Object.keys({ ...live, ...wanted })
    .map((key) => [key, patchBetween(live[key], wanted[key], `${pointer}/${key}`, ignored)])
    .filter(([, value]) => value !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
