// The cookbook's first recipe, a whole company: its configuration and its cases, as the page has them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

export function companyFiles(): { readonly config: string; readonly cases: string } {
  const recipe = readFileSync("docs/policy/policy-examples.md", "utf8").split(/^## /m)[1] ?? "";
  const [config, cases] = [...recipe.matchAll(/^```yaml\n(.*?)^```/gms)].map(([, text = ""]) => text);
  assert.ok(config !== undefined && cases !== undefined, "the first recipe has two files");
  return { config, cases };
}
