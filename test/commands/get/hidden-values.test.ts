// Tests that no format, path, sort key, selector or pipe of `get` depends on a hidden value.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { revisionSecret } from "../../../demo/cluster/seed/helm.ts";
import { get } from "../../../src/commands/cluster/get.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { filterAnswer } from "../../../src/language/pipes/filter.ts";
import { readPipe } from "../../../src/language/pipes/stages.ts";
import { openVerbHarness } from "../harness.ts";
import { commandContext, refusedAs } from "../make.ts";

/** Two namespaces differ only in their secrets, which are in another order, and equal in only one of them. */
const worlds = {
  "world-a": ["aardvark-walks", "zebra-runs-far", "aardvark-walks"],
  "world-b": ["yak-sleeps", "moose-swims", "bison-grazes-here"],
};
const secrets = Object.values(worlds).flat();

function objectsWith(namespace: string, secret: string, at: number) {
  const name = `item-${at}`;
  const copy = JSON.stringify({ apiVersion: "v1", kind: "Secret", stringData: { word: `copy-of-${secret}` } });
  const container = {
    name: "app",
    image: "app:v1",
    command: ["app", "--password"],
    args: [secret],
    env: [
      { name: "DB_PASSWORD", value: secret },
      { name: "DB", value: `postgres://app:${secret}@db` },
    ],
  };
  const template = { metadata: { labels: { app: name, passphrase: secret } }, spec: { containers: [container] } };
  const labelled = (labels: object) => ({ name, namespace, labels });
  return [
    { apiVersion: "v1", kind: "Secret", metadata: labelled({ word: secret }), data: { word: btoa(secret) } },
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { ...labelled({ word: `copy-of-${secret}` }), annotations: { copy } },
      data: { word: `copy-of-${secret}`, password: secret },
    },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: labelled({ token: secret }),
      spec: { replicas: 0, selector: { matchLabels: template.metadata.labels }, template },
    },
  ];
}

const objects = Object.entries(worlds).flatMap(([name, values]) => [
  { apiVersion: "v1", kind: "Namespace", metadata: { name } },
  ...values.flatMap((secret, at) => objectsWith(name, secret, at)),
]);
const harness = await openVerbHarness({}, objects);
after(() => harness.close());

async function ask(typed: Record<string, string | undefined>, pipe: string): Promise<unknown> {
  const args = Object.fromEntries(Object.entries(get.params).map(([key, { read }]) => [key, read(typed[key])]));
  // Each command has a view of its own, which knows no Secret yet.
  const ports = {
    ...harness.ports,
    clusters: harness.ports.clusters.as({ kind: "person", person: commandContext.person, role: null }),
  };
  const answer =
    Object.values(args).find(isRefusal) ??
    (await get.observe(ports, args, { ...commandContext, isFiltered: pipe !== "" }));
  return isRefusal(answer) || pipe === "" ? answer : filterAnswer(answer, readPipe(pipe), { zone: "UTC" });
}

const oneOf = fc.constantFrom;
const maybe = (values: fc.Arbitrary<string>) => fc.oneof(fc.constant(undefined), values);
const guess = oneOf(...secrets, ...secrets.map((secret) => `copy-of-${secret}`));
const container = ".spec.template.spec.containers[0]";
const pathsByKind = {
  secrets: [".data.word", ".data.*", ".metadata.labels.word"],
  cm: [".data.word", ".data.password", ".metadata.annotations.copy", ".metadata.labels.word", ".metadata..word"],
  deploy: [
    `${container}.args[0]`,
    `${container}.env[0].value`,
    `${container}.env[1].value`,
    ".spec..value",
    ".metadata.labels.token",
  ],
};

const reads = oneOf(...Object.entries(pathsByKind)).chain(([kind, paths]) => {
  const path = oneOf(...paths);
  const label = kind === "deploy" ? "token" : "word";
  const output = fc.oneof(
    oneOf("yaml", "json", "name", "describe", "wide"),
    path.map((one) => `custom-columns=A:${one}`),
    path.map((one) => `jsonpath={range .items[*]}{${one}}{end}`),
    fc
      .tuple(path, oneOf("==", "<", "!="), guess)
      .map(([one, sign, value]) => `jsonpath={.items[?(@${one}${sign}"${value}")].metadata.name}`),
  );
  const selector = guess.chain((value) =>
    oneOf(`${label}=${value}`, `${label}!=${value}`, `${label} in (x, ${value})`),
  );
  const shared = { kind: oneOf(kind, `${kind},secrets`), limit: maybe(oneOf("1", "2")) };
  return fc.oneof(
    fc.record({ ...shared, output }),
    fc.record({ ...shared, sortBy: path, output: maybe(output) }),
    fc.record({ ...shared, selector, output: maybe(output) }),
    fc.record({ ...shared, showLabels: oneOf(""), labelColumns: oneOf(label) }),
  );
});
const pipes = fc.oneof(
  oneOf(""),
  guess.map((value) => `| grep -c ${value.slice(0, 4)}`),
  oneOf("| grep -F * | sort | uniq -c"),
);

