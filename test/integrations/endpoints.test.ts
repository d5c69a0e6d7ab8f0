// Tests calls to configured endpoints: where they may go, and how their responses are interpreted.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { fakeEndpoint } from "../../demo/fakes/endpoints/fake.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { effects } from "../../src/integrations/endpoints/effects.ts";
import { readPath, toRelativePath } from "../../src/integrations/endpoints/read-call.ts";
import { system } from "../../src/integrations/endpoints/system.ts";
import { runs } from "../support/property-runs.ts";
import { goodToken, portOf, serveFake } from "../support/serve-fake.ts";

const api = await serveFake({ after }, fakeEndpoint);
const url = `${api.url}/admin`;
const port = portOf({ after }, system, { ...api, url }, { settings: {} });

async function get(path: string) {
  const change = { kind: "effect", system: "endpoints", effect: "call", on: path, before: null } as const;
  const before = api.calls.length;
  const effect = effects(port.api).open({ ...change, input: { method: "GET", path } }, "key") ?? assert.fail();
  const sent = await effect.send(5_000, 0);
  const says = `${sent.kind}: ${sent.kind === "refused" ? sent.refusal.message : sent.says}`;
  return { says, paths: api.calls.slice(before).map((call) => call.path) };
}

test("a path that could leave the configured URL is never sent", async () => {
  for (const path of "-old /../x /./x /%2e%2E/x /%252e /a%2fb /%c0%ae //x /a\\b /@x /a;b /.\t./x /．． /a?b#c".split(
    " ",
  )) {
    const { says, paths } = await get(path);
    assert.match(says, /^refused/, path);
    assert.deepEqual(paths, []);
  }
});

test("any path that is taken stays below the URL, also when it is decoded first", async () => {
  const unit = fc.constantFrom(..."/.a?#@\\\t", "..", "%2e", "%2f", "%20");
  const stays = (path: string): boolean =>
    isRefusal(readPath(path)) ||
    `${new URL(url + decodeURIComponent(toRelativePath(path))).pathname}/`.startsWith("/admin/");
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 5 }), (rest) => stays(`/${rest}`)),
    { numRuns: runs(2_000) },
  );
});

for (const [what, answer, expected] of [
  ["an empty answer is done", { status: 204 }, /^done: Endpoint answered 204\.$/],
  ["a text is cut", { status: 200, text: "x".repeat(300) }, /^done: .*“x{200}…”/],
  [
    "a secret at the cut is redacted",
    { status: 200, text: `${"x".repeat(190)} ghp_${"a".repeat(36)}` },
    /x \[redacted…/,
  ],
  [
    "credentials are redacted",
    { status: 201, body: { by: goodToken, newPassword: "abc" } },
    /"by":"\[redacted\]","newPassword":"\[redacted\]"/,
  ],
  ["404 has failed", { status: 404, text: "gone" }, /^refused: .*404: “gone”/],
  ["500 is unknown", { status: 500, text: "oops" }, /^unknown: .*500: “oops”/],
  ["a redirect is not followed", { status: 303, headers: { location: "/other" } }, /^unknown: .*redirect/],
  ["a lost answer is unknown, also of a GET", "cut-after", /^unknown/],
] as const)
  test(what, async () => {
    api.failNext("GET", answer);
    const { says, paths } = await get("/?to=a@b/../c");
    assert.match(says, expected);
    assert.deepEqual(paths, ["/admin"]);
  });
