// Generates lines of `kubectl get` for the objects of `objects.ts`.
import * as fc from "fast-check";
import { names, namespaces } from "./objects.ts";

const kinds = ["pods", "cm", "svc", "deploy", "spr", "events"];
const oneOf = fc.constantFrom;

const path = oneOf(
  ".metadata.name",
  ".kind",
  ".metadata.labels",
  ".metadata.labels.extra",
  ".metadata.labels.example\\.test/tier",
  ".spec.containers[*].image",
  ".spec.containers[-1].name",
  ".spec.containers[0:1].resources",
  '.spec.containers[?(@.name=="proxy")].image',
  ".spec.containers[*].ports[?(@.containerPort>8004)].containerPort",
  '.status.conditions[?(@.type!="Ready")].type',
  ".spec..image",
  ".spec.containers[].env[*].value",
  ".spec.ports[*].port",
  ".spec.parts",
  ".data.d",
);

function output(isSingle: boolean): fc.Arbitrary<string> {
  const each = isSingle ? "" : ".items[*]";
  return fc.oneof(
    oneOf("", "-o wide", "--show-labels", "-L rank,example.test/tier", "--no-headers", "-owide --show-labels -L extra"),
    oneOf("-o name", "-oyaml", "--output=json"),
    path.map((one) => `-o jsonpath='{${each}.metadata.name} {${each}${one}}'`),
    fc
      .tuple(path, path)
      .map(([a, b]) => `-o=jsonpath='{range ${each || "@"}}{.kind}{" "}{${a}}{"\\t"}{${b}}{"\\n"}{end}'`),
    fc
      .tuple(path, path, oneOf("", "--no-headers"))
      .map(([a, b, flag]) => `-o 'custom-columns=NAME:metadata.name,A:${a},B:${b}' ${flag}`),
  );
}

const some = (all: readonly string[]) => fc.shuffledSubarray([...all], { minLength: 1, maxLength: 3 });
const inNamespace = oneOf(...namespaces.map((name) => `-n ${name}`));
const selector = oneOf(
  "compared",
  "compared,example.test/tier=web",
  "'compared,rank in (9, 200)'",
  "'compared,!extra'",
  "compared,extra!=ant",
).map((text) => `-l ${text}`);
const fields = oneOf("", "--field-selector metadata.name!=cod");
const kindList = fc.oneof(some(kinds).map(String), oneOf("all", "gears"));
/** kubectl's sort is not stable, so these differ in all objects. */
const sortBy = oneOf("--sort-by=.metadata.labels.rank", "--sort-by metadata.uid", "--sort-by='{.metadata.name}'");

const selection = fc.oneof(
  fc.tuple(kindList, fc.oneof(inNamespace, oneOf("-A")), selector, fields, output(false)),
  fc.tuple(oneOf(...kinds), inNamespace, selector, sortBy, output(false)),
  fc.tuple(some(kinds), some(names), fc.boolean()).chain(([typed, named, isJoined]) => {
    const words = isJoined ? typed.flatMap((kind) => named.map((name) => `${kind}/${name}`)) : [typed.join(), ...named];
    return fc.tuple(oneOf(words.join(" ")), inNamespace, output(typed.length * named.length === 1));
  }),
);

export const generateReads = async (seed: number, numRuns: number): Promise<readonly string[]> =>
  (await fc.sample(selection, { seed, numRuns, plugins: [fc.unbiased()] })).map(
    (words) => `get ${words.filter(Boolean).join(" ")}`,
  );
