// Tests that the guard of the cloud tests stops each way of connecting. 127.0.0.2 stands for any other host.
import assert from "node:assert/strict";
import { once } from "node:events";
import { get } from "node:http";
import { test } from "node:test";
import { connect } from "node:tls";
import { request } from "undici";
import { keepOnLoopback } from "./only-loopback.ts";

test("a connection to another host is refused and noted", async (t) => {
  const guard = keepOnLoopback();
  t.after(guard.end);
  const stopped = /127.0.0.2 is not loopback/;
  await assert.rejects(once(get("http://127.0.0.2:1/"), "response"), stopped);
  await assert.rejects(once(connect(1, "127.0.0.2"), "secureConnect"), stopped);
  await assert.rejects(request("https://127.0.0.2:1/"), stopped);
  assert.equal(guard.refused.length, 3);
});
