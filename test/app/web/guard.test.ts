// Tests which requests reach a page: those with a session, within their rate, and from the bot's own forms.

import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGuard } from "../../../src/app/web/sessions/guard.ts";
import { makeSite } from "../../../src/app/web/sessions/site.ts";
import { plainResponse, type Route, type WebRequest } from "../../../src/core/http/route.ts";
import { ann, ben } from "../../approvals/fixtures.ts";
import { peopleWithout, sharedStore } from "../../dispatch/on-store.ts";
import { enter, webDepsOn } from "../../dispatch/web/samples.ts";

const deps = webDepsOn(await sharedStore());
const [anns, bens] = [await enter(deps, ann), await enter(deps, ben)];

function guarded(method: Route["method"], people = deps.people): Route {
  const guard = makeGuard(makeSite({ ...deps, people }));
  return guard({ method, path: "/web", answer: async () => plainResponse(200, "the page") });
}

function requestWith(cookie: string, body = "", origin = "null"): WebRequest {
  const headers = new Map(Object.entries({ cookie: `__Host-countersign-session=${cookie}`, origin }));
  return { query: new URLSearchParams(), headers, body };
}

const statusOf = async (route: Route, request: WebRequest): Promise<number> => (await route.answer(request)).status;

test("a person gets 240 pages a minute, and takes none from the others", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() });
  const page = guarded("GET");
  for (let count = 0; count < 240; count += 1) assert.equal(await statusOf(page, requestWith(anns.cookie)), 200);

  assert.equal(await statusOf(page, requestWith(anns.cookie)), 429);
  assert.equal(await statusOf(page, requestWith(bens.cookie)), 200);
});

test("a person who can't be looked up gets no page", async () => {
  const page = guarded("GET", peopleWithout("ann"));
  assert.equal(await statusOf(page, requestWith(anns.cookie)), 503);
  assert.equal(await statusOf(page, requestWith(bens.cookie)), 200);
});

test("a form needs a session, that session's token, and the bot's own origin", async () => {
  const form = guarded("POST");
  const body = `csrf=${anns.visitor.csrfToken}`;
  assert.equal(await statusOf(form, requestWith(anns.cookie, body)), 200);
  assert.equal(await statusOf(form, requestWith("ended", body)), 403);
  assert.equal(await statusOf(form, requestWith(bens.cookie, body)), 403);
  assert.equal(await statusOf(form, requestWith(anns.cookie, body, "https://other.example.test")), 403);
});

test("only a form without a cookie is refused before its body is read", () => {
  assert.equal(guarded("POST").refuses?.(new Map())?.status, 403);
  assert.equal(guarded("POST").refuses?.(requestWith(anns.cookie).headers), null);
  assert.equal(guarded("GET").refuses?.(new Map()), null);
});
