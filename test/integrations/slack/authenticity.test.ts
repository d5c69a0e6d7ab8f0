// Tests that forged, altered, replayed, stale, future or repeated HTTP requests have no effect, or only one.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { describe, it } from "node:test";
import { freshUntil, isFresh } from "../../../src/integrations/slack/http-receiver.ts";
import { makeSeen } from "../../../src/integrations/slack/seen.ts";
import { forgeries, type RawRequest } from "../../support/forgeries.ts";
import { heldClock } from "../../support/held-clock.ts";
import { ANA, fakeSurface, realClock, signedHeaders, startSlackHarness } from "../../support/slack-harness.ts";

async function onHttp(
  test: (bench: {
    readonly send: (request: RawRequest) => Promise<number>;
    readonly secret: string;
    readonly effects: () => number;
    readonly settle: () => Promise<void>;
  }) => Promise<void>,
  clock = realClock,
): Promise<void> {
  let effects = 0;
  const nothing = { kind: "nothing" } as const;
  const surface = fakeSurface({
    ready: () => {
      effects += 1;
      return null;
    },
    command: async () => nothing,
    press: async () => {
      effects += 1;
      return nothing;
    },
  });
  const bench = await startSlackHarness("http", surface, {}, clock);
  const url = `http://127.0.0.1:${bench.connection.port}/slack/events`;
  try {
    await test({
      secret: bench.slack.signingSecret,
      effects: () => effects + surface.asked.homes.length,
      settle: async () => {
        for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
      },
      send: async ({ headers, body }) => {
        const response = await fetch(url, { method: "POST", headers, body });
        await response.arrayBuffer();
        return response.status;
      },
    });
  } finally {
    await bench.stop();
  }
}

let triggers = 0;
function commandBody(): string {
  triggers += 1;
  return new URLSearchParams({
    command: "/ops",
    text: "halt",
    user_id: ANA,
    team_id: "T0LOCAL01",
    channel_id: "C0PAYMENT",
    trigger_id: `trigger-${triggers}`,
    response_url: "http://127.0.0.1:9/never",
  }).toString();
}

describe("forged requests", () => {
  it("Guarantee (slack): A request that Slack did not sign has no effect", () =>
    onHttp(async ({ send, secret, effects, settle }) => {
      let honest = 0;
      let notRefused = 0;
      for (let start = 0; start < 2_000; start += 100) {
        const batch = Array.from({ length: 100 }, (_, index) => {
          const body = commandBody();
          const good = { headers: signedHeaders(secret, body, Date.now()), body };
          return forgeries[(start + index) % forgeries.length]?.(good) ?? good;
        });
        const answers = await Promise.all(batch.map(send));
        notRefused += answers.filter((status) => status === 200).length;
        const body = commandBody();
        assert.equal(await send({ headers: signedHeaders(secret, body, Date.now()), body }), 200);
        honest += 1;
        await settle();
        assert.equal(effects(), honest);
      }
      // Slack's unsigned certificate check is answered with an empty 200 and nothing else: three of the mutations are one.
      assert.equal(notRefused, 300);
    }));

  it("a signed request with a parameter given twice is not guessed about", () =>
    onHttp(async ({ send, secret, effects, settle }) => {
      const body = `${commandBody()}&user_id=U0BEN0001&command=%2Fops`;
      assert.equal(await send({ headers: signedHeaders(secret, body, Date.now()), body }), 200);
      await settle();
      assert.equal(effects(), 0);
    }));
});

describe("replays and clocks", () => {
  it("Guarantee (slack): A replayed request from Slack has no second effect", () =>
    onHttp(async ({ send, secret, effects, settle }) => {
      const body = commandBody();
      const request = { headers: signedHeaders(secret, body, Date.now()), body };
      await Promise.all(Array.from({ length: 100 }, () => send(request)));
      await settle();
      assert.equal(effects(), 1);
    }));

  it("301 seconds ahead or behind is refused, 290 is not", () =>
    onHttp(async ({ send, secret, effects, settle }) => {
      for (const [offset, status] of [
        [301_500, 401],
        [-301_500, 401],
        [86_400_000, 401],
        [290_000, 200],
        [-290_000, 200],
      ] as const) {
        const body = commandBody();
        assert.equal(
          await send({ headers: signedHeaders(secret, body, Date.now() + offset), body }),
          status,
          `${offset} ms`,
        );
      }
      await settle();
      assert.equal(effects(), 2);
    }));

  it("a timestamp is plain digits within five minutes on either side", () => {
    const now = 1_700_000_000_000;
    for (const good of ["1700000000", "1699999700", "1700000300"]) assert.equal(isFresh(good, now), true, good);
    for (const bad of [
      "1699999699",
      "1700000301",
      "",
      "1e9",
      " 1700000000",
      "1700000000.5",
      "-1",
      "1700000000, 1700000000",
    ]) {
      assert.equal(isFresh(bad, now), false, bad);
    }
    assert.equal(isFresh(["1700000000"], now), false);
  });
});

