// Renders a source that uses `$ARGOCD_APP_REVISION`. That is the commit itself, so it is not known before the commit.
// Two renders with different revisions show every field that it reaches, also through a hash or a shortened name.
import { isDeepStrictEqual } from "node:util";
import { at, isJsonObject, type Json, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { cannotRender, type Refused } from "../refused.ts";
import type { Work } from "../work.ts";
import type { Source } from "./source.ts";

type Render = (work: Work, source: Source) => Promise<readonly KubeObject[]>;

/** These only record the revision. Every commit changes them, whoever makes it. */
const recordingField = /(?:^|\n)metadata\n(?:annotations|labels)\n[^\n]+$|\nenv\n\d+\nvalue$/;

/** Leaves out the fields that record the revision, so that no card or rule sees a made-up one. Refuses any other use. */
export async function renderForAnyRevision(work: Work, source: Source, render: Render): Promise<readonly KubeObject[]> {
  if (!work.isRendering || !JSON.stringify(source.spec).includes("ARGOCD_APP_REVISION")) return render(work, source);
  const renderWith = (digit: string) => render(work, { ...source, revision: digit.repeat(40) });
  const [first, again, other] = await Promise.all([renderWith("a"), renderWith("a"), renderWith("b")]);
  if (first.length !== other.length) throw refuseReach("which objects it has");
  return first.map((object, index) => {
    const title = `${textAt(object, "kind")} ${textAt(object, "metadata", "name").replace(/a{7,}/, "…")}`;
    const without = (path: readonly (string | number)[]): Json | undefined => {
      const [value, repeated, changed] = [object, again[index], other[index]].map((render) => at(render, ...path));
      if (isDeepStrictEqual(value, changed)) return value;
      if (Array.isArray(value) && Array.isArray(changed) && value.length === changed.length)
        return value.map((_, position) => without([...path, position]) ?? null);
      if (isJsonObject(value) && isDeepStrictEqual(Object.keys(value), Object.keys(mapAt(changed)))) {
        const entries = Object.keys(value).map((key) => [key, without([...path, key])]);
        return Object.fromEntries(entries.filter(([, kept]) => kept !== undefined));
      }
      if (recordingField.test(path.join("\n"))) return undefined;
      // A random value, such as a generated password, differs between any two renders.
      if (!isDeepStrictEqual(value, repeated)) return value;
      throw refuseReach(`${path.slice(-3).join(".")} of ${title}`);
    };
    return mapAt(without([]));
  });
}

const refuseReach = (what: string): Refused =>
  cannotRender(
    `ARGOCD_APP_REVISION, which is not known before the commit, decides ${what}`,
    "Make this change in Git by hand, or use the revision only in labels, annotations and environment variables.",
  );
