// Tests that the bot reads `--set` as the real `helm` does: the same values of the same Go types, and the same errors.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import { isRefusal } from "../../src/core/refusal.ts";
import { mergeSettings, readSet, readSetString } from "../../src/features/helm/model/set-values.ts";
import { integerArgs } from "../../src/integrations/kubernetes/helm/integers.ts";
import { assignedValues } from "../../src/kubernetes/helm-values.ts";
import { openRealHelm } from "../cluster/company/helm.ts";
import "../support/property-seed.ts";

const template = `{{- define "show" }}
{{- if kindIs "map" .v }}{ {{- range $k, $v := .v }}{{ $k }}:{{ include "show" (dict "v" $v) }} {{ end }}}
{{- else if kindIs "slice" .v }}[{{ range .v }}{{ include "show" (dict "v" .) }} {{ end }}]
{{- else }}{{ .v }}({{ kindOf .v }}){{ end }}
{{- end }}
{{- range $name, $values := .Values }}
# {{ $name }} {{ include "show" (dict "v" $values) }}
{{- end }}
kind: ConfigMap
`;

/** What the release has already. */
const stored = { kept: [{ name: "a", port: "http" }, { name: "b" }], deep: { one: "x" } };

/** `$` stands for the case's own top key. Each is `--set`, and then `--set-string`. */
const table: readonly (readonly [string, string?])[] = [
  ["$.a={x,1,true,null,007},$.b={},$.c={,}"],
  ["$.a={x}", "$.b={1,true,null},$.a[2]=3"],
  ["$.a[2]=x,$.b[0][1]=7,$.c[1].d.e[0]=8"],
  ["$.kept[1].port=8080,$.kept[3].name=d,$.deep.two=y"],
  ["$.kept={x},$.deep=null"],
  ["$.kept[0]=null,$.deep.one=NULL"],
  [String.raw`$.a\.b/c=x\,y,$.d\=e=f=g,$.h=\{i},$.j={k\,l,m\}},$.n=o\\,$.p\[0]=1`],
  ["$.a=,$.b=x y,$.c=ü,$.d=a}b,$.e=[1],"],
  ["$.a=-0,$.b=+7,$.c=1e3,$.d=0x10,$.e=1_000,$.f=00,$.g=-9223372036854775808,$.h=9223372036854775808,$.i=TRUE"],
  ["$.a[0]=1,$.a[0].b=2,$.c[1]=1,$.c[0][0]=2,$.d.e=1,$.d=2"],
  ["$.__proto__.a=1,$.constructor=2,$.0=3"],
];

const errors = [
  "a",
  "a=1,b",
  "a=1,,b=2",
  "a[x]=1",
  "a[-1]=1",
  "a[0]b=1",
  "a={x",
  "a=1,a.b=2",
  "a=null,a.b=2",
  "a.b=1,a[0]=2",
  "a[0]=1,a.b=2",
  "a[0]=1,a[0][0]=2",
];

const step = fc.constantFrom(".a", ".b", String.raw`.c\.d`, ".a[0]", ".b[1]", ".a[1][0]");
const scalar = fc.constantFrom(
  "x",
  "0",
  "12",
  "-3",
  "20270101",
  "1.50",
  "08",
  "true",
  "null",
  String.raw`p\,q`,
  "9007199254740993",
);
const value = fc.oneof(
  scalar,
  fc.array(scalar, { minLength: 1, maxLength: 3 }).map((items) => `{${items.join(",")}}`),
);
const pair = fc
  .tuple(fc.array(step, { minLength: 1, maxLength: 3 }), value)
  .map(([path, text]) => `$${path.join("")}=${text}`);
const flag = fc.array(pair, { minLength: 1, maxLength: 3 }).map((pairs) => pairs.join(","));

function botReads(set: string, setString?: string) {
  const [typed, texts] = [readSet(set), setString === undefined ? [] : readSetString(setString)];
  return isRefusal(typed) ? typed : isRefusal(texts) ? texts : mergeSettings([...typed, ...texts]);
}

test("Guarantee (delivery): The bot reads lists, indexes, escapes, null and numbers in --set as Helm does", async (t) => {
  const helm = await openRealHelm(t);
  const chart = await helm.pack({
    "Chart.yaml": "apiVersion: v2\nname: show\nversion: 1.0.0\n",
    "templates/a.yaml": template,
  });
  const rendered = async (values: object, flags: readonly string[]) => {
    writeFileSync(join(helm.directory, "values.json"), JSON.stringify(values));
    return (await helm.run("template", chart, "--values=values.json", ...flags)).match(/^# case\d+ .*/gm) ?? [];
  };
  const random = await fc.sample(fc.tuple(flag, fc.option(flag, { nil: undefined })), { numRuns: 600 });
  const cases = [...table, ...random].map((texts, index) => {
    const [set = "", setString] = texts.map((text) => text?.replaceAll("$", `case${index}`));
    const flags = [`--set=${set}`, ...(setString === undefined ? [] : [`--set-string=${setString}`])];
    return { name: `case${index}`, flags, read: botReads(set, setString) };
  });
  const [taken, refused] = [cases.filter(({ read }) => !isRefusal(read)), cases.filter(({ read }) => isRefusal(read))];
  assert.deepEqual(taken.slice(0, table.length), cases.slice(0, table.length));
  assert.ok(taken.length > 200);

  const base = Object.fromEntries(taken.map(({ name }) => [name, stored]));
  const all = taken.flatMap(({ read }) => (isRefusal(read) ? [] : read.assignments));
  const byHelm = await rendered(
    base,
    taken.flatMap(({ flags }) => flags),
  );
  assert.equal(byHelm.length, taken.length);
  assert.deepEqual(await rendered(assignedValues(base, all), integerArgs({}, all, "none")), byHelm);

  for (const text of errors) assert.ok(isRefusal(botReads(text)), text);
  for (const flags of [...errors.map((text) => [`--set=${text}`]), ...refused.slice(0, 10).map((one) => one.flags)])
    await assert.rejects(rendered({}, flags), /failed parsing --set/, flags.join(" "));
});
