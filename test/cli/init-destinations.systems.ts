// Tests what `init` writes of the destinations of an Argo CD hub. Its runs of `init` are too slow for the default tests.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { keys, startTerminal } from "../support/terminal.ts";
import { appTo, deployed, withApps } from "./doctor-git-env.ts";
import { inCluster, startInitEnv } from "./init-env.ts";

const address = "https://east.example.com";

test("init writes the mapping that it is sure of, and takes the others from a flag", async (t) => {
  const apps = [appTo("web", { name: "eu" }), appTo("both", { name: "twin" }), appTo("lost", { server: address })];
  const env = await startInitEnv(t, { seed: [...withApps, ...apps] });
  const mapping = () => env.yaml("countersign.yaml").clusters.map(({ argoCd }: JsonObject) => argoCd);
  const first = await env.init(inCluster);
  assert.match(first.out, /No configured cluster was found for 3 destinations of Argo CD/, first.err);

  env.cluster.objects.put(deployed("both"));
  for (const object of [...withApps.filter(({ kind }) => kind === "Namespace"), deployed("web"), deployed("both")])
    env.other.objects.put(object);
  const added = await env.init(["--add", "cluster", "--context", "other-bot", "--name", "east", "--overwrite"]);
  assert.match(added.out, /The destination eu of Argo CD in production is the cluster east/, added.err);
  assert.match(added.out, /to twin, which may be production or east. It stays unmapped.*--destinations twin=CLUSTER/);
  assert.deepEqual(mapping(), [undefined, [{ hub: "production", name: "eu" }]]);

  const answer = (text: string) => env.init(["--add", "destinations", "--destinations", text, "--overwrite"]);
  const wrong = [
    ["twin", /Write DESTINATION=CLUSTER. The destinations are: twin, https:\/\/east.example.com, eu/],
    ["twin=west", /The clusters are: production, east/],
    ["eu=production", /It is mapped to east/],
  ] as const;
  for (const [text, message] of wrong) {
    const { code, err } = await answer(text);
    assert.match(err, message);
    assert.equal(code, 2);
  }
  const { out } = await answer("twin = east,https://EAST.example.com/=east");
  assert.match(out, /Warning: The destination https:\S+ .* is mapped to east, but none of its workloads/);
  assert.deepEqual(mapping()[1].slice(1), [
    { hub: "production", name: "twin" },
    { hub: "production", server: address },
  ]);
});

test("in a terminal, init asks which cluster each doubtful or unknown destination is", async (t) => {
  const apps = [appTo("both", { name: "twin" }), appTo("lost", { server: address }), appTo("far", { name: "moon" })];
  const env = await startInitEnv(t, { seed: [...withApps, ...apps, deployed("both")] });
  for (const object of [...withApps.filter(({ kind }) => kind === "Namespace"), deployed("both")])
    env.other.objects.put(object);
  const flags = ["--add", "cluster", "--context", "other-bot", "--name", "east", "--overwrite"];
  for (const given of [[...inCluster, "--destinations", "twin="], flags]) {
    const { code, err } = await env.init(given);
    assert.equal(code, 0, err);
  }

  const cli = fileURLToPath(new URL("../../src/cli.ts", import.meta.url));
  const terminal = startTerminal(
    t,
    `${process.execPath} ${cli} init --add destinations --kubeconfig ${env.kubeconfig}`,
    {
      cwd: env.directory,
      env: { PATH: process.env.PATH, HOME: env.directory, SLACK_API_URL: env.slack.apiUrl, ...env.slackTokens },
    },
  );
  await terminal.answer("Is one of them configured?", "y");
  await terminal.answer("deploys 1 app to twin. Which cluster is that?", keys.down, keys.down, keys.enter);
  await terminal.answer("deploys 1 app to moon. Which cluster is that?", keys.enter);
  await terminal.answer(`deploys 1 app to ${address}. Which cluster is that?`, keys.down, keys.enter);
  await terminal.answer("Change ", "y");
  await terminal.waitFor("Wrote ");
  assert.deepEqual(
    env.yaml("countersign.yaml").clusters.map(({ argoCd }: JsonObject) => argoCd),
    [[{ hub: "production", server: address }], [{ hub: "production", name: "twin" }]],
  );
});
