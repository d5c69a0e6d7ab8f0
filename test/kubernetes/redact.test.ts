// Tests that Secret values are found anywhere else, however they are encoded or packed.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { deflateSync, gzipSync, zstdCompressSync } from "node:zlib";
import * as fc from "fast-check";
import type { Json, JsonObject } from "../../src/core/json/json.ts";
import { refuse } from "../../src/core/refusal.ts";
import { hideSecretsInOutcome, knownSecrets } from "../../src/kubernetes/redact-known.ts";

const key = Buffer.alloc(32, 7);
const value = "quince & <rye>/é+'9";
const base64 = (text: string | Buffer): string => Buffer.from(text).toString("base64");
const secret = (password: string, more: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "login", ...more },
  data: { password: base64(password) },
});
const config = (text: string): JsonObject => ({ kind: "ConfigMap", metadata: { name: "c" }, data: { text } });

/** Everything that is shown, when the Secret was read before. */
function shown(object: Json, password = value): string {
  const known = knownSecrets(key);
  known.learn(secret(password));
  return JSON.stringify(known.hide(object));
}

describe("a known value is hidden in every writing", () => {
  const go = JSON.stringify(value)
    .slice(1, -1)
    .replaceAll("&", "\\u0026")
    .replaceAll("<", "\\u003c")
    .replaceAll(">", "\\u003e");
  const writings: Readonly<Record<string, string>> = {
    plain: value,
    "within a URL": `amqp://bot:${encodeURIComponent(value)}@queue`,
    "within a form": encodeURIComponent(value).replaceAll("%20", "+"),
    "within Go's JSON": `{"login":"${go}"}`,
    base64: base64(value),
    "base64 without padding": base64(value).replace(/=+$/, ""),
    "base64 for URLs": Buffer.from(value).toString("base64url"),
    "basic credentials": `Basic ${base64(`bot:${value}`)}`,
    "basic credentials of a longer name": `Basic ${base64(`robot:${value}`)}`,
    "JSON in ASCII": JSON.stringify(value).replace(
      /[^ -~]/g,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
    ),
    HTML: value.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll("'", "&#39;"),
    "a shell": value.replace(/[^\wé+/]/g, "\\$&"),
    hexadecimal: Buffer.from(value).toString("hex"),
    "cut off": `it was ${value.slice(0, 16)}`,
    "cut off with dots": `it was ${value.slice(0, 12)}...`,
  };
  for (const [name, text] of Object.entries(writings))
    test(name, () => {
      const said = shown(config(`before ${text}`));
      assert.ok(said.includes("*** (") && said.includes("before "), said);
      for (const part of [value.slice(0, 9), text.slice(-9), base64(value).slice(0, 10)])
        assert.ok(!said.includes(JSON.stringify(part).slice(1, -1)), `${part} in ${said}`);
    });
});

describe("a compressed text with a known value is hidden whole, and one without stays", () => {
  const ways: Readonly<Record<string, (text: string) => Buffer>> = {
    gzip: gzipSync,
    zlib: deflateSync,
    "zlib with a small window": (text) => deflateSync(text, { windowBits: 9 }),
    "zlib, cut off": (text) => deflateSync(`${text}${" pear".repeat(9)}`).subarray(0, -6),
    "base64 once more": (text) => Buffer.from(base64(text)),
  };
  for (const [name, pack] of Object.entries(ways))
    test(name, () => {
      assert.match(shown(config(base64(pack(`login=${value}`)))), /"text":"\*\*\* \([0-9a-f]{12}\)"/);
      const other = base64(pack("login=nobody at all"));
      assert.ok(shown(config(other)).includes(other));
    });
});

test("a text that begins as zlib does is read as the text that it is", () => {
  const copy = `x^2: 4\n---\n${JSON.stringify(secret("rye-9"))}`;
  assert.match(shown(config(base64(copy))), /"text":"\*\*\* \([0-9a-f]{12}\)"/);
});

test("a key in several lines is found where it is indented", () => {
  const lines = [1, 2, 3].map((line) => base64(Buffer.alloc(48, line)));
  const pem = `-----BEGIN KEY-----\n${lines.join("\n")}\n-----END KEY-----\n`;
  const said = shown(config(`tls:\n  key: |\n    ${pem.replaceAll("\n", "\n    ")}`), pem);
  for (const line of lines) assert.ok(!said.includes(line), said);
  assert.ok(said.includes("BEGIN KEY"), said);
});

