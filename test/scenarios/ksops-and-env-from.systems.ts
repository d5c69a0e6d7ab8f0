// Changes an app with KSOPS, and a chart whose variables go through envFrom. The fake Argo CD deploys real renders.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { delimiter } from "node:path";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import { treeOf } from "../integrations/rendering/jobs.ts";
import { approve, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { buildWithPlugin, encryptedSecret, ksopsGenerator, needsHash } from "../support/ksops.ts";
import { renderingPath } from "../support/real-renderer.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, finn } from "../support/test-env.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;

const withEnvFrom = (name: string, source: string) =>
  manifestOf(name, "v1").replace(/^( +)image:.*\n/m, `$&$1envFrom: [${source}]\n`);
const files = {
  "apps/flyers/kustomization.yaml": "namespace: marketing\nresources: [all.yaml]\ngenerators: [ksops.yaml]\n",
  "apps/flyers/all.yaml": withEnvFrom("flyers", "{ secretRef: { name: db } }"),
  "apps/flyers/ksops.yaml": ksopsGenerator({ files: ["db.enc.yaml"] }),
  "apps/flyers/db.enc.yaml": encryptedSecret("db", "one", needsHash),
  "apps/posters/Chart.yaml": "apiVersion: v2\nname: posters\nversion: 1.0.0\n",
  "apps/posters/values.yaml": "env:\n  REGION: eu\n",
  "apps/posters/templates/all.yaml": withEnvFrom("posters", "{ prefix: APP_, configMapRef: { name: posters } }"),
  "apps/posters/templates/config.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: posters, namespace: marketing }\ndata: {{ toJson .Values.env }}\n",
};

test("changes through Git", async (t) => {
  const built = new Map<string, string>();
  const buildApp = (all: ReadonlyMap<string, string>, name: string): readonly [string, string] => {
    const folder = `apps/${name}`;
    const own = Object.fromEntries([...all].filter(([path]) => path.startsWith(folder)));
    const key = JSON.stringify(own);
    const byHelm = () => String(execFileSync("helm", ["template", `./${folder}`], { cwd: treeOf(t, own).directory }));
    if (!built.has(key)) built.set(key, name === "flyers" ? buildWithPlugin(t, own, folder) : byHelm());
    // The fake never finds a Secret with `stringData` in sync.
    const documents = (built.get(key) ?? "").split("---\n").filter((text) => !text.includes("stringData"));
    return [manifestPath(name), documents.join("---\n")];
  };
  // The fake Argo CD would repeat a failing build without end.
  for (const name of ["flyers", "posters"]) buildApp(new Map(Object.entries(files)), name);
  const testEnv = await startGitTestEnv(t, {
    delivery: "commit",
    files,
    apps: [applicationOf("flyers", "manual"), applicationOf("posters", "automated")],
    build: (all) =>
      new Map([...[...all].filter(([path]) => !(path in files)), buildApp(all, "flyers"), buildApp(all, "posters")]),
  });
  const { slack, repository } = testEnv;
  await testEnv.startBot({ pace: noRateLimit });
  const inGit = (path: string) => String(repository.get("main").files.get(path)?.content);
  const change = async (command: string) => {
    const card = await requestChange(testEnv, ana, command);
    for (const approver of [ben, finn]) await approve(testEnv, approver, card);
    assert.match(await waitForCardText(testEnv, card, /is done and verified|failed/), /is done and verified/);
  };

  await t.test("an app with KSOPS is released and rolled back", async () => {
    await change(`set image flyers app=${imageOf("flyers", "v2")}`);
    assert.match(inGit("apps/flyers/all.yaml"), /flyers:v2/);
    assert.match(JSON.stringify(testEnv.deployment("flyers").spec), /"db-\w{10}"/);
    await change("rollback flyers");
    assert.equal(inGit("apps/flyers/all.yaml"), files["apps/flyers/all.yaml"]);
  });

  await t.test("the bot's sync deploys no waiting Secret whose name it can't know", async () => {
    repository.push("main", { "apps/flyers/db.enc.yaml": encryptedSecret("db", "two", needsHash) });
    assert.match(await sendCommand(testEnv, ana, "scale flyers 3 --dry-run"), /No commit: .*hash in the name of db/);
    const shown = JSON.stringify([slack.messages("#platform-approvals"), slack.ephemerals(ana)]);
    assert.doesNotMatch(shown, /__encrypted|dummyx|ENC\[/);
  });

  await t.test("set env leads to the ConfigMap of envFrom, if that can give the variable", async () => {
    assert.match(await sendCommand(testEnv, ana, "set env posters LEVEL=debug"), /Its template is apps\/posters/);
    const answer = await sendCommand(testEnv, ana, "set env posters APP_LEVEL=debug APP_REGION=us because it hangs");
    assert.match(answer, /ConfigMap posters \(envFrom\)/);
    const [button] = pressablesOf(slack.ephemerals(ana).at(-1)?.blocks ?? []);
    assert.match(button.value, /posters LEVEL=debug REGION=us --dry-run because it hangs$/);
    await change(button.value.replace(" --dry-run", ""));
    assert.equal(inGit("apps/posters/values.yaml"), "env:\n  REGION: us\n  LEVEL: debug\n");
  });
});
