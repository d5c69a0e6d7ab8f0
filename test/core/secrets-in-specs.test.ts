// Tests logins without a scheme, and long hexadecimal values, in specs and in logs.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import type { Json } from "../../src/core/json/json.ts";
import { maskSides, maskStored } from "../../src/core/secrets/mask-by-origin.ts";
import { redact, redactLog } from "../../src/core/secrets/secrets.ts";

const hex40 = createHash("sha1").update("quince").digest("hex");
const hex64 = createHash("sha256").update("quince").digest("hex");
const shown = <T extends Json>(value: T): T => maskStored(value, () => "***");
const variable = (name: string, value: string): string => shown({ name, value }).value;

test("Guarantee (secrets): A long hexadecimal value in a spec is hidden, whatever its length", () => {
  for (const value of [hex40, hex64, hex64.toUpperCase(), hex64.slice(0, 48)]) {
    for (const name of [
      "HOOK_MAC",
      "HMAC_SHA256",
      "SIGN_WITH_HMAC_SHA256",
      "ENCRYPTION_HASH",
      "HMAC_RAW",
      "PEPPER_CHECKOUT",
    ])
      assert.equal(variable(name, value), "***", name);
    assert.match(variable("FEED", `https://feed.example/v1/${value}`), /^https:\/\/feed\.(?:example\/v1\/)?\*{3}$/);
    assert.deepEqual(shown({ args: ["--pepper", value, `--mac=${value}`] }).args, ["--pepper", "***", "--mac=***"]);
  }
});

test("digests, commits and trace ids stay readable", () => {
  const readable: Json = {
    image: `registry.example/shop/till:v2@sha256:${hex64}`,
    env: Object.entries({
      GIT_COMMIT: hex40,
      GITSHA: hex40,
      SOURCE_VERSION: hex40,
      CONFIG_CHECKSUM: hex64,
      TRACE_ID: hex64.slice(0, 32),
      TRACEPARENT: `00-${hex64.slice(0, 32)}-${hex40.slice(0, 16)}-01`,
      SOURCE: `https://git.example/shop/till/commit/${hex40}`,
      BASE: `registry.example/shop/base:${hex40}`,
    }).map(([name, value]) => ({ name, value })),
    args: ["--revision", hex40, `--rev=${hex40}`, "checkout", hex40, `git reset --hard ${hex40}`],
    annotations: { "checksum/config": hex64, "kubernetes.io/change-cause": `deploy ${hex40}` },
    status: { containerID: `containerd://${hex64}`, message: `synced to ${hex40}` },
  };
  assert.deepEqual(shown(readable), readable);

  const log = `built ${hex40} trace_id=${hex64.slice(0, 32)} pulled sha256:${hex64}`;
  assert.equal(redactLog(log), log);
});

test("Guarantee (secrets): The password of user:password@host is hidden in specs and in logs", () => {
  const logins = [
    ["post:", "Wd4rT9kLx2Pq", "@relay.example:587"],
    ["till:", "marmalade", "@db.shop/till"],
    ["till:", "marmalade", "@smtp.example"],
    ["user:", "password", "@host"],
    ["till:", "Quince2031!", "@partner.example"],
    ["till:", "hunter2", "@10.0.0.7"],
    ["till:", "Wd4r/T9kLx2Pq+7", "@partner.example"],
  ];
  for (const [user, password = "", host] of logins) {
    assert.equal(variable("RELAY", `${user}${password}${host}`), `${user}***${host}`);
    assert.equal(
      redactLog(`dial ${user}${password}${host} failed`),
      `dial ${user}[redacted: credentials]${host} failed`,
    );
  }
  assert.equal(variable("RELAY", "till:marmalade@partner.example"), "till:***@partner.example");
  assert.doesNotMatch(redactLog("dial till:Wd4r@T9kL@partner.example:22"), /Wd4r|T9kL/);
});

test("e-mail addresses, images, packages and variables are no logins", () => {
  const texts = [
    'User "okta:ana.lima@acme.example" cannot list pods',
    "mailto:ana@mail.example from:ben42@acme.example",
    "serviceAccount:till-7x@shop.iam.example",
    `registry.example:5000/shop/till:v2@sha256:${hex64} main@sha1:${hex40}`,
    "git@git.example:shop/till@main npm:left-pad@latest",
    "till:$(RELAY_LOGIN)@relay.example:587",
    "12:00:01 ana@till-0 started",
  ];
  for (const text of texts) {
    assert.equal(redactLog(text), text);
    assert.deepEqual(shown({ note: text }), { note: text });
  }
});

test("a requester's command is shown as typed", () => {
  const typed = { args: [`sync ${hex64} till:$(id>/tmp/x)@relay.example:22`] };
  assert.deepEqual(maskSides(null, typed, () => "***").after, typed);
  assert.equal(redact("scp till:report@backup:22"), "scp till:report@backup:22");
});
