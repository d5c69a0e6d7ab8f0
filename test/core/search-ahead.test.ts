// Tests that an object which was searched ahead is masked like any other.
import assert from "node:assert/strict";
import { test } from "node:test";
import { maskSides, maskStored, searchAhead } from "../../src/core/secrets/mask-by-origin.ts";

const mask = (): string => "***";

test("an object with a secret is masked by each caller's own mask, and by its origin", () => {
  for (const data of [{ password: "heron-saddle-5521" }, { PARTNER: "Jv5Rn8Qx2Mc7Tz4Lk9Wb3Yd6" }]) {
    const [searched, other] = [{ data }, { data }];
    searchAhead(searched);

    assert.match(JSON.stringify(maskStored(searched, mask)), /"\*\*\*"/);
    assert.deepEqual(maskSides(null, searched, mask), maskSides(null, other, mask));
    assert.deepEqual(maskSides(searched, searched, mask), maskSides(other, other, mask));
  }
});

test("an object without one is not searched again", () => {
  const object = { data: { level: "info" } };
  searchAhead(object);

  assert.deepEqual(maskStored(object, mask), object);
  assert.equal(maskSides(null, object, mask).after, maskStored(object, mask));
});