test("Guarantee (secrets): No path, sort key, selector or filter of a get gives an answer that depends on a hidden value", async () => {
  await fc.assert(
    fc.property(reads, pipes, async (typed, pipe) => {
      const answers = await Promise.all(Object.keys(worlds).map((namespace) => ask({ ...typed, namespace }, pipe)));
      // Kubernetes itself names a ReplicaSet by a hash of its template.
      const [a, b] = answers.map((answer) =>
        JSON.stringify(answer).replaceAll(/world-.|item-.-\w+|[\da-f-]{36}|esource ?Version\W+\d+/g, ""),
      );
      assert.equal(a, b);
    }),
    { numRuns: 150 },
  );
});

test("what is not hidden beside it stays readable, and a selector says why it can't compare", async () => {
  assert.match(
    await harness.read("get deploy item-0 -n world-a -o jsonpath={..value}"),
    /\*\*\* postgres:\/\/.*\*\*\*@db/,
  );
  assert.match(await harness.read("get deploy -l token=guessed"), /hides such a value of “token”/);
  assert.match(await harness.read("get deploy --field-selector spec.password=guessed"), /hides such a value/);
  assert.match(await harness.read("get deploy -l token>5"), /hides such a value/);
  assert.match(await harness.read("get deploy -l token"), /item-0/);
});

test("the selectors of delete, logs and apps confirm no guess either", async () => {
  assert.match(await harness.read("apps --kind flux --selector token=yak-sleeps"), /hides such a value/);
  assert.match(await harness.read("logs -l token=yak-sleeps -n world-b"), /hides such a value/);
  assert.match(refusedAs(await harness.plan("delete deploy -l token=yak-sleeps -n world-b")), /hides such a value/);
  for (const selection of ["secrets -l word=yak-sleeps", "cm -l word=copy-of-yak-sleeps"])
    assert.match(refusedAs(await harness.plan(`delete ${selection} -n world-b`)), /selects no/);
});

test("a selector takes a generated id, unless its key is a secret's", async () => {
  const id = "spark-4f2a9c1e8b7d6a5f4e3d2c1b0a9f8e7d";
  assert.match(await harness.read(`get pods -l spark-app-selector=${id}`), /No pods/);
  assert.match(await harness.read("get pods -l auth=enabled"), /No pods/);
  assert.match(await harness.read(`get pods -l token=${id}`), /hides such a value/);
});

test("a selector finds a label that says how people sign in", async () => {
  harness.sample.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "gates" } });
  const ways = ["oauth2", "oidc", "basic", "enabled"];
  for (const auth of [...ways, "yak-sleeps"]) {
    const metadata = { name: `gate-${auth.slice(0, 3)}`, namespace: "gates", labels: { auth } };
    harness.sample.objects.put({ apiVersion: "v1", kind: "ConfigMap", metadata });
  }

  for (const auth of ways) {
    const answer = await harness.read(`get cm -n gates -l auth=${auth}`);
    assert.deepEqual([...new Set(answer.match(/gate-\w+/g))], [`gate-${auth.slice(0, 3)}`], answer);
  }
  for (const selector of ["auth=yak-sleeps", "auth=default", "password=basic"])
    assert.match(await harness.read(`get cm -n gates -l ${selector}`), /hides such a value/);
});

test("a release's manifest hides a random value, as get does", async () => {
  const data = { seed: "k8Tq2xVb9mWz4Lr7Hs3Nd6Yc1Pf5Gj0A" };
  const objects = [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "seeded" }, data }];
  harness.sample.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "web" } });
  harness.sample.objects.put(revisionSecret({ name: "seeded", revision: 1, status: "deployed", objects }));
  assert.match(await harness.read("helm manifest seeded -n web"), /seed: .?\*\*\*/);
});
