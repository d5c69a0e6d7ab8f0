// Tests that generated manifests parse as in the real kubectl, and that any extra refusal has a known reason.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import * as fc from "fast-check";
import { canonicalJson } from "../../../src/core/json/digest.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { defaultLimits } from "../../../src/integrations/yaml/limits.ts";
import { parseManifest } from "../../../src/integrations/yaml/parse.ts";
import { programsFor } from "../../cluster/build.ts";
import { runKubectl } from "../../cluster/kubectl.ts";
import { specs, thing } from "./documents.ts";

/** Why a text that kubectl reads may be refused: the API server takes it otherwise, or it cannot be carried whole. */
const reasons = [
  ...["given twice", "readers differ", "without rounding", "JSON can hold", "a key is empty", "__proto__"],
  ...["invisible character", "is a placeholder of", "within brackets", "ends its line", "is a tag"],
];

let directory = "";
let program = "";
before(async () => {
  directory = await mkdtemp(join(tmpdir(), "kubectl-reads-"));
  const say = (line: string) => void process.stderr.write(`test bed: ${line}\n`);
  program = (await programsFor({ environment: process.env, say }, ["kubectl"])).get("kubectl") ?? "kubectl";
});
after(() => rm(directory, { recursive: true, force: true }));

/** By name; what kubectl refuses is missing. `--local` asks no cluster. */
async function readByKubectl(manifests: ReadonlyMap<string, string>): Promise<ReadonlyMap<string, JsonObject>> {
  const files = [...manifests].map(([name, text]) => ({ file: join(directory, `${name}.yaml`), text }));
  for (const { file, text } of files) await writeFile(file, text);
  const args = ["patch", "--local", "--type=merge", "--patch={}", "--output=json"];
  const { stdout } = await runKubectl({
    program,
    kubeconfig: "/dev/null",
    cacheDirectory: directory,
    args: [...args, ...files.map(({ file }) => `--filename=${file}`)],
  });
  const objects = stdout.split(/^(?=\{$)/m).filter((text) => text !== "");
  return new Map(objects.map((text) => [nameOf(JSON.parse(text) as JsonObject), JSON.parse(text) as JsonObject]));
}

function nameOf(object: JsonObject): string {
  return String((object.metadata as JsonObject).name);
}

test("made-up manifests have kubectl's values, or are refused for a reason of ours", async () => {
  const made = await fc.sample(specs, { seed: 1, numRuns: 2_000 });
  const manifests = new Map(made.map((spec, index) => [`t${index}`, thing(`t${index}`, spec)]));
  const expected = await readByKubectl(manifests);
  let read = 0;
  for (const [name, object] of expected) {
    const text = manifests.get(name) ?? "";
    const answer = parseManifest(text, defaultLimits);
    if (isRefusal(answer)) {
      assert.ok(
        reasons.some((reason) => answer.message.includes(reason)),
        `${text}\n${answer.message}`,
      );
      continue;
    }
    assert.equal(canonicalJson(answer[0]?.content ?? null), canonicalJson(object), text);
    read += 1;
  }
  assert.ok(read > 500, `${read} of ${expected.size} were read`);
});
