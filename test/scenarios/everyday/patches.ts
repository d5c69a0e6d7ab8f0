// Generates kubectl's arguments for patches of all three types, labels, annotations and taints. Some of them must fail.
import * as fc from "fast-check";

type Words = fc.Arbitrary<readonly string[]>;

const key = fc.constantFrom("a", "b", "example.com/c");
const text = fc.constantFrom("1.10", "no", "", "two  words", `it's "so"`, "<a> & b | c", "é\\n", "x\ny", "because");
const name = fc.constantFrom("A", "B", "C", "D");
const index = fc.nat(2);
const overwrite = fc.constantFrom([], ["--overwrite"], ["--overwrite"]);
const some = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: 1, maxLength: 2 });
const named = <T extends { name: string }>(item: fc.Arbitrary<T>) =>
  fc.uniqueArray(item, { minLength: 1, maxLength: 3, selector: (one) => one.name });

const patch = (target: string, type: string, body: fc.Arbitrary<unknown>): Words =>
  body.map((value) => ["patch", ...target.split(" "), `--type=${type}`, "-p", JSON.stringify(value)]);

const pairs = (start: string, value: fc.Arbitrary<string>): Words =>
  fc
    .tuple(fc.dictionary(key, fc.option(value), { minKeys: 1, maxKeys: 2 }), overwrite)
    .map(([all, flags]) => [
      ...start.split(" "),
      ...Object.entries(all).map(([k, v]) => (v === null ? `${k}-` : `${k}=${v}`)),
      ...flags,
    ]);

const operations = (list: string) =>
  some(
    fc.oneof(
      fc
        .tuple(index, fc.nat(999), text)
        .map(([at, n, value]) => ({ op: "add", path: `${list}/${at}`, value: { name: `N${n}`, value } })),
      index.map((at) => ({ op: "remove", path: `${list}/${at}` })),
      fc.tuple(index, text).map(([at, value]) => ({ op: "replace", path: `${list}/${at}/value`, value })),
      index.map((at) => ({ op: "move", from: `${list}/${at}`, path: `${list}/-` })),
      index.map((at) => ({ op: "copy", from: `${list}/${at}/name`, path: `${list}/0/value` })),
      name.map((value) => ({ op: "test", path: `${list}/0/name`, value })),
    ),
  );

const variable = fc.record({ name, value: text });
const container = fc.record(
  {
    name: fc.constant("app"),
    env: named(fc.oneof(variable, fc.record({ name, $patch: fc.constant("delete") }))),
    args: fc.option(some(text)),
    ports: fc.constantFrom([{ containerPort: 80 }], [{ containerPort: 81, name: "web" }]),
    resources: fc.constantFrom({ limits: { cpu: "0.5" } }, { limits: null }),
  },
  { requiredKeys: ["name", "env"] },
);

/** NODE stands for the node's name. */
export const patchArguments: readonly Words[] = [
  patch(
    "deploy web",
    "strategic",
    container.map((one) => ({ spec: { template: { spec: { containers: [one] } } } })),
  ),
  patch("deploy web", "json", operations("/spec/template/spec/containers/0/env")),
  patch("cm web", "merge", fc.record({ data: fc.dictionary(name, fc.option(text), { minKeys: 1, maxKeys: 3 }) })),
  patch("gizmo web", "json", operations("/spec/parts")),
  patch("gizmo web", "merge", fc.record({ spec: fc.record({ parts: named(variable), size: fc.option(index) }) })),
  pairs("label gizmo web", fc.constantFrom("1.10", "no", "", "not valid")),
  pairs("annotate cm web", text),
  pairs("taint node NODE", fc.constantFrom("1:NoSchedule", "2:NoSchedule", ":PreferNoSchedule")),
];