test("a value that is a key of a map is hidden, and fields of Kubernetes are not", () => {
  const object = { kind: "ConfigMap", data: { "pear-and-plum": "a" }, replicas: 1 };
  const known = knownSecrets(key);
  for (const text of ["pear-and-plum", "replicas"]) known.learn(secret(text));
  assert.match(JSON.stringify(known.hide(object)), /"data":\{"\*\*\* \([0-9a-f]{12}\)":"a"\},"replicas":1/);
});

test("what is no value stays as it is, and is the same object", () => {
  const object = config("a text that only looks like one: rye, 9, cXVpbmNl, and quince &");
  const known = knownSecrets(key);
  known.learn(secret(value));
  assert.equal(known.hide(object), object);
});

test("names of objects, their kinds and images stay readable, whatever a Secret holds", () => {
  const pod: JsonObject = {
    kind: "Deployment",
    metadata: { name: "checkout-web" },
    spec: { image: "shop/checkout-web:1" },
  };
  const known = knownSecrets(key);
  for (const text of ["checkout-web", "Deployment", "shop/checkout-web:1"]) known.learn(secret(text));
  assert.equal(known.hide(pod), pod);
});

describe("under the keys of people's own maps nothing stays readable", () => {
  const object = (place: string, texts: JsonObject): JsonObject =>
    ["data", "binaryData"].includes(place)
      ? { kind: "ConfigMap", metadata: { name: "copies" }, [place]: texts }
      : { kind: "Deployment", metadata: { name: "web", [place]: texts } };
  for (const place of ["data", "binaryData", "annotations", "labels"])
    for (const field of ["image", "kind", "apiVersion"])
      test(`${place}.${field}`, () => {
        const copy = JSON.stringify(secret("rye-9"));
        const said = [
          shown(object(place, { [field]: copy })),
          shown(object(place, { [field]: "Plum8pear" }), "Plum8pear"),
        ];
        for (const one of said) assert.match(one, new RegExp(`"${field}":"\\*\\*\\* \\([0-9a-f]{12}\\)"`));
      });
});

test("a copy of a Secret is hidden where an image, a kind or a version belongs", () => {
  const copy = base64(JSON.stringify(secret("rye-9"))).replace(/=+$/, "");
  const object = { apiVersion: copy, kind: copy, spec: { containers: [{ name: "web", image: copy }] } };
  const said = JSON.stringify(knownSecrets(key).hide(object));
  assert.ok(!said.includes(copy.slice(0, 20)), said);
});

test("a known value is hidden under a key of a custom resource that only has the name of a type's", () => {
  assert.ok(!shown({ kind: "Queue", spec: { login: { kind: "pear-and-plum" } } }, "pear-and-plum").includes("pear"));
});