describe("what was taken is remembered as long as it would be taken", () => {
  it("no fresh timestamp is one that may be forgotten, and few that are stale are kept", () => {
    const now = 1_700_000_000_123;
    for (let ageMs = -310_000; ageMs <= 310_000; ageMs += 250) {
      const timestamp = String(Math.floor((now - ageMs) / 1_000));
      if (isFresh(timestamp, now)) assert.ok(freshUntil(timestamp) > now, timestamp);
      else if (ageMs > 302_000) assert.ok(freshUntil(timestamp) <= now, timestamp);
    }
  });

  it("a key is a repetition until its own end, and then the first again", () => {
    const seen = makeSeen(10, 605_000);
    assert.equal(seen.first("v0=a", 0, 301_000), true);
    assert.equal(seen.first("v0=a", 300_999, 601_999), false);
    assert.equal(seen.first("v0=b", 301_000, 602_000), true);
    assert.equal(seen.size, 1, "what is over makes room");
    assert.equal(seen.first("v0=a", 301_000, 602_000), true);
  });
});

describe("repeated deliveries", () => {
  it("three deliveries of one command, signed again as Slack does, have one effect", () =>
    onHttp(async ({ send, secret, effects, settle }) => {
      const body = commandBody();
      for (const [index, reason] of ["", "http_timeout", "http_error"].entries()) {
        const headers = signedHeaders(secret, body, Date.now() - index * 2_000);
        const retry = reason === "" ? {} : { "x-slack-retry-num": String(index), "x-slack-retry-reason": reason };
        assert.equal(await send({ headers: { ...headers, ...retry }, body }), 200);
      }
      await settle();
      assert.equal(effects(), 1);
    }));

  it("what nobody knows is acknowledged without waiting for a timer", () => {
    const clock = heldClock(realClock);
    return onHttp(async ({ send, secret }) => {
      const user = { id: ANA, team_id: "T0LOCAL01" };
      const payloads = [
        { type: "block_actions", user, actions: [{ type: "button", action_id: "unknown", block_id: "b" }] },
        { type: "view_submission", user, view: { id: "V1", callback_id: "unknown", state: { values: {} } } },
        { type: "view_closed", user, view: { id: "V1", callback_id: "unknown" } },
        { type: "shortcut", user, callback_id: "unknown" },
        { type: "block_suggestion", user, action_id: "unknown", value: "" },
      ];
      for (const payload of payloads) {
        const body = new URLSearchParams({ payload: JSON.stringify(payload) }).toString();
        const request = { headers: signedHeaders(secret, body, Date.now()), body };
        assert.equal(await clock.holdDuring(() => send(request)), 200, payload.type);
      }
    }, clock);
  });
});

// The signature that the tests make is the one that Slack documents.
it("the tests sign as Slack does", () => {
  const { "x-slack-signature": signature, "x-slack-request-timestamp": timestamp } = signedHeaders(
    "8f742231b10e8888abcd99yyyzzz85a5",
    "token=x",
    1_531_420_618_000,
  );
  assert.equal(timestamp, "1531420618");
  assert.equal(
    signature,
    `v0=${createHmac("sha256", "8f742231b10e8888abcd99yyyzzz85a5").update("v0:1531420618:token=x").digest("hex")}`,
  );
});

it("a signed body beyond the limits of JSON is refused before it is parsed, as JSON and as a form", () =>
  onHttp(async ({ send, secret, effects }) => {
    const deep = `${"[".repeat(201)}${"]".repeat(201)}`;
    const json = `{"type":"url_verification","challenge":"c","a":${deep}}`;
    for (const [type, body] of [
      ["application/json", json],
      ["application/x-www-form-urlencoded", `payload=${encodeURIComponent(json)}`],
    ] as const)
      assert.equal(
        await send({ headers: { ...signedHeaders(secret, body, Date.now()), "content-type": type }, body }),
        413,
      );
    assert.equal(effects(), 0);
  }));
