// Tests which questions the policy gets about what a commit or an upgrade changes besides the typed command.
import assert from "node:assert/strict";
import { test } from "node:test";
import { exactName, fullName } from "../../src/core/kube/kube.ts";
import { sideEffectQuestions } from "../../src/dispatch/plan/side-effects.ts";

const kind = { group: "apps", version: "v1", kind: "Deployment", plural: "deployments", namespaced: true };
const ref = (name: string) => ({ cluster: "live", namespace: "shop", kind, name, uid: name }) as never;
const app = { ...(ref("store") as object), kind: { ...kind, group: "argoproj.io", kind: "Application" } } as never;
const target = exactName(ref("cart"));

function workload({ replicas = 2, main = "v1", proxy = "v1", label = "a" }) {
  const containers = Object.entries({ main, proxy }).map(([name, tag]) => ({ name, image: `${name}:${tag}` }));
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { labels: { label } },
    spec: { replicas, template: { spec: { containers } } },
  };
}

const change = (name: string, after: Parameters<typeof workload>[0]) => ({
  object: ref(name),
  operation: "update",
  before: workload({}),
  after: workload(after),
});

function commit(objects: readonly object[], waiting: readonly object[] = [], sameAs: readonly object[] = []) {
  return { changes: [{ kind: "commit", objects, waiting: { objects: waiting }, sameAs, apps: [{ app }] }] };
}

function questions(plan: object, verb: string, args = {}) {
  const asked = { verb, args: { target, ...args } };
  return sideEffectQuestions({ plan: { risks: [], ...plan } as never, asked, environmentOf: () => "production" });
}

const commands = (...given: Parameters<typeof questions>) =>
  questions(...given).map(({ verb, args }) =>
    [verb, args.target?.split("/").at(-1), args.images ?? args.replicas].filter(Boolean).join(" "),
  );

const newImage = change("cart", { main: "v2" });

test("a commit is asked about each other object that it scales or gives an image, and not again about the typed one", () => {
  const plan = commit([newImage, change("mail", { main: "v2" }), change("queue", { replicas: 0 })]);
  assert.deepEqual(commands(plan, "set image", { images: "main=main:v2" }), [
    "set image mail main=main:v2",
    "scale queue 0",
  ]);
  assert.deepEqual(commands(commit([newImage]), "promotion"), []);
});

test("a rollback's commit is a rollback of each other workload whose pods it changes", () => {
  const plan = commit([newImage, change("mail", { main: "v2" }), change("queue", { label: "b" })]);
  assert.deepEqual(commands(plan, "rollback"), ["rollback mail"]);
});

test("waiting commits are asked about without the values that the bot's own commit overwrites", () => {
  const waiting = (own: object, after: Parameters<typeof workload>[0]) =>
    commands(commit([own], [change("cart", after)]), "rollback");
  assert.deepEqual(waiting(newImage, { main: "v9", proxy: "v9" }), ["apply", "set image cart proxy=proxy:v9"]);
  assert.deepEqual(waiting(newImage, { main: "v9", label: "b" }), ["apply"]);
  assert.deepEqual(waiting(change("cart", { replicas: 3 }), { replicas: 9, label: "b" }), ["apply"]);
});

test("each question has only the risks of its own object and verb", () => {
  const risks = Object.entries({ "scale-to-zero": "mail", "mutable-tag": "mail", "scale-down": "cart" }).map(
    ([kind, name]) => ({ kind, object: fullName(ref(name)) }),
  );
  const sameAs = ["sync", "helm upgrade"].map((verb) => ({ verb, args: { target: exactName(app) }, places: [] }));
  const plan = commit([], [change("mail", { main: "latest", replicas: 0 })], sameAs);
  const all = [...risks, { kind: "gitops-owns", object: fullName(app) }];
  assert.deepEqual(
    questions({ ...plan, risks: all }, "rollback").map(({ verb, risks }) => [verb, ...risks].join(" ")),
    [
      "sync gitops-owns",
      "apply gitops-owns",
      "apply scale-to-zero mutable-tag",
      "scale scale-to-zero",
      "set image mutable-tag",
    ],
  );
});

test("a promotion's upgrade is asked about all that it changes but the promoted images", () => {
  const created = { ...change("new", {}), operation: "create", before: null };
  const objects = [change("cart", { main: "v2", replicas: 3 }), change("mail", { main: "v2" }), created];
  const plan = {
    changes: [{ kind: "release", action: "upgrade", objects }],
    typedAs: { verb: "promotion", args: { target } },
  };
  assert.deepEqual(commands(plan, "helm upgrade"), ["scale cart 3", "promotion mail", "set image mail main=main:v2"]);
});

test("only the upgrade that replaces a typed verb has side effects, and no other change of a release", () => {
  const objects = [change("mail", { replicas: 0 })];
  const commandsFor = (action: string, typedAs?: object) =>
    commands({ changes: [{ kind: "release", action, objects }], typedAs }, "helm upgrade");
  const typedAs = { verb: "set image", args: { target } };
  assert.deepEqual(commandsFor("upgrade", typedAs), ["scale mail 0"]);
  assert.deepEqual([commandsFor("upgrade"), commandsFor("rollback", typedAs)], [[], []]);
});

function editing(container: string, fields: object, label = "a") {
  const edit = change("cart", { label });
  Object.assign(
    edit.after.spec.template.spec.containers.find(({ name }) => name === container),
    fields,
  );
  return edit;
}

test("a waiting variable counts as `set env`, unless the bot's commit sets it in the same container", () => {
  const variable = (name: string) => ({ env: [{ name, value: "1" }] });
  const counts = (name: string, own: object) => {
    const [apply] = questions(commit([own], [editing("main", variable(name), "b")]), "rollback");
    return apply.implied.some(({ verb }) => verb === "set env");
  };

  assert.equal(counts("DEBUG", editing("main", variable("DEBUG"))), false);
  assert.equal(counts("DEBUG", editing("proxy", variable("DEBUG"))), true);
  assert.equal(counts("DEBUG", editing("main", variable("TRACE"))), true);
  assert.equal(counts("limits.cpu", editing("main", { resources: { limits: { cpu: "1" } } })), true);
});

test("a waiting image is asked about as a typed `set image`, so no exception for `sync` reaches it", () => {
  const typed = questions(commit([], [newImage]), "rollback").map(({ verb, typed }) => `${verb} as ${typed}`);
  assert.deepEqual(typed, ["apply as sync", "set image as set image"]);
});