test("names that stay readable are given, since people put their stage into Secrets", () => {
  const known = knownSecrets(key, ["production"]);
  for (const text of ["production", "pear-and-plum"]) known.learn(secret(text));
  assert.match(known.hide("production:shop/web has pear-and-plum"), /^production:shop\/web has \*\*\* \(/);
});

test("two hidden values still differ, and the same value has one tag everywhere", () => {
  const known = knownSecrets(key);
  for (const text of ["first-pear", "other-pear"]) known.learn(secret(text));
  const [one, same, other] = known.hide(["x first-pear", `x ${base64("first-pear")}`, "x other-pear"]);
  assert.equal(one, same);
  assert.notEqual(one, other);
});

test("passwords within a value that is a file are values too", () => {
  const docker = JSON.stringify({ auths: { "registry.example": { username: "bot", password: "pear-and-plum" } } });
  assert.ok(!shown(config("it was pear-and-plum"), docker).includes("pear-and-plum"));
  assert.ok(!shown(config("it was pear-and-plum"), "postgres://bot:pear-and-plum@db/shop").includes("pear-and-plum"));
  assert.ok(!shown(config("it was pear-and-plum"), "USER=bot\nPASSWORD=pear-and-plum\n").includes("pear-and-plum"));
  assert.ok(!shown(config("it was pear-and-plum"), "pear-and-plum\n").includes("pear-and-plum"));
});

describe("a Secret's copy is hidden however a tool keeps it, short values too", () => {
  const json = JSON.stringify(secret("rye-9"));
  const yaml = `apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\nstringData:\n  password: rye-9\n`;
  const helm = base64(gzipSync(JSON.stringify({ name: "shop", manifest: `---\n# Source: a\n${yaml}` })));
  const copies: Readonly<Record<string, string>> = {
    JSON: json,
    YAML: yaml,
    "JSON within JSON": JSON.stringify({ state: { last: json } }),
    "among other documents": `apiVersion: v1\nkind: Service\n---\n${yaml}`,
    base64: base64(json),
    "wrapped base64": base64(`${json}${" ".repeat(200)}`).replace(/.{76}/g, "$&\n"),
    "gzip, as Helm keeps a release": helm,
    "gzip in base64 twice": base64(helm),
    zlib: base64(deflateSync(json)),
    zstd: base64(zstdCompressSync(json)),
    "a list": JSON.stringify({ apiVersion: "v1", kind: "List", items: [secret("rye-9")] }),
  };
  for (const [name, text] of Object.entries(copies))
    for (const place of ["annotations", "data"] as const)
      test(`${name} in ${place}`, () => {
        const object: JsonObject =
          place === "data"
            ? config(text)
            : { kind: "Deployment", metadata: { name: "web", annotations: { any: text } } };
        const said = JSON.stringify(knownSecrets(key).hide(object));
        assert.match(said, /"(?:any|text)":"\*\*\* \([0-9a-f]{12}\)"/);
      });

  test("a patch that a tool keeps in an annotation", () => {
    const patch = "- type: test\n  path: /data\n  value:\n    password: cnllLTk=\n";
    const said = JSON.stringify(knownSecrets(key).hide({ metadata: { annotations: { patch } } }));
    assert.ok(!said.includes("cnllLTk"), said);
  });

  test("an object within a custom resource", () => {
    const work = { kind: "ManifestWork", spec: { manifests: [secret("rye-9")] } };
    const said = JSON.stringify(knownSecrets(key).hide(work));
    assert.ok(!said.includes(base64("rye-9")) && said.includes("password"), said);
  });
});

test("what a copy holds is known for everything that is shown with it", () => {
  const copies: readonly string[] = [
    JSON.stringify({ kind: "Secret", stringData: { password: "pear-and-plum" } }),
    `{"state":${JSON.stringify(JSON.stringify({ kind: "Secret", stringData: { password: "pear-and-plum" } }))}}`,
    `kind: Secret\ndata:\n  password: ${base64("pear-and-plum")}\n`,
    "- kind: Secret\n  stringData:\n    user: x\n    password: |\n      pear-and-plum\n  type: Opaque\n",
    "kind: Secret\nstringData: {password: pear-and-plum, user: x}\n",
    base64(gzipSync("kind: Secret\nstringData:\n  password: 'pear-and-plum'\n")),
  ];
  for (const copy of copies) {
    const said = JSON.stringify(knownSecrets(key).hide([config("it was pear-and-plum"), config(copy)]));
    assert.ok(!said.includes("pear-and-plum"), copy);
  }
});

test("manifests of other kinds in data stay readable: people approve what they would do", () => {
  const text = "apiVersion: apps/v1\nkind: DaemonSet\nspec:\n  template: {}\n";
  const object = config(text);
  assert.equal(knownSecrets(key).hide(object), object);
});

test("what a server quotes is hidden in refusals and outcomes, and objects are left alone", () => {
  const known = knownSecrets(key);
  known.learn(secret("pear-and-plum"));
  const refusal = refuse("cluster-rejects", 'Invalid value: "pear-and-plum"', "Change it.");
  for (const said of [refusal, { kind: "refused", refusal }, { kind: "unknown", says: "pear-and-plum" }])
    assert.ok(!JSON.stringify(hideSecretsInOutcome(known, said)).includes("pear-and-plum"));
  const typed =
    "failed to create typed patch object (a/b; /v1, Kind=Secret): .stringData.pin: expected string, got &value.valueUnstructured{Value:4711}";
  const said = hideSecretsInOutcome(known, refuse("cluster-rejects", typed, "")).message;
  assert.ok(said.endsWith(".stringData.pin: expected string, got ***"), said);
  const event = { kind: "Event", message: "pear-and-plum" };
  assert.equal(hideSecretsInOutcome(known, event), event);
});

test("law: no value of eight characters or more is readable anywhere in what is shown with its Secret", async () => {
  const word = fc
    .string({ unit: "grapheme-ascii", minLength: 8, maxLength: 40 })
    .filter((text) => text.trim().length > 7);
  const around = fc.string({ maxLength: 5 });
  await fc.assert(
    fc.property(word, around, around, fc.boolean(), (text, before, after, isPacked) => {
      const known = knownSecrets(key);
      known.learn(secret(text));
      const written = isPacked ? base64(before + text + after) : before + text + after;
      const said = known.hide([written])[0] ?? "";
      const bytes = isPacked ? Buffer.from(said.replace(/\*\*\* \(.*?\)/g, ""), "base64").toString() : said;
      assert.ok(!bytes.includes(text), `${said}`);
    }),
    { seed: 11, numRuns: 500 },
  );
});
