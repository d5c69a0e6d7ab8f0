// Tests that what is hidden in a pod's spec is hidden in what the pod writes.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { JsonObject } from "../../src/core/json/json.ts";
import { KnownSpecs } from "../../src/integrations/kubernetes/known-specs.ts";
import { LastLines } from "../../src/integrations/kubernetes/last-lines.ts";
import { redactReports } from "../../src/integrations/kubernetes/reported-texts.ts";
import { searchRedacted } from "../../src/integrations/system/log-redaction.ts";
import { emptyLogQuery } from "../../src/integrations/system/log-search.ts";
import { podRedactor } from "../../src/kubernetes/pod-output.ts";
import { given } from "../contracts/log-search.ts";

const mask = "[redacted: hidden in the spec]";
const secret = "Wd4rT9kLx2PqN7vB";

function podWith(variables: Record<string, string>, more: JsonObject = {}): JsonObject {
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const containers = [{ name: "app", image: "postgres:17", env, ...more }];
  return { metadata: { namespace: "shop", name: "till-0" }, spec: { containers } };
}

test("Guarantee (secrets): Each value that is hidden in a pod's spec is hidden in its log, in any surroundings", async () => {
  const places: readonly ((value: string) => JsonObject)[] = [
    (value) => podWith({ DB_PASSWORD: value }),
    (value) => podWith({ DATABASE_URL: `postgres://till:${encodeURIComponent(value)}@db.shop/till` }),
    (value) => podWith({ RELAY: `post:${value}@relay.example:587` }),
    (value) => podWith({ BASIC_AUTH: `till:${value}` }),
    (value) => podWith({}, { args: ["--token", value] }),
    (value) => podWith({}, { command: ["sh", "-c", `mysql -p${value} till`] }),
    (value) =>
      podWith(
        {},
        { livenessProbe: { httpGet: { httpHeaders: [{ name: "Authorization", value: `Bearer ${value}` }] } } },
      ),
  ];
  const values = fc.stringMatching(/^[G-Z][g-z]{2}\d[A-Za-z\d!+]{1,30}$/);
  const signs = fc.constantFrom(" ", "'", "/", "{", "\n", "=", "\u001b[31m ");
  await fc.assert(
    fc.property(fc.constantFrom(...places), values, signs, (place, value, sign) => {
      assert.ok(!podRedactor(place(value))(`failed with${sign}${value}${sign}again`).includes(value));
    }),
    { seed: 7, numRuns: 150 },
  );
});

test("a value is also found encoded, in colours, and line by line", () => {
  const redact = podRedactor(podWith({ DB_PASSWORD: `${secret}"&`, TLS_KEY: `first line of it\nand the second` }));
  const forms = [JSON.stringify(`${secret}"&`), encodeURIComponent(`${secret}"&`), `Wd4r\u001b[1m${secret.slice(4)}"&`];
  for (const form of forms) assert.doesNotMatch(redact(`got ${form}`), /T9kL/);
  assert.equal(redact(`got ${btoa(`${secret}"&`)}`), `got ${mask}`);
  assert.equal(redact("WARN and the second"), `WARN ${mask}`);

  const token = secret.repeat(2);
  assert.equal(podRedactor(podWith({ FEED: `https://feed.example/v2/${token}` }))(`got ${token}`), `got ${mask}`);
});

test("the spec's values and the rules for logs don't get in each other's way", () => {
  const redact = podRedactor(podWith({ DB_PASSWORD: "ripe old pear", AUTH_LOGIN: secret, CACHE_KEY: "token" }));
  assert.doesNotMatch(redact("password=ripe old pear"), /ripe|old|pear/);
  assert.doesNotMatch(redact(`amqp://${secret}:marmalade@broker`), /marmalade/);
  assert.doesNotMatch(redact("token=marmalade"), /marmalade/);
  assert.equal(redact(redact(`with ${secret}`)), `with ${mask}`);
});

test("a short value counts only as a word, and a word that the spec shows anyway stays", () => {
  const redact = podRedactor(podWith({ ADMIN_PASSWORD: "pear", DB_PASSWORD: "postgres", AUTH_TRIES: "3" }));
  assert.equal(redact("pear appears 3 times in postgres"), `${mask} appears 3 times in postgres`);
});

test("Guarantee (secrets): Cutting a long log line never shows a part of a value from the spec", () => {
  for (let offset = 3_980; offset < 8_100; offset += offset === 4_010 ? 4_060 : 2) {
    const lines = new LastLines({ maxBytes: 16_000, maxLineBytes: 4_000 }, podRedactor(podWith({ CLIENT: secret })));
    lines.add(Buffer.from(`${"a ".repeat(offset / 2)}${secret} ${"b".repeat(20_000)}\n`));
    assert.doesNotMatch(lines.text, /Wd/);
  }
});

test("an event is redacted by the spec of its pod, also a deleted one, and by no other", () => {
  const specs = new KnownSpecs();
  const said = (namespace: string, name: string): string => {
    const event = { involvedObject: { namespace, name }, message: `got ${secret}` };
    redactReports(event, specs);
    return event.message;
  };
  redactReports({ type: "DELETED", object: podWith({ CLIENT: secret }) }, specs);
  assert.equal(said("shop", "till-0"), `got ${mask}`);
  assert.equal(said("shop", "till-1"), `got ${secret}`);
  assert.equal(said("data", "till-0"), `got ${secret}`);
});

test("a key that spans several lines of a log system is hidden, and the other lines keep their times", async () => {
  const texts = ["before", "-----BEGIN PRIVATE KEY-----", secret.repeat(4), "-----END PRIVATE KEY-----", "after"];
  const found = texts.map((text, atMs) => ({ atMs, namespace: "shop", pod: "till-0", text })).toReversed();
  const logs = searchRedacted({
    lines: async () => ({ found, warnings: ["rejected {Password:quince}"] }),
    perMinute: async () => ({ found: [], warnings: [] }),
    patterns: async () => null,
  });
  const result = await logs.lines(emptyLogQuery, 10);
  assert.deepEqual(
    given(result).map(({ text }) => text),
    ["after", "", "", "[redacted: private key]", "before"],
  );
  assert.doesNotMatch(JSON.stringify(result), /quince/);
});
